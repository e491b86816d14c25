import { errorMessage } from '../../../base/errors.ts';
import type { InProcessSocket } from '../../../libraries/simulator/in-process-socket.ts';
import type { BrowserCluster } from './browser-cluster.ts';
import { forwardedHeaders, type RpcMessage, type RpcMethod, type RpcMethods, type RpcRequest } from './rpc/protocol.ts';

/** The worker's end of the connection to one tab. */
export interface ClientPort {
  postMessage(message: RpcMessage): void;
  onmessage: ((event: { readonly data: unknown }) => void) | null;
}

interface OpenStream {
  readonly abort: AbortController;
  body?: AsyncIterator<string>;
  socket?: InProcessSocket;
  messages?: AsyncIterator<Uint8Array>;
}

type Handlers = {
  readonly [Name in RpcMethod]: (params: RpcMethods[Name]['params']) => Promise<RpcMethods[Name]['result']>;
};

/** Resolves when no tab holds the named Web Lock. */
export type LockReleased = (name: string) => Promise<void>;

const dispatch = <Name extends RpcMethod>(
  handlers: Handlers,
  { method, params }: RpcRequest<Name>,
): Promise<RpcMethods[Name]['result']> => handlers[method](params);

/** Serves one tab. Requests that arrive while the cluster is starting wait for it. */
export function serveClient(port: ClientPort, cluster: Promise<BrowserCluster>, lockReleased: LockReleased): void {
  const streams = new Map<number, OpenStream>();
  let unwatchClock = (): void => undefined;
  const open = (id: number): OpenStream => {
    const stream = { abort: new AbortController() };
    streams.set(id, stream);
    return stream;
  };
  const cancel = (id: number): void => {
    streams.get(id)?.abort.abort(new Error('request canceled'));
    streams.get(id)?.socket?.close();
    streams.delete(id);
  };
  const disconnect = (): void => {
    unwatchClock();
    for (const id of [...streams.keys()]) cancel(id);
  };
  const handlers: Handlers = {
    request: async ({ stream: id, ...request }) => {
      const stream = open(id);
      const { transport } = await cluster;
      const { status, headers, body } = await transport.send({ ...request, signal: stream.abort.signal });
      stream.body = body[Symbol.asyncIterator]();
      return { status, headers: Object.fromEntries(forwardedHeaders.map((name) => [name, headers(name)])) };
    },
    readBody: async ({ stream }) => {
      const chunk = await streams.get(stream)?.body?.next();
      return chunk?.done === false ? chunk.value : undefined;
    },
    openSocket: async ({ stream: id, path }) => {
      const stream = open(id);
      stream.socket = await (await cluster).openSocket(path);
      stream.messages = stream.socket.messages[Symbol.asyncIterator]();
      if (stream.abort.signal.aborted) stream.socket.close();
    },
    readSocket: async ({ stream }) => {
      const message = await streams.get(stream)?.messages?.next();
      return message?.done === false ? message.value : undefined;
    },
    writeSocket: async ({ stream, message }) => streams.get(stream)?.socket?.send(message),
    cancel: async ({ stream }) => cancel(stream),
    ready: async () => void (await cluster),
    advance: async ({ ms }) => (await cluster).advance(ms),
    link: async () => (await cluster).link(),
    reset: async () => (await cluster).reset(),
    cancelOnLockRelease: async ({ lock }) => void lockReleased(lock).then(disconnect),
  };
  port.onmessage = ({ data }) => {
    const request = data as RpcRequest;
    dispatch(handlers, request).then(
      (result) => port.postMessage({ id: request.id, result }),
      (cause: unknown) => port.postMessage({ id: request.id, error: errorMessage(cause) }),
    );
  };
  cluster.then(
    (started) => {
      unwatchClock = started.watchClockOffset((aheadMs) => port.postMessage({ aheadMs }));
    },
    // Every request reports the startup error.
    () => undefined,
  );
}
