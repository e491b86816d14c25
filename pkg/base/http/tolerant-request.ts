import type { ClientRequest, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import { responseHeaderBytesMax, ResponseRewriter } from './response-rewriter.ts';

/** Node.js has no hook between a socket and its parser, so this replaces `push` while a response needs rewriting. */
function rewriteNextResponse(socket: Socket, method: string): void {
  const rewriter = new ResponseRewriter(method);
  const push = socket.push.bind(socket);
  socket.push = (chunk: Buffer | null): boolean => {
    if (chunk === null) return push(null);
    const parts: Buffer[] = [];
    let failure: Error | undefined;
    try {
      for (const part of rewriter.rewrite(chunk)) parts.push(part);
    } catch (err) {
      failure = err as Error;
    }
    if (rewriter.isDone) Reflect.deleteProperty(socket, 'push');
    const wantsMore = parts.length === 0 || push(Buffer.concat(parts));
    if (failure !== undefined) socket.destroy(failure);
    return wantsMore;
  };
}

/**
 * Starts a request that accepts the responses that Go's client accepts. `request` is that of node:http or node:https.
 * The parser's lenient mode alone rejects some of them, and accepts ambiguous lengths. Here it gets only what has been
 * checked, and is needed to ignore data after the response.
 */
export function tolerantRequest<Options extends RequestOptions>(
  request: (options: Options) => ClientRequest,
  options: Options,
): ClientRequest {
  const parserOptions = { insecureHTTPParser: true, maxHeaderSize: responseHeaderBytesMax };
  const started = request({ ...options, ...parserOptions });
  return started.once('socket', (socket) => rewriteNextResponse(socket, started.method));
}
