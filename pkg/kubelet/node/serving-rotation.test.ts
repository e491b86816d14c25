import { EventEmitter, once } from 'node:events';
import { VirtualClock } from '../../base/clock.ts';
import { firstCertificate } from '../../base/crypto/parse-certificates.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { SeededRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { CertificateSigningRequest } from '../../generated/types/certificates-v1.ts';
import { isValidFor, servingRotation, signedPair } from './serving-rotation.ts';

const day = 24 * 3600;

/** A fake cluster in which CSRs may or may not be approved. */
class Cluster {
  readonly requests: CertificateSigningRequest[] = [];
  reads = 0;
  #certificate = '';
  readonly #changes = new EventEmitter();
  readonly client = {
    create: (_: unknown, request: CertificateSigningRequest) => {
      this.requests.push(request);
      return Promise.resolve({ metadata: { name: `csr-${this.requests.length}` } });
    },
    get: () => {
      this.reads++;
      return Promise.resolve(this.#stored());
    },
    watch: (_resource: unknown, _query: unknown, { signal }: { readonly signal: AbortSignal }) => this.#watch(signal),
  } as unknown as ApiClient;

  sign(certPem: string): void {
    this.#certificate = Buffer.from(certPem).toString('base64');
    this.#changes.emit('signed');
  }

  #stored(): object {
    return { metadata: {}, status: { certificate: this.#certificate } };
  }

  async *#watch(signal: AbortSignal): AsyncGenerator<object> {
    if (this.#certificate === '') await once(this.#changes, 'signed', { signal });
    yield { type: 'MODIFIED', object: this.#stored() };
  }
}

test('requests a certificate until it is approved, and again before it expires', async () => {
  const certDir = temporaryDirectory('serving-');
  const clock = new VirtualClock(Date.parse('2026-12-01T00:00:00Z'));
  const cluster = new Cluster();
  const names = { certDir, nodeName: 'w1', addresses: ['192.168.1.101'] };
  const stop = new AbortController();
  const deps = { clock, random: new SeededRandom(1), logger: silentLogger, isRegistered: () => true };
  const running = servingRotation(cluster.client, names, deps).run(stop.signal);
  const sign = async (): Promise<void> => {
    const nowMs = clock.nowMs();
    const ca = await createCa('ca', nowMs, nowMs + 100 * day * 1000);
    const times = { notBeforeMs: nowMs, notAfterMs: nowMs + 10 * day * 1000 };
    const subject = { commonName: 'system:node:w1', dnsNames: ['w1'], ipAddresses: names.addresses };
    cluster.sign((await createCertificate(ca, { ...subject, ...times, usages: ['server auth'] })).certPem);
  };

  // Key generation takes real time.
  const requested = async (count: number): Promise<void> => {
    while (cluster.requests.length < count) await new Promise((resolve) => setTimeout(resolve, 5));
  };
  await requested(1);
  await advanceSeconds(clock, 600);
  expect(cluster.requests.map(({ spec }) => [spec.signerName, spec.usages])).toEqual([
    ['kubernetes.io/kubelet-serving', ['digital signature', 'server auth']],
  ]);
  // The first certificate is watched, and read once a minute.
  expect(cluster.reads).toBeLessThan(11);
  expect(signedPair(names.certDir, clock.nowMs())).toBeUndefined();

  await sign();
  await advanceSeconds(clock, 10);
  expect(signedPair(names.certDir, clock.nowMs())).toContain('PRIVATE KEY');
  const signed = firstCertificate(signedPair(names.certDir, clock.nowMs()) ?? '');
  expect(isValidFor(signed, { ...names, addresses: ['192.168.1.102'] }, clock.nowMs())).toBe(false);
  await advanceSeconds(clock, 6 * day);
  expect(cluster.requests).toHaveLength(1);
  await sign();
  await advanceSeconds(clock, 3.5 * day);
  await requested(2);

  stop.abort();
  await running;
});

test('requests a certificate once the node is registered, and backs off from 2 to 32 seconds', async () => {
  const clock = new VirtualClock();
  const attemptsMs: number[] = [];
  let onAttempt = (): void => undefined;
  const create = (): Promise<never> => {
    attemptsMs.push(clock.nowMs());
    onAttempt();
    return Promise.reject(new Error('forbidden'));
  };
  const names = { certDir: temporaryDirectory('serving-'), nodeName: 'w1', addresses: [] };
  const random = Object.assign(new SeededRandom(1), { next: () => 0 });
  const deps = { clock, random, logger: silentLogger, isRegistered: () => clock.nowMs() >= 10_000 };
  const stop = new AbortController();
  const running = servingRotation({ create } as unknown as ApiClient, names, deps).run(stop.signal);
  for (const seconds of [10, 2, 4, 8, 16, 32, 32]) {
    // Key generation takes real time.
    const attempted = new Promise<void>((resolve) => (onAttempt = resolve));
    await advanceSeconds(clock, seconds);
    await attempted;
  }
  stop.abort();
  await running;
  expect(attemptsMs.map((ms) => ms / 1000)).toEqual([10, 12, 16, 24, 40, 72, 104]);
});
