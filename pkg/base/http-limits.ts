import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** How long a client may take nothing of an answer that is complete, or send nothing of a request's body. */
const stalledMs = 60_000;

/**
 * What a client may cost one of Node's HTTP servers while it sends nothing. The figures are those of upstream's API
 * server; Node looks for unfinished headers every 30 s. `keepAlive` is TCP's.
 */
export const httpLimits = {
  handshakeTimeout: 32_000,
  headersTimeout: 32_000,
  keepAliveTimeout: 90_000,
  keepAlive: true,
  keepAliveInitialDelay: 180_000,
} as const;

/** Responses whose whole body is given, although not all of it is written. */
const complete = new WeakSet<ServerResponse>();

/**
 * Ends connections whose client has stalled for a minute. A response that is not complete is not touched: its handler may
 * still be at work, and a watch may have no changes to send.
 */
export function endStalledClients(server: Server): void {
  server.timeout = stalledMs;
  server.on('request', (_request: IncomingMessage, response: ServerResponse) => {
    // Node ends by itself what has no listener: connections that are between requests.
    response.on('timeout', onTimeout);
  });
}
function onTimeout(this: ServerResponse, socket: Socket): void {
  // A response that has begun before its request is complete is a conversation, which may pause: a watch of etcd's gateway.
  const waitsForBody = !this.req.complete && !this.headersSent;
  if (this.writableEnded || complete.has(this) || waitsForBody) socket.destroy();
}

/** What is written at once of a long body. */
const pieceBytes = 64 * 1024;

/**
 * Ends a response with `body`, piece by piece. Node does not see whether a client takes anything of one long piece: a
 * slow client would look like one that has stalled.
 */
export function endInChunks(response: ServerResponse, body: Buffer): void {
  complete.add(response);
  if (!response.headersSent) response.setHeader('content-length', body.length);
  let at = 0;
  const next = (): void => {
    while (at + pieceBytes < body.length) {
      const piece = body.subarray(at, at + pieceBytes);
      at += pieceBytes;
      if (response.write(piece)) continue;
      response.once('drain', next);
      return;
    }
    response.end(body.subarray(at));
  };
  next();
}
