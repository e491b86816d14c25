import { once } from 'node:events';
import { createServer as createHttpServer, request, type IncomingMessage } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import path from 'node:path';
import { readTextResponse, responseTo, type TextResponse } from '../../../base/http/client-response.ts';
import { closeServer, listen } from '../../../base/http/listen.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { keyHeader } from '../../images/registry/layout-registry.ts';
import { gatewayPort, RegistryGateway } from './registry-gateway.ts';

const directory = temporaryDirectory('gateway-');
const uplinkSocket = path.join(directory, 'uplink');
const uplink = createHttpServer(({ url, headers }, response) => {
  response
    .writeHead(url?.includes('private') === true ? 401 : 200)
    .end(headers[keyHeader] ?? headers['proxy-authorization']);
});
let gateway: RegistryGateway;
let ports: number[];

async function start(offline: boolean): Promise<void> {
  ports = [];
  const openPort = async (_: string, port: number): Promise<Server> => {
    const server = createServer();
    ports.push(port);
    await listen(server, { path: path.join(directory, String(port)) });
    return server;
  };
  const frontend = { serveImage: jest.fn() };
  gateway = new RegistryGateway({
    uplinkSocket,
    key: 'the key',
    network: { offline, mirrors: [] },
    openPort,
    frontend,
    layers: { find: jest.fn() },
    resolveHiddenTag: jest.fn(),
  });
  await gateway.start();
}

async function get(url: string): Promise<TextResponse> {
  const socketPath = path.join(directory, String(gatewayPort));
  return readTextResponse(await responseTo(request({ socketPath, path: url, agent: false })));
}

beforeAll(() => listen(uplink, { path: uplinkSocket }));
afterEach(() => gateway.close());
afterAll(() => closeServer(uplink));

test("only requests for images get the nodes' key", async () => {
  await start(false);
  expect(await get('/v2/app/manifests/1?ns=docker.io')).toEqual({ status: 200, text: 'the key' });
  expect((await get('/credentials?registry=docker.io&ns=docker.io')).status).toBe(404);
});

test("a plain HTTP request, as from ADD, logs in to the proxy, and lacks the registry's header", async () => {
  await start(false);
  expect(await get('http://example.test/file')).toEqual({ status: 200, text: `Basic ${btoa('node:the key')}` });
});

test('a tunnel logs in to the proxy', async () => {
  await start(false);
  const client = connect(path.join(directory, String(gatewayPort)));
  client.write('CONNECT example.test:443 HTTP/1.1\r\nhost: example.test:443\r\n\r\n');
  const [{ url, headers }, socket] = (await once(uplink, 'connect')) as [IncomingMessage, Socket];
  socket.destroy();
  client.destroy();
  expect(url).toBe('example.test:443');
  expect(headers['proxy-authorization']).toBe(`Basic ${btoa('node:the key')}`);
});

test.each([
  { offline: false, status: 307, opened: [gatewayPort, 5003] },
  { offline: true, status: 404, opened: [gatewayPort] },
])('with offline=$offline, a private registry on the host gives $status', async ({ offline, status, opened }) => {
  await start(offline);
  expect((await get('/v2/private/manifests/1?ns=localhost:5003')).status).toBe(status);
  expect(ports).toEqual(opened);
});
