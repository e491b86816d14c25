import { once } from 'node:events';
import {
  createServer as createHttpServer,
  request,
  type IncomingMessage,
  type RequestListener,
  type Server,
} from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { json, text } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { listen } from '../../../base/http/listen.ts';
import { joinStreams } from '../../../base/join-streams.ts';
import { createCa } from '../../../base/pki/certificates.ts';
import { forwardToOrigin } from './forward-origin.ts';

const loopback = { host: '127.0.0.1', port: 0 };
const opened: { close(): unknown }[] = [];
afterEach(() => {
  for (const server of opened.splice(0)) server.close();
});

async function forward(origin: string, connectController: () => Promise<Duplex>): Promise<string> {
  const listener = createServer();
  opened.push(listener);
  forwardToOrigin(listener, new URL(origin), connectController);
  return `http://127.0.0.1:${await listen(listener, loopback)}`;
}

/** The connection is a plain stream, as with the docker driver. */
async function forwardToServer(origin: string, controller: Server): Promise<string> {
  opened.push(controller);
  const port = await listen(controller, loopback);
  return forward(origin, async () => {
    const socket = connect(port, loopback.host);
    return joinStreams(socket, socket);
  });
}

async function send(
  url: string,
  headers: Readonly<Record<string, string>> = {},
  body?: string,
): Promise<IncomingMessage> {
  const call = request(url, { method: body === undefined ? 'GET' : 'DELETE', headers, agent: false }).end(body);
  return ((await once(call, 'response')) as [IncomingMessage])[0];
}

const echo: RequestListener = (incoming, response) => {
  const { headers, url, socket } = incoming;
  const { servername } = socket as TLSSocket;
  void text(incoming).then((body) => response.end(JSON.stringify({ ...headers, url, body, servername })));
};

test('a request names the origin, unless another site has caused it', async () => {
  const url = await forwardToServer('http://shop.example.com', createHttpServer(echo));
  const headers = { origin: url, referer: `${url}/cart`, 'transfer-encoding': 'chunked' };
  expect(await json(await send(`${url}/item?id=1`, headers, 'why'))).toMatchObject({
    host: 'shop.example.com',
    origin: 'http://shop.example.com',
    referer: 'http://shop.example.com/cart',
    url: '/item?id=1',
    body: 'why',
  });
  expect(await json(await send(url, { origin: `${url}0` }))).toMatchObject({ origin: `${url}0` });
});

test('an HTTPS origin is reached over TLS, with its name', async () => {
  const { certPem, keyPem } = await createCa('test', 0, 1_000);
  const url = await forwardToServer(
    'https://shop.example.com',
    createHttpsServer({ cert: certPem, key: keyPem }, echo),
  );
  expect(await json(await send(url))).toMatchObject({ host: 'shop.example.com', servername: 'shop.example.com' });
});

test('redirects within the origin and cookies stay at the port', async () => {
  const controller = createHttpServer(({ headers }, response) => {
    const cookie = 'id=1; Domain=example.com; Secure; HttpOnly';
    response.writeHead(302, { location: String(headers['x-target']), 'set-cookie': cookie }).end();
  });
  const url = await forwardToServer('http://shop.example.com', controller);
  const redirect = async (target: string): Promise<IncomingMessage> =>
    (await send(url, { 'x-target': target })).resume();
  expect((await redirect('http://shop.example.com/login?next=1')).headers).toMatchObject({
    location: `${url}/login?next=1`,
    'set-cookie': ['id=1; HttpOnly'],
  });
  expect((await redirect('http://id.example.com/')).headers.location).toBe('http://id.example.com/');
  expect((await redirect('/login')).headers.location).toBe('/login');
});

test('an upgraded connection carries data both ways', async () => {
  const controller = createHttpServer().on('upgrade', ({ headers }: IncomingMessage, socket: Duplex) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: echo\r\n\r\n');
    socket.once('data', (data: Buffer) => socket.end(`${data.toString()} ${headers.host}`));
  });
  const url = await forwardToServer('http://shop.example.com', controller);
  const call = request(url, { headers: { connection: 'upgrade', upgrade: 'echo' } }).end();
  const [, socket] = (await once(call, 'upgrade')) as [IncomingMessage, Socket];
  socket.write('hello');
  expect(await text(socket)).toBe('hello shop.example.com');
});

test('responds with 502 while the controller is down', async () => {
  const response = await send(await forward('http://shop.example.com', () => Promise.reject(new Error('refused'))));
  expect(response.statusCode).toBe(502);
  expect(await text(response)).toBe('refused\n');
});
