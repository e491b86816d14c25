import { errorMessage } from '../../base/errors.ts';
import { forwardedHeaders, type RpcMessage, type RpcRequest, type RpcMethod, type RpcMethods } from './rpc/protocol.ts';
import type { InProcessSocket } from '../simulator/in-process-socket.ts';
import type { BrowserCluster } from './browser-cluster.ts';

/** A page's end of the conversation. */
export interface ClientPort {
  postMessage(message: RpcMessage): void;
  onmessage: ((event: { readonly data: unknown }) => void) | null;
}

interface OpenRequest {
  readonly stop: AbortController;
  body?: AsyncIterator<string>;
  socket?: InProcessSocket;
  messages?: AsyncIterator<Uint8Array>;
}

type Answers = {
  readonly [Word in RpcMethod]: (requested: RpcMethods[Word]['asked']) => Promise<RpcMethods[Word]['answered']>;
};

/** Resolves when nobody holds this lock of the browser any more. */
export type LockReleased = (name: string) => Promise<void>;

/**
 * Answers a page, from its first message on: what comes before the cluster is ready waits for it. A page that is gone, as its
 * lock tells, leaves no request open.
 */
export function serveClient(port: ClientPort, cluster: Promise<BrowserCluster>, lockReleased: LockReleased): void {
  const open = new Map<number, OpenRequest>();
  let forgetTime = (): void => undefined;
  const cancel = (request: number): void => {
    const own = open.get(request);
    own?.stop.abort(new Error('the page has cancelled it'));
    own?.socket?.close();
    open.delete(request);
  };
  const leave = (): void => {
    forgetTime();
    for (const request of [...open.keys()]) cancel(request);
  };
  const answers: Answers = {
    send: async ({ request, ...requested }) => {
      const own: OpenRequest = { stop: new AbortController() };
      open.set(request, own);
      const { transport } = await cluster;
      const { status, headers, body } = await transport.send({ ...requested, signal: own.stop.signal });
      own.body = body[Symbol.asyncIterator]();
      return { status, headers: Object.fromEntries(forwardedHeaders.map((name) => [name, headers(name)])) };
    },
    more: async ({ request }) => {
      const part = await open.get(request)?.body?.next();
      return part?.done === false ? part.value : undefined;
    },
    join: async ({ request, path }) => {
      const own: OpenRequest = { stop: new AbortController() };
      open.set(request, own);
      own.socket = await (await cluster).openSocket(path);
      own.messages = own.socket.messages[Symbol.asyncIterator]();
      if (own.stop.signal.aborted) own.socket.close();
    },
    hear: async ({ request }) => {
      const next = await open.get(request)?.messages?.next();
      return next?.done === false ? next.value : undefined;
    },
    tell: async ({ request, message }) => open.get(request)?.socket?.send(message),
    cancel: async ({ request }) => cancel(request),
    ready: async () => void (await cluster),
    advance: async ({ ms }) => (await cluster).advance(ms),
    link: async () => (await cluster).link(),
    reset: async () => (await cluster).reset(),
    here: async ({ lock }) => void lockReleased(lock).then(leave),
  };
  port.onmessage = ({ data }) => {
    const { id, word, requested } = data as RpcRequest;
    answers[word](requested as never).then(
      (answered) => port.postMessage({ id, answered }),
      (cause: unknown) => port.postMessage({ id, failure: errorMessage(cause) }),
    );
  };
  cluster.then(
    (started) => {
      forgetTime = started.watchClockOffset((aheadMs) => port.postMessage({ aheadMs }));
    },
    // Each question is answered with the reason.
    () => undefined,
  );
}
