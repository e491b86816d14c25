import { once } from 'node:events';
import { createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { Reachability } from './reachability.ts';

const servers: Server[] = [];
afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

async function listen(accept: (socket: Socket) => void, port = 0): Promise<number> {
  const server = createServer((socket) => accept(socket.on('error', () => undefined).resume()));
  servers.push(server);
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

const withMirrors = (...urls: readonly string[]): Reachability =>
  new Reachability({ offline: true, mirrors: urls.map((url) => ({ registry: 'docker.io', url })) }, {});

test('a slow registry is reachable, and one whose connections are closed is not', async () => {
  const slow = `https://127.0.0.1:${await listen(() => undefined)}`;
  const closing = `https://127.0.0.1:${await listen((socket) => socket.destroy())}`;
  const checks = [[], [closing], [slow], [closing, slow]].map((urls) => withMirrors(...urls).check('docker.io'));
  expect(await Promise.all(checks)).toEqual([false, false, true, true]);
});

test("a proxy's error does not make a registry unreachable", async () => {
  const port = await listen((socket) => socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n'));
  const reachability = new Reachability({ offline: false, mirrors: [] }, { HTTPS_PROXY: `127.0.0.1:${port}` });
  expect(await reachability.check('registry.test')).toBe(true);
});

test('a registry becomes reachable when it is first reached, and stays so during an outage', async () => {
  const port = await listen(() => undefined);
  const reachability = withMirrors(`http://127.0.0.1:${port}`);
  servers.pop()?.close();
  expect(await reachability.check('docker.io')).toBe(false);
  await listen(() => undefined, port);
  expect(await reachability.check('docker.io')).toBe(true);
  servers.pop()?.close();
  expect(await reachability.check('docker.io')).toBe(true);
});
