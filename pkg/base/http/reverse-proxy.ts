/** Joins a request that a server has received to the request with which it passes that on. */
import type { ClientRequest, IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../errors.ts';
import { abortConnection, splice } from '../splice.ts';

/** Hop-by-hop headers, which a proxy must not forward. */
const hopByHopHeaders = new Set([
  'connection',
  'host',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
]);

export function forwardedHeaders({ headers }: IncomingMessage): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !hopByHopHeaders.has(name)));
}

export function respondWithText(response: ServerResponse, status: number, text: string, location?: string): void {
  const headers = { 'content-type': 'text/plain; charset=utf-8', ...(location !== undefined && { location }) };
  response.writeHead(status, headers).end(`${text}\n`);
}

interface RelayOptions {
  /** The status of the response if `onward` fails. */
  readonly errorStatus: number;
  readonly responseHeaders?: typeof forwardedHeaders;
}

export function relayRequest(
  onward: ClientRequest,
  response: ServerResponse,
  { errorStatus, responseHeaders = forwardedHeaders }: RelayOptions,
): void {
  onward.on('response', (reply) => {
    // A watch may send nothing for a long time, so the client needs the headers now.
    response.writeHead(reply.statusCode ?? 502, responseHeaders(reply)).flushHeaders();
    reply.on('error', () => response.destroy()).pipe(response);
  });
  onward.on('error', (err) => {
    if (response.headersSent) response.destroy();
    else respondWithText(response, errorStatus, errorMessage(err));
  });
  response.on('close', () => onward.destroy());
  response.req.pipe(onward);
}

/** Relays a connection upgrade, such as a WebSocket. */
export function relayUpgradeRequest(onward: ClientRequest, socket: Duplex, head: Buffer): void {
  const begin = (reply: IncomingMessage): void => {
    // Node.js decodes a chunked body, so the end of the connection marks the end of a rejection.
    const lines = reply.rawHeaders.flatMap((name, at, all) =>
      at % 2 === 0 && name.toLowerCase() !== 'transfer-encoding' ? [`${name}: ${all[at + 1] ?? ''}\r\n`] : [],
    );
    socket.write(`HTTP/1.1 ${reply.statusCode ?? 502} ${reply.statusMessage ?? ''}\r\n${lines.join('')}\r\n`);
  };
  onward.on('upgrade', (reply, upstream: Duplex, first: Buffer) => {
    begin(reply);
    socket.write(first);
    upstream.write(head);
    void splice(socket, upstream);
  });
  onward.on('response', (reply) => {
    begin(reply);
    reply.on('error', () => abortConnection(socket)).pipe(socket);
  });
  onward.on('error', () => socket.destroy());
  socket.on('close', () => onward.destroy());
  onward.end();
}
