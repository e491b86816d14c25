import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';

/** How long a client may stall while reading a complete response or sending a request body. */
const stalledMs = 60_000;

/**
 * Timeouts for idle clients, with the values of the upstream API server. Node checks for incomplete headers every 30 s.
 * `keepAlive` is TCP keep-alive.
 */
export const httpLimits = {
  handshakeTimeout: 32_000,
  headersTimeout: 32_000,
  keepAliveTimeout: 90_000,
  keepAlive: true,
  keepAliveInitialDelay: 180_000,
} as const;

/** Responses whose body is fully known but not yet fully written. */
const complete = new WeakSet<ServerResponse>();

/**
 * Closes connections whose client has stalled for a minute. Incomplete responses are left alone: the handler may still
 * be running, or a watch may have no events to send.
 */
export function endStalledClients(server: Server): void {
  server.timeout = stalledMs;
  server.on('request', (_request: IncomingMessage, response: ServerResponse) => {
    // Node closes connections without a timeout listener, which are those between requests.
    response.on('timeout', onTimeout);
  });
}
function onTimeout(this: ServerResponse, socket: Socket): void {
  // A response that starts before the request ends is a bidirectional stream, such as an etcd gateway watch, and may be
  // idle.
  const waitsForBody = !this.req.complete && !this.headersSent;
  if (this.writableEnded || complete.has(this) || waitsForBody) socket.destroy();
}

/** The chunk size for large bodies. */
const pieceBytes = 64 * 1024;

/**
 * Writes `body` in chunks and ends the response. Node cannot see progress within one large write, so a slow client
 * would appear stalled.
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
