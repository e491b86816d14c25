import { connect, constants, createServer } from 'node:http2';
import type { ClientHttp2Stream, IncomingHttpHeaders, OutgoingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { Duplex, Transform } from 'node:stream';
import { attempt, errorMessage } from '../../../base/errors.ts';

export interface CallHooks {
  /** The messages of the request wait for this. */
  readonly ready?: Promise<unknown>;
  /** Changes the messages of the request. */
  readonly requestFilter?: Transform;
  /** Changes the messages of the response. */
  readonly responseFilter?: Transform;
  /** Runs before the caller learns that the call has succeeded. If it rejects, the call fails. */
  readonly beforeSuccess?: () => Promise<void>;
  /** Runs when the call has ended, whatever its result. */
  readonly onClose?: () => void;
}

const unknownErrorStatus = '2';
/** The trailers of a failed build have its Dockerfile and its steps. */
const headerBytesMax = 2 ** 24;
const windowBytes = 2 ** 22;
export const buildKitSessionOptions = {
  maxSessionMemory: 256,
  maxSendHeaderBlockLength: headerBytesMax,
  settings: { maxHeaderListSize: headerBytesMax, initialWindowSize: windowBytes },
};

async function finalTrailers(trailers: IncomingHttpHeaders, hooks: CallHooks): Promise<OutgoingHttpHeaders> {
  try {
    if (trailers['grpc-status'] === '0') {
      await hooks.beforeSuccess?.();
    }
    return trailers;
  } catch (err) {
    return { 'grpc-status': unknownErrorStatus, 'grpc-message': encodeURIComponent(errorMessage(err)) };
  }
}

/** Node.js joins the values of a repeated header with commas, but each is an entry of gRPC's metadata. */
function distinctHeaders(rawHeaders: readonly string[]): OutgoingHttpHeaders {
  const headers = new Map<string, string | string[]>();
  for (let index = 0; index < rawHeaders.length; index += 2) {
    const [name = '', value = ''] = rawHeaders.slice(index, index + 2);
    const earlier = headers.get(name);
    headers.set(name, earlier === undefined ? value : [earlier, value].flat());
  }
  return Object.fromEntries(headers);
}

function relayCall(call: ServerHttp2Stream, upstream: ClientHttp2Stream, hooks: CallHooks): void {
  let trailers: IncomingHttpHeaders | undefined;
  const cancel = (): void => call.close(constants.NGHTTP2_CANCEL);
  const finish = async (): Promise<void> => {
    const status = trailers && (await finalTrailers(trailers, hooks));
    if (status === undefined || call.closed) {
      cancel();
    } else {
      call.sendTrailers(status);
    }
  };
  call.on('close', () => upstream.close(constants.NGHTTP2_CANCEL)).on('wantTrailers', () => void finish());
  call.on('close', () => hooks.onClose?.());
  const request = hooks.requestFilter ? call.pipe(hooks.requestFilter).on('error', cancel) : call;
  Promise.resolve(hooks.ready).then(() => request.pipe(upstream), cancel);
  upstream.on('trailers', (headers: IncomingHttpHeaders) => {
    trailers = headers;
  });
  upstream.on('error', () => undefined).on('close', () => trailers ?? cancel());
  upstream.on('response', (headers) => {
    if (call.closed) {
      return;
    }
    // A response without messages can have its status in the headers.
    if (headers['grpc-status'] !== undefined) {
      trailers = headers;
      upstream.resume();
      call.respond(headers, { endStream: true });
      return;
    }
    call.respond(headers, { waitForTrailers: true });
    (hooks.responseFilter ? upstream.pipe(hooks.responseFilter).on('error', cancel) : upstream).pipe(call);
  });
}

/** Passes the gRPC calls that arrive on one connection to another. Resolves when either has closed. */
export async function relayGrpc(
  caller: Duplex,
  callee: Duplex,
  hooksFor: (headers: IncomingHttpHeaders) => CallHooks,
): Promise<void> {
  const client = connect('http://localhost', { ...buildKitSessionOptions, createConnection: () => callee });
  client.on('connect', () => client.setLocalWindowSize(windowBytes));
  const server = createServer(buildKitSessionOptions);
  server.on('stream', (call: ServerHttp2Stream, headers: IncomingHttpHeaders, _: number, rawHeaders: string[]) => {
    call.on('error', () => undefined);
    const upstream = attempt(() => client.request(distinctHeaders(rawHeaders)));
    if (upstream === undefined) {
      call.close(constants.NGHTTP2_REFUSED_STREAM);
    } else {
      relayCall(call, upstream, hooksFor(headers));
    }
  });
  await new Promise((resolve) => {
    // The sockets of an HTTP server stay half open, which a session does not notice.
    for (const connection of [caller, callee]) {
      connection.on('end', resolve).on('close', resolve);
    }
    client.on('error', resolve).on('close', resolve);
    server.on('session', (session) => session.on('close', resolve)).emit('connection', caller);
  });
  client.destroy();
  callee.destroy();
  caller.destroy();
}
