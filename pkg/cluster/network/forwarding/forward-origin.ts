/** Serves one host name of an Ingress or a route at a plain HTTP port, so a client needs no DNS record and no CA. */
import { once } from 'node:events';
import {
  Agent,
  type ClientRequest,
  createServer,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as httpRequest,
} from 'node:http';
import type { Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { connect as connectTls } from 'node:tls';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { forwardedHeaders, relayRequest, relayUpgradeRequest } from '../../../base/http/reverse-proxy.ts';
import { sendAtOnce } from '../../../base/splice.ts';

/** The connection stays on this host, and the controller's certificate is usually self-signed. */
async function connectToOrigin(origin: URL, connectController: () => Promise<Duplex>): Promise<Duplex> {
  const socket = await connectController();
  if (origin.protocol === 'http:') return socket;
  const secured = connectTls({ socket, servername: origin.hostname, rejectUnauthorized: false });
  // Node.js can corrupt the handshake if a request is written during it.
  await once(secured, 'secureConnect');
  return secured;
}

const clientOrigin = ({ headers }: IncomingMessage): string => `http://${headers.host}`;

/** Checks against cross-site requests compare `Origin` and `Referer` with `Host`. */
function requestHeaders(request: IncomingMessage, origin: URL): IncomingHttpHeaders {
  const headers = { ...forwardedHeaders(request), host: origin.host };
  for (const name of ['origin', 'referer'] as const) {
    const value = headers[name];
    if (value === undefined || !`${value}/`.startsWith(`${clientOrigin(request)}/`)) continue;
    headers[name] = origin.origin + value.slice(clientOrigin(request).length);
  }
  // Node.js would send the body of a GET or a DELETE without its length.
  const encoding = request.headers['transfer-encoding'];
  return encoding === undefined ? headers : { ...headers, 'transfer-encoding': encoding };
}

/** Keeps the client at this port after a redirect, and lets it store the cookies of the host name. */
function responseHeaders(reply: IncomingMessage, request: IncomingMessage, origin: URL): IncomingHttpHeaders {
  const headers = forwardedHeaders(reply);
  const location = URL.parse(headers.location ?? '');
  if (location?.origin === origin.origin) {
    headers.location = clientOrigin(request) + location.pathname + location.search + location.hash;
  }
  const cookies = headers['set-cookie']?.map((cookie) => cookie.replace(/;\s*(domain=[^;]*|secure\s*(?=;|$))/gi, ''));
  return cookies === undefined ? headers : { ...headers, 'set-cookie': cookies };
}

/** Passes the requests of `listener` to the ingress controller, as requests for `origin`. */
export function forwardToOrigin(listener: Server, origin: URL, connectController: () => Promise<Duplex>): void {
  const agent = new Agent();
  agent.createConnection = (_, done) => {
    connectToOrigin(origin, connectController).then(
      (socket) => done?.(null, socket),
      (err: Error) => done?.(err, undefined as never),
    );
    return undefined;
  };
  const open = (request: IncomingMessage, moreHeaders: IncomingHttpHeaders = {}): ClientRequest => {
    const headers = { ...requestHeaders(request, origin), ...moreHeaders };
    return httpRequest({ agent, method: request.method, path: request.url, headers });
  };
  const server = createServer({ requestTimeout: 0 }, (request, response) => {
    relayRequest(open(request), response, {
      errorStatus: 502,
      responseHeaders: (reply) => responseHeaders(reply, request, origin),
    });
  });
  serveInOrder(server);
  server.on('upgrade', (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on('error', () => undefined);
    relayUpgradeRequest(open(request, { connection: 'Upgrade' }), socket, head);
  });
  listener.on('connection', (client) => {
    sendAtOnce(client);
    server.emit('connection', client);
  });
}
