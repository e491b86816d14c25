import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, request, type IncomingHttpHeaders, type Server } from 'node:http';
import { createServer as createSocket, type AddressInfo } from 'node:net';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { WebSocket, WebSocketServer } from 'ws';
import { SystemClock } from '../../../base/clock.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { StaticFiles } from './static-files.ts';
import { ApiProxy } from './api-proxy.ts';
import { DashboardServer } from './dashboard-server.ts';

const token = 'a-token';
const received: { readonly url: string | undefined; readonly headers: IncomingHttpHeaders }[] = [];
const stop = new AbortController();
let directory = '';
let cluster: Server;
let running: Promise<void>;
let port = 0;

/** Starts a fake API server that records requests and echoes WebSocket messages. */
async function startCluster(): Promise<number> {
  cluster = createServer((incoming, response) => {
    received.push({ url: incoming.url, headers: incoming.headers });
    response.setHeader('content-type', 'application/json');
    incoming.pipe(response);
  });
  const sockets = new WebSocketServer({ server: cluster, handleProtocols: (names) => [...names].join() });
  sockets.on('connection', (socket, incoming) => {
    received.push({ url: incoming.url, headers: incoming.headers });
    socket.on('message', (text) => socket.send(String(text)));
  });
  await once(cluster.listen(0, '127.0.0.1'), 'listening');
  return (cluster.address() as AddressInfo).port;
}

beforeAll(async () => {
  directory = temporaryDirectory('page-server-');
  writeFileSync(
    path.join(directory, 'page.json'),
    JSON.stringify({ 'index.html': gzipSync('page').toString('base64') }),
  );
  const server = `http://127.0.0.1:${await startCluster()}/below`;
  const socket = createSocket();
  await once(socket.listen(0, '127.0.0.1'), 'listening');
  port = (socket.address() as AddressInfo).port;
  const backend = new ApiProxy({ server, token: { kind: 'inline', text: 'of-the-kubeconfig' } }, new SystemClock());
  const files = new StaticFiles(path.join(directory, 'page.json'));
  running = new DashboardServer({ files, token, backend, socket }).run(stop.signal);
});
afterAll(async () => {
  stop.abort();
  await running;
  cluster.close();
});

function send(url: string, headers: Readonly<Record<string, string>> = {}, body = ''): Promise<[number, string]> {
  return new Promise((resolve, reject) => {
    const method = body === '' ? 'GET' : 'POST';
    request({ host: '127.0.0.1', port, path: url, headers, method }, (response) => {
      let text = '';
      response.setEncoding('utf8').on('data', (part: string) => (text += part));
      response.on('end', () => resolve([response.statusCode ?? 0, text]));
    })
      .on('error', reject)
      .end(body);
  });
}

const signedIn = { authorization: `Bearer ${token}` };

test('static files need no token, but API requests do', async () => {
  expect(await send('/dashboard/')).toEqual([200, 'page']);
  expect((await send('/'))[0]).toBe(307);
  const [status, text] = await send('/api/v1/pods');
  expect([status, JSON.parse(text)]).toMatchObject([401, { kind: 'Status', code: 401 }]);
  expect((await send('/api/v1/pods', { authorization: 'Bearer another' }))[0]).toBe(401);
  expect((await send('/dashboard/context.json'))[0]).toBe(401);
  expect(await send('/dashboard/context.json', signedIn)).toEqual([200, '{}']);
  expect(received).toEqual([]);
});

test('requests use the kubeconfig credentials and drop the identity headers of the client', async () => {
  const client = { ...signedIn, cookie: 'a=b', 'impersonate-user': 'root', 'x-remote-user': 'root' };
  expect(await send('/api/v1/pods?limit=1', client, '{"a":1}')).toEqual([200, '{"a":1}']);
  const { url, headers } = received.pop() ?? { headers: {} };
  expect(url).toBe('/below/api/v1/pods?limit=1');
  expect(headers.authorization).toBe('Bearer of-the-kubeconfig');
  expect(Object.keys(headers).filter((name) => /cookie|impersonate|remote|origin/.test(name))).toEqual([]);
});

test('foreign Host headers and cross-origin requests are rejected even with the token', async () => {
  for (const headers of [
    { host: 'rebound.example' },
    { host: `rebound.example:${port}`, origin: `http://rebound.example:${port}` },
    { origin: 'http://elsewhere.example' },
    { origin: 'null' },
    { 'sec-fetch-site': 'cross-site' },
  ])
    expect([headers, (await send('/api/v1/pods', { ...signedIn, ...headers }))[0]]).toEqual([headers, 403]);
  expect((await send('/dashboard/', { host: 'rebound.example' }))[0]).toBe(403);
  const host = 'localhost:9000';
  expect((await send('/api', { ...signedIn, host, origin: `http://${host}` }))[0]).toBe(200);
  expect(received.splice(0)).toHaveLength(1);
});

test('a WebSocket token is accepted as a subprotocol and is not forwarded', async () => {
  const protocol = `base64url.bearer.authorization.k8s.io.${Buffer.from(token).toString('base64url')}`;
  const socket = new WebSocket(`ws://127.0.0.1:${port}/api/v1/pods?watch=1`, [protocol, 'watch.k8s.io']);
  await once(socket, 'open');
  socket.send('hello');
  const [response] = (await once(socket, 'message')) as [Buffer];
  expect([socket.protocol, response.toString()]).toEqual(['watch.k8s.io', 'hello']);
  expect(received.pop()?.headers).toMatchObject({
    'sec-websocket-protocol': 'watch.k8s.io',
    authorization: 'Bearer of-the-kubeconfig',
  });
  const rejected = new WebSocket(`ws://127.0.0.1:${port}/api/v1/pods?watch=1`, ['watch.k8s.io']);
  expect(String(await once(rejected, 'error'))).toContain('401');
  // The accepted socket stays open until the server stops.
  expect(socket.readyState).toBe(WebSocket.OPEN);
});
