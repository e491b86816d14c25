import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { hookFailureMessage, runHook } from './hooks.ts';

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
  version: defaultKubernetesVersion,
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

test('an exec hook may run for years, and its failure is described as upstream does', async () => {
  const result = { exitCode: 3, stdout: Buffer.from('out\n'), stderr: Buffer.from('err') };
  const execSync = jest.fn(async (_id: string, _command: readonly string[], _seconds: number) => result);
  const [hook, container] = [{ exec: { command: ['a', 'b'] } }, { name: 'c' }];
  const failure = await runHook({ ...deps, cri: { execSync }, version: defaultKubernetesVersion }, hook, {
    containerId: 'c',
    container,
    podIp: '',
  }).catch((err: unknown) => err);
  expect(execSync.mock.calls[0]?.[2]).toBeGreaterThan(365 * 86_400);
  expect(hookFailureMessage(hook, { metadata: { name: 'p', uid: 'u' } } as Pod, container, failure)).toBe(
    `Exec lifecycle hook ([a b]) for Container "c" in Pod "p_default(u)" failed - error: command 'a b' exited with 3: err, message: "out\\nerr"`,
  );
});

test('an HTTPS hook that falls back to HTTP gets an event', async () => {
  const { port } = server.address() as AddressInfo;
  const [events, pod] = [{ pod: jest.fn() }, { metadata: {} } as Pod];
  const target = { containerId: 'c', container: { name: 'c' }, podIp: '127.0.0.1', pod };
  await runHook({ ...deps, events, version: defaultKubernetesVersion }, { httpGet: { port, scheme: 'HTTPS' } }, target);
  expect(events.pod.mock.calls).toEqual([
    [pod, 'Warning', 'LifecycleHTTPFallback', expect.stringContaining(`127.0.0.1:${port}`)],
  ]);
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
