import { createSecureServer, createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { freePort } from '../../base/testing/free-ports.ts';
import { createCa } from '../../base/pki/certificates.ts';
import { grpcProbe } from './grpc-probe.ts';

/** A minimal health service that returns SERVING for every known service except "sick". */
const server: Http2Server = createServer();
const known = new Set(['', 'sick']);
const open = new Set<{ destroy(): void }>();
beforeAll(async () => {
  server.on('session', (session) => open.add(session));
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const parts: Buffer[] = [];
    stream.on('data', (part: Buffer) => parts.push(part));
    stream.on('end', () => {
      const request = Buffer.concat(parts).subarray(5);
      const service = request.subarray(request.length > 129 ? 3 : 2).toString();
      const isKnown = headers[':path'] === '/grpc.health.v1.Health/Check' && known.has(service);
      stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': isKnown ? '0' : '12' }));
      stream.end(isKnown ? Buffer.from([0, 0, 0, 0, 2, 8, service === 'sick' ? 2 : 1]) : undefined);
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
});
afterAll(async () => {
  for (const session of open) session.destroy();
  await new Promise<void>((resolve) => {
    server.close(() => resolve());
  });
});

const probe = async (service: string): Promise<unknown> =>
  grpcProbe('127.0.0.1', (server.address() as AddressInfo).port, service, 5000, defaultKubernetesVersion);

test('healthy, unhealthy, and no health service', async () => {
  expect(await probe('')).toEqual({ outcome: 'success', output: 'service healthy' });
  expect(await probe('sick')).toEqual({
    outcome: 'failure',
    output: 'service unhealthy (responded with "NOT_SERVING")',
  });
  // This name needs a two-byte length prefix.
  known.add('s'.repeat(200));
  expect(await probe('s'.repeat(200))).toMatchObject({ outcome: 'success' });
  expect(await probe('none')).toMatchObject({
    outcome: 'failure',
    output: expect.stringContaining('does not implement the grpc health protocol') as string,
  });
});

test('without a server the error contains the address and nothing that varies between probes', async () => {
  expect(await grpcProbe('127.0.0.1', 1, '', 50, defaultKubernetesVersion)).toEqual({
    outcome: 'failure',
    output: 'timeout: failed to connect service "127.0.0.1:1" within 0.05s: context deadline exceeded',
  });
});

test('failed probes do not delay the first successful one', async () => {
  const late = createServer();
  const port = await freePort();
  for (let i = 0; i < 3; i++)
    expect(await grpcProbe('127.0.0.1', port, '', 30, defaultKubernetesVersion)).toMatchObject({ outcome: 'failure' });
  const [response] = server.listeners('stream') as ((...args: readonly unknown[]) => void)[];
  late.on('stream', (...args) => response?.(...args));
  late.on('session', (session) => open.add(session));
  await new Promise<void>((resolve) => {
    late.listen(port, '127.0.0.1', resolve);
  });
  expect(await grpcProbe('127.0.0.1', port, '', 700, defaultKubernetesVersion)).toEqual({
    outcome: 'success',
    output: 'service healthy',
  });
  for (const session of open) session.destroy();
  await new Promise<void>((resolve) => {
    late.close(() => resolve());
  });
});

test('the mode TLS accepts any certificate', async () => {
  const { certPem: cert, keyPem: key } = await createCa('server', 0, 1000);
  const secure = createSecureServer({ cert, key });
  secure.on('session', (session) => open.add(session));
  secure.on('stream', (stream, headers) => server.emit('stream', stream, headers));
  await new Promise<void>((resolve) => secure.listen(0, '127.0.0.1', resolve));
  const result = await grpcProbe('127.0.0.1', (secure.address() as AddressInfo).port, '', 5000, '1.38', 'TLS');
  secure.close();
  expect(result).toEqual({ outcome: 'success', output: 'service healthy' });
});
