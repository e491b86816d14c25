import { createServer as createWebServer } from 'node:http';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { SystemClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { CriError } from '../../cri/client/cri-error.ts';
import { dialError } from './http-get.ts';
import { httpProbe, httpTarget } from './http-probe.ts';
import { type ProbeDeps, runProbe } from './run-probe.ts';

const clock = new SystemClock();

test('a command that cannot be started gives an unknown result; a timeout is a failure', async () => {
  const failing = (error: CriError): ProbeDeps => ({
    clock,
    cri: { execSync: async () => Promise.reject(error) },
    version: defaultKubernetesVersion,
  });
  const probe = { exec: { command: ['no-such-program'] } };
  const target = { containerId: 'c', container: { name: 'c' }, podIp: '' };
  expect(
    await runProbe(
      failing(new CriError('failed', 'exec failed: "no-such-program": executable file not found in $PATH')),
      probe,
      target,
    ),
  ).toMatchObject({ outcome: 'unknown' });
  expect(await runProbe(failing(new CriError('deadline', 'too late')), probe, target)).toMatchObject({
    outcome: 'failure',
  });
});

test.each([
  ['http://172.16.2.44:80/', '172.16.2.44:80'],
  ['https://172.16.2.44/', '172.16.2.44:443'],
  ['http://172.16.2.44:8080/', '172.16.2.44:8080'],
])('%s: the message names the port', (url, address) => {
  expect(dialError(Object.assign(new Error('x'), { code: 'ECONNREFUSED' }), new URL(url)).message).toBe(
    `dial tcp ${address}: connect: connection refused`,
  );
});

test.each(['http', 'https'])('%s: distinguishes a timeout from a closed connection', async (scheme) => {
  const sockets: Socket[] = [];
  let hangsUp = false;
  const server = createServer((socket) => {
    sockets.push(socket);
    socket.on('error', () => undefined);
    if (hangsUp) socket.once('data', () => socket.resetAndDestroy());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  try {
    expect((await httpProbe(url, undefined, 100, clock, defaultKubernetesVersion)).output).toContain(
      'context deadline exceeded',
    );
    hangsUp = true;
    expect((await httpProbe(url, undefined, 10_000, clock, defaultKubernetesVersion)).output).toContain(
      'connection reset by peer',
    );
  } finally {
    for (const socket of sockets) socket.destroy();
    await new Promise((resolve) => server.close(resolve));
  }
});

testWith(linux)('an empty host means the pod IP, and an invalid host gives an unknown result', async () => {
  const server = createWebServer((_, response) => void response.end('well'));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.2', resolve));
  const { port } = server.address() as AddressInfo;
  const target = { containerId: 'c', container: { name: 'c' }, podIp: '127.0.0.2' };
  const deps = {
    cri: { execSync: async () => Promise.reject(new Error('not used')) },
    clock,
    version: defaultKubernetesVersion,
  };
  try {
    expect(await runProbe(deps, { httpGet: { host: '', port }, timeoutSeconds: 60 }, target)).toEqual({
      outcome: 'success',
      output: 'well',
    });
    expect(await runProbe(deps, { tcpSocket: { host: '', port }, timeoutSeconds: 60 }, target)).toMatchObject({
      outcome: 'success',
    });
    expect(await runProbe(deps, { httpGet: { host: 'no host', port } }, target)).toMatchObject({ outcome: 'unknown' });
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

test('an endless response is judged by its status and first 10 KiB', async () => {
  const server = createWebServer((_, response) => {
    response.writeHead(200);
    response.write('x'.repeat(20_000));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  try {
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    expect(await httpProbe(url, undefined, 10_000, clock, defaultKubernetesVersion)).toEqual({
      outcome: 'success',
      output: 'x'.repeat(10_240),
    });
  } finally {
    server.closeAllConnections();
    await new Promise((resolve) => server.close(resolve));
  }
});

test.each([
  ['/health/{db|cache}?full={1}', '/health/%7Bdb%7Ccache%7D?full={1}'],
  ['/a%2Fb?rate=5%', '/a%2Fb?rate=5%'],
  ['/100%?a', '/100%25%3Fa'],
])('the path %s is requested as %s', (path, target) => {
  expect(httpTarget({ path, port: 80 }, '127.0.0.1', 80)).toBe(`http://127.0.0.1:80${target}`);
});
