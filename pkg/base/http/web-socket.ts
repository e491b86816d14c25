import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { compacted } from '../memory/byte-collector.ts';
import { readBeforeWriteErrors } from '../splice.ts';

const messageBytesMax = 32 * 1024 * 1024;
/** The library keeps each part of an unfinished message as it arrived. A fragment can hold a network buffer of 64 KiB. */
const partLimits = { maxFragments: messageBytesMax / (64 * 1024), maxBufferedChunks: 32 * 1024 };
/** Pings are not answered while this many pongs are unsent. */
const pongsMax = 100;

/** Returns the subprotocols that the client offers, in its order of preference. */
export function offeredProtocols(request: IncomingMessage): readonly string[] {
  return (request.headers['sec-websocket-protocol'] ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

/** Returns the first offered subprotocol that is supported, or '' for a client that offers none. */
export function preferredProtocol(request: IncomingMessage, supported: readonly string[]): string | undefined {
  const offered = offeredProtocols(request);
  return offered.length === 0 ? '' : offered.find((name) => supported.includes(name));
}

export function isWebSocket(request: IncomingMessage): boolean {
  return (request.headers.upgrade ?? '').toLowerCase() === 'websocket';
}

/**
 * Completes the handshake with `protocol` ('' for none). The socket is returned paused, so resume it after adding
 * listeners. Responds with 400 and throws on a malformed handshake. As upstream does, closing the socket closes the
 * connection right after the last message: the Python client leaves data unread until more arrives.
 */
export async function acceptWebSocket(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  protocol: string,
): Promise<WebSocket> {
  // Loaded on first use: most processes never need it.
  const { WebSocketServer } = await import('ws');
  const server = new WebSocketServer({ noServer: true, maxPayload: messageBytesMax, autoPong: false, ...partLimits });
  // The library rejects subprotocols such as SPDY/3.1+portforward.k8s.io, which are not valid HTTP tokens. So the
  // header is hidden from it, and the response header is added here.
  delete request.headers['sec-websocket-protocol'];
  if (protocol !== '') server.on('headers', (headers) => headers.push(`Sec-WebSocket-Protocol: ${protocol}`));
  // The library would drop such a connection without calling back.
  if (!socket.readable || !socket.writable) throw new Error('the client left before the WebSocket handshake');
  readBeforeWriteErrors(socket);
  return new Promise((resolve, reject) => {
    server.once('wsClientError', (err, clientSocket) => {
      clientSocket.end('HTTP/1.1 400 Bad Request\r\nconnection: close\r\n\r\n');
      reject(err);
    });
    server.handleUpgrade(request, socket, head, (client) => {
      const close = client.close.bind(client);
      client.close = (code, reason) => {
        close(code, reason);
        socket.end();
      };
      let pongs = 0;
      client.on('ping', (data) => {
        if (pongs >= pongsMax) return;
        pongs++;
        client.pong(compacted(data), false, () => pongs--);
      });
      client.pause();
      resolve(client);
    });
  });
}

/** Returns a message in a buffer that can be queued without holding the network buffer. */
export function messageBuffer(data: unknown): Buffer {
  if (Buffer.isBuffer(data)) return compacted(data);
  if (Array.isArray(data)) return Buffer.concat(data as Buffer[]);
  return Buffer.from(data as ArrayBuffer);
}
