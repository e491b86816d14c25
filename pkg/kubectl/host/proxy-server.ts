import { createServer, type IncomingMessage, type OutgoingHttpHeaders, type ServerResponse } from 'node:http';
import { rmSync, statSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../base/errors.ts';
import { Failure } from '../failure.ts';
import type { ProxyOptions } from '../terminal.ts';
import type { LazyTransport } from './connection.ts';

/** Headers of one connection, which the next one has anew. */
const ownHeaders = new Set([
  'connection',
  'host',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
]);

/** A server at this computer that passes requests on to the API with the user's credentials. */
export async function serveApi(transport: LazyTransport, site: ProxyOptions, signal: AbortSignal): Promise<void> {
  const server = createServer((request, response) => answer(transport, site, request, response));
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) =>
    passOn(transport, site, request, socket, head),
  );
  await new Promise<void>((resolve, reject) => {
    server.once('error', (err) => reject(new Failure(`error: ${errorMessage(err)}`)));
    if (site.socket === undefined) server.listen(site.port, site.address, resolve);
    else {
      if (statSync(site.socket, { throwIfNoEntry: false })?.isSocket() === true) rmSync(site.socket);
      const mask = process.umask(0o077);
      server.listen(site.socket, resolve);
      process.umask(mask);
    }
  });
  site.opened(site.socket ?? addressText(server.address() as AddressInfo));
  await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
  server.close();
  server.closeAllConnections();
}

const addressText = ({ address, port }: AddressInfo): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`;

/** The path at the API, or why there is none. */
function place(site: ProxyOptions, { method = '', url = '/', headers }: IncomingMessage): string | 403 | 404 {
  const [path = ''] = url.split('?');
  const there = site.pathOf(path);
  if (there === undefined) return 404;
  const host = (headers.host ?? '').replace(/^(.*):\d+$/, '$1');
  if (!site.accepts(method, there, host)) return 403;
  return there + url.slice(path.length);
}

const refusals = { 403: 'Forbidden', 404: '404 page not found' } as const;

function answer(
  transport: LazyTransport,
  site: ProxyOptions,
  request: IncomingMessage,
  response: ServerResponse,
): void {
  const path = place(site, request);
  if (typeof path === 'number') {
    response.writeHead(path, { 'content-type': 'text/plain; charset=utf-8' }).end(`${refusals[path]}\n`);
    return;
  }
  const onward = transport.request(request.method ?? 'GET', path, forwarded(request));
  onward.on('response', (reply) => {
    response.writeHead(reply.statusCode ?? 502, forwarded(reply));
    reply.pipe(response);
  });
  onward.on('error', (err) => {
    if (response.headersSent) response.destroy();
    else response.writeHead(502, { 'content-type': 'text/plain; charset=utf-8' }).end(`${errorMessage(err)}\n`);
  });
  response.on('close', () => onward.destroy());
  request.pipe(onward);
}

function forwarded({ headers }: IncomingMessage): OutgoingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !ownHeaders.has(name)));
}

/** Connections that turn into something else, such as a WebSocket. */
function passOn(
  transport: LazyTransport,
  site: ProxyOptions,
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): void {
  socket.on('error', () => undefined);
  const path = place(site, request);
  if (typeof path === 'number') {
    socket.end(`HTTP/1.1 ${path} ${refusals[path]}\r\nconnection: close\r\ncontent-length: 0\r\n\r\n`);
    return;
  }
  const onward = transport.request(request.method ?? 'GET', path, { ...forwarded(request), connection: 'Upgrade' });
  const begin = (reply: IncomingMessage): void => {
    const lines = reply.rawHeaders.flatMap((name, at, all) =>
      at % 2 === 0 ? [`${name}: ${all[at + 1] ?? ''}\r\n`] : [],
    );
    socket.write(`HTTP/1.1 ${reply.statusCode ?? 502} ${reply.statusMessage ?? ''}\r\n${lines.join('')}\r\n`);
  };
  onward.on('upgrade', (reply, there: Duplex, first: Buffer) => {
    begin(reply);
    socket.write(first);
    there.write(head);
    there.on('error', () => socket.destroy());
    there.pipe(socket).pipe(there);
  });
  onward.on('response', (reply) => {
    begin(reply);
    reply.pipe(socket);
  });
  onward.on('error', () => socket.destroy());
  socket.on('close', () => onward.destroy());
  onward.end();
}
