import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { VirtualClock } from '../../base/clock.ts';
import { runHook } from './hooks.ts';

let server: Server;
const seen: string[] = [];
beforeAll(async () => {
  server = createServer((request, response) => {
    seen.push(`${request.method ?? ''} ${request.url ?? ''} ${request.headers['x-a']?.toString() ?? ''}`);
    response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
});
afterAll(
  async () =>
    new Promise((resolve) => {
      server.close(resolve);
    }),
);

const deps = {
  cri: { execSync: () => Promise.reject(new Error('no command is run')) },
  clock: new VirtualClock(),
  stopping: new AbortController().signal,
};

test('an httpGet hook calls the named port within the remaining grace period, even a fractional one; any response counts as success', async () => {
  const { port } = server.address() as AddressInfo;
  const target = {
    containerId: 'c',
    container: { name: 'c', ports: [{ name: 'http', containerPort: port }] },
    podIp: '127.0.0.1',
  };
  await runHook(
    deps,
    { httpGet: { path: '/bye', port: 'http', httpHeaders: [{ name: 'X-A', value: 'b' }] } },
    target,
    4999.123456,
  );
  expect(seen).toEqual(['GET /bye b']);
  await expect(runHook(deps, { httpGet: { port: 'admin' } }, target)).rejects.toThrow(
    'strconv.Atoi: parsing "admin": invalid syntax',
  );
});

test('an httpGet hook supports a grace period of more than 24 days', async () => {
  const slow = createServer((_, response) => void setImmediate(() => response.end('ok')));
  await new Promise<void>((resolve) => slow.listen(0, '127.0.0.1', resolve));
  const { port } = slow.address() as AddressInfo;
  const target = { containerId: 'c', container: { name: 'c' }, podIp: '127.0.0.1' };
  try {
    for (const days of [30, 60]) await runHook(deps, { httpGet: { port } }, target, days * 86_400_000);
  } finally {
    await new Promise((resolve) => slow.close(resolve));
  }
});
