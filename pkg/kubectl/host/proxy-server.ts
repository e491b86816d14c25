import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { rmSync, statSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { posix } from 'node:path';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../base/errors.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { forwardedHeaders, relayRequest, relayUpgradeRequest, respondWithText } from '../../base/http/reverse-proxy.ts';
import { aborted, onAbort } from '../../base/signals.ts';
import { abortConnection } from '../../base/splice.ts';
import { Failure } from '../failure.ts';
import type { ProxyOptions } from '../terminal.ts';
import type { LazyTransport } from './connection.ts';

/** Runs a local proxy that forwards requests to the API server with the user's credentials. */
export async function serveApi(transport: LazyTransport, options: ProxyOptions, signal: AbortSignal): Promise<void> {
  transport.checkConfig();
  const server = createServer((request, response) => proxyRequest(transport, options, request, response));
  serveInOrder(server);
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    // The server does not close upgraded connections when it stops.
    const release = onAbort(signal, () => abortConnection(socket));
    socket.once('close', release);
    proxyUpgrade(transport, options, request, socket, head);
  });
  await new Promise<void>((resolve, reject) => {
    server.once('error', (err) => reject(new Failure(`error: ${errorMessage(err)}`)));
    if (options.socket === undefined) server.listen(options.port, options.address, resolve);
    else {
      if (statSync(options.socket, { throwIfNoEntry: false })?.isSocket() === true) rmSync(options.socket);
      const mask = process.umask(0o077);
      server.listen(options.socket, resolve);
      process.umask(mask);
    }
  });
  options.opened(options.socket ?? addressText(server.address() as AddressInfo));
  await aborted(signal);
  server.close();
  server.closeAllConnections();
}

const addressText = ({ address, port }: AddressInfo): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`;

interface Rejection {
  readonly status: number;
  readonly text: string;
  readonly location?: string;
}

/** Decodes byte by byte, as the API server does before it routes a request. */
const decodePath = (path: string): string =>
  path.replace(/%([\da-f]{2})/gi, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

/** Returns the path and query to request from the API server. The filter sees the path as the API server will. */
function route(options: ProxyOptions, { method = '', url = '/', headers }: IncomingMessage): string | Rejection {
  const [path = ''] = url.split('?');
  const query = url.slice(path.length);
  if (!path.startsWith('/') || /%(?![\da-f]{2})/i.test(path)) return { status: 400, text: 'Bad Request' };
  const clean = posix.normalize(path.replaceAll('\\', '%5C'));
  if (clean !== path) return { status: 301, text: 'Moved Permanently', location: clean + query };
  const target = options.pathOf(path);
  if (target === undefined) return { status: 404, text: '404 page not found' };
  const host = (headers.host ?? '').replace(/^(.*):\d+$/, '$1');
  const decoded = decodePath(target);
  const isAccepted = [decoded, posix.normalize(decoded)].every((form) => options.accepts(method, form, host));
  return isAccepted ? target + query : { status: 403, text: 'Forbidden' };
}

function proxyRequest(
  transport: LazyTransport,
  options: ProxyOptions,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const path = route(options, request);
  if (typeof path !== 'string') return respondWithText(response, path.status, path.text, path.location);
  const onward = transport.request(request.method ?? 'GET', path, forwardedHeaders(request), options.appendsServerPath);
  relayRequest(onward, response, { errorStatus: 500 });
}

/** Proxies a connection upgrade, such as a WebSocket. */
function proxyUpgrade(
  transport: LazyTransport,
  options: ProxyOptions,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): void {
  socket.on('error', () => undefined);
  const path = route(options, request);
  if (typeof path !== 'string') {
    socket.end(`HTTP/1.1 ${path.status} ${path.text}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);
    return;
  }
  const onward = transport.request(
    request.method ?? 'GET',
    path,
    { ...forwardedHeaders(request), connection: 'Upgrade' },
    options.appendsServerPath,
  );
  relayUpgradeRequest(onward, socket, head);
}
