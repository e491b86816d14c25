import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { connectClient } from '../../client/connect-client.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import { certificateSigningRequests } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds, settled } from '../../client/testing/virtual-time.ts';
import { createCa, createCertificate, type KeyPair } from '../../base/pki/certificates.ts';
import {
  certificateRotation,
  certifiedClientConfig,
  requestCertificate,
  rotationTimeMs,
} from './client-certificate.ts';

const day = 24 * 3600_000;
const deps = { clock: new SystemClock(), random: new SeededRandom(1), logger: silentLogger };
const directory = temporaryDirectory('client-certificate-');
const paths = {
  kubeconfig: path.join(directory, 'kubelet.conf'),
  bootstrapKubeconfig: path.join(directory, 'bootstrap-kubelet.conf'),
  certDir: path.join(directory, 'pki'),
  nodeName: 'w1',
};
const server = new FakeApiServer(deps);
beforeAll(async () => server.start());
afterAll(async () => {
  await server.stop();
});

const base64 = (text: string): string => Buffer.from(text).toString('base64');

function writeKubeconfig(file: string, user: object): void {
  const config = {
    'current-context': 'default',
    clusters: [{ name: 'c', cluster: { server: server.url } }],
    contexts: [{ name: 'default', context: { cluster: 'c', user: 'u' } }],
    users: [{ name: 'u', user }],
  };
  writeFileSync(file, JSON.stringify(config));
}

/** A certificate for this node, valid for ten days from `fromMs`. */
async function nodePair(fromMs: number): Promise<KeyPair> {
  const times = { notBeforeMs: fromMs, notAfterMs: fromMs + 10 * day };
  return createCertificate(await createCa('ca', times.notBeforeMs, times.notAfterMs), {
    commonName: 'system:node:w1',
    organizations: ['system:nodes'],
    dnsNames: [],
    ipAddresses: [],
    usages: ['client auth'],
    ...times,
  });
}

/** Signs the first CSR that appears. */
async function approve(certPem: string, signal: AbortSignal): Promise<void> {
  const admin = connectClient({ server: server.url }, deps);
  while (!signal.aborted) {
    const [request] = (await admin.list(certificateSigningRequests)).items;
    if (request !== undefined) {
      const body = { status: { certificate: base64(certPem) } };
      await admin.patch(
        certificateSigningRequests,
        { name: request.metadata.name ?? '' },
        { type: 'merge', body, subresource: 'status' },
      );
      break;
    }
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
  admin.close();
}

const endOf = ({ cert }: ClientConfig): number => {
  if (cert === undefined) throw new Error('no certificate');
  return Date.parse(new X509Certificate(cert.kind === 'file' ? readFileSync(cert.path) : cert.text).validTo);
};

test('replaces an expired certificate using a new bootstrap kubeconfig', async () => {
  const nowMs = Date.now();
  const [ended, renewed] = [await nodePair(nowMs - 20 * day), await nodePair(nowMs - day)];
  writeKubeconfig(paths.kubeconfig, {
    'client-certificate-data': base64(ended.certPem),
    'client-key-data': base64(ended.keyPem),
  });
  const stop = new AbortController();
  const rotating = { rotates: true };
  // Without a bootstrap kubeconfig, the expired certificate is kept.
  expect(endOf(await certifiedClientConfig(paths, rotating, deps, stop.signal))).toBeLessThan(nowMs);

  writeKubeconfig(paths.bootstrapKubeconfig, { token: 'abcdef.0123456789abcdef' });
  const approved = approve(renewed.certPem, stop.signal);
  expect(endOf(await certifiedClientConfig(paths, rotating, deps, stop.signal))).toBeGreaterThan(nowMs);
  stop.abort();
  await approved;
  // A valid certificate is kept. No further CSR would be signed.
  expect(endOf(await certifiedClientConfig(paths, rotating, deps, AbortSignal.abort()))).toBeGreaterThan(nowMs);
});

test('requests a certificate for an RSA key with the usage key encipherment', async () => {
  const client = connectClient({ server: server.url }, deps);
  for (const { metadata } of server.all(certificateSigningRequests)) {
    server.remove(certificateSigningRequests, metadata.name ?? '');
  }
  const { signal } = new AbortController();
  const { certPem } = await nodePair(Date.now());
  const request = { signer: 'kubernetes.io/kubelet-serving', nodeName: 'w1', keyAlgorithm: 'RSA-2048' } as const;
  const [{ keyPem }] = await Promise.all([requestCertificate(client, request, deps, signal), approve(certPem, signal)]);
  client.close();
  expect(createPrivateKey(keyPem).asymmetricKeyDetails?.modulusLength).toBe(2048);
  const [stored] = server.all(certificateSigningRequests);
  expect(stored?.spec.usages).toEqual(['digital signature', 'key encipherment', 'server auth']);
});

describe('a pending request', () => {
  async function startRequest() {
    const virtual = new VirtualDependencies();
    const api = new FakeApiServer(virtual);
    const client = new MemoryTransport(api).client(virtual);
    const request = { signer: 'kubernetes.io/kubelet-serving', nodeName: 'w1' } as const;
    const result = requestCertificate(client, request, virtual, new AbortController().signal);
    const { metadata } = await until(() => api.all(certificateSigningRequests)[0]);
    await settled();
    const name = metadata.name ?? '';
    const sign = (): unknown =>
      api.change(certificateSigningRequests, name, (pending) => ({
        ...pending,
        status: { certificate: base64('pem') },
      }));
    return { clock: virtual.clock, api, name, sign, result };
  }

  test('is answered as soon as it is signed, without any time passing', async () => {
    const { sign, result } = await startRequest();
    sign();
    expect((await result).certPem).toBe('pem');
  });

  test('is read again after its watch has been cut', async () => {
    const { clock, api, sign, result } = await startRequest();
    api.cutWatches();
    sign();
    await advanceSeconds(clock, 3);
    expect((await result).certPem).toBe('pem');
  });

  test('fails when it is deleted', async () => {
    const { clock, api, name, result } = await startRequest();
    const failure = result.catch((err: unknown) => err);
    api.remove(certificateSigningRequests, name);
    await advanceSeconds(clock, 3);
    expect(await failure).toMatchObject({ code: 'notFound' });
  });
});

describe('rotation', () => {
  async function firstNode() {
    const virtual = new VirtualDependencies();
    const api = new FakeApiServer(virtual);
    const nodePaths = { ...paths, certDir: temporaryDirectory('pki-'), keyAlgorithm: 'ECDSA-P384' } as const;
    const initial = await nodePair(virtual.clock.nowMs());
    writeKubeconfig(paths.kubeconfig, {
      'client-certificate-data': base64(initial.certPem),
      'client-key-data': base64(initial.keyPem),
    });
    const loadConfig = () => certifiedClientConfig(nodePaths, { rotates: true }, virtual, AbortSignal.abort());
    const start = async (): Promise<void> => {
      const { hasInitialPair = false } = await loadConfig();
      const client = new MemoryTransport(api).client(virtual);
      runDuringTest(certificateRotation(client, { ...nodePaths, hasInitialPair }, virtual));
    };
    const answerRequest = async (status: object): Promise<void> => {
      const { metadata } = await until(() => api.all(certificateSigningRequests)[0]);
      const name = metadata.name ?? '';
      api.change(certificateSigningRequests, name, (request) => ({ ...request, status }));
      await advanceSeconds(virtual.clock, 1);
      api.remove(certificateSigningRequests, name);
    };
    const currentPem = (): string => readFileSync(`${nodePaths.certDir}/kubelet-client-current.pem`, 'utf8');
    return { ...virtual, api, loadConfig, start, answerRequest, currentPem };
  }

  test('replaces the pair from kubeadm init at once, with a key of the configured algorithm', async () => {
    const node = await firstNode();
    await node.start();
    const { certPem } = await nodePair(node.clock.nowMs());
    await node.answerRequest({ certificate: base64(certPem) });
    expect(node.currentPem()).toContain(certPem.trim());
    expect(createPrivateKey(node.currentPem()).asymmetricKeyDetails).toEqual({ namedCurve: 'secp384r1' });
    expect(node.logged).toEqual(['rotated the client certificate']);
    await advanceSeconds(node.clock, (6 * day) / 1000);
    expect(node.api.all(certificateSigningRequests)).toEqual([]);
    expect(await node.loadConfig()).toMatchObject({ hasInitialPair: false });
  });

  test('rotates a stored pair before it expires, and asks again after a denial', async () => {
    const node = await firstNode();
    await node.loadConfig();
    await node.start();
    const storedPem = node.currentPem();
    node.clock.advance(9 * day);
    await node.answerRequest({ conditions: [{ type: 'Denied', status: 'True' }] });
    expect(node.currentPem()).toBe(storedPem);
    expect(node.logged).toEqual(['failed to rotate the client certificate; retrying']);
    await advanceSeconds(node.clock, 2);
    await node.answerRequest({ certificate: base64((await nodePair(node.clock.nowMs())).certPem) });
    expect(node.currentPem()).not.toBe(storedPem);
  });

  test.each([
    [0, 8],
    [1, 10],
  ])('is due between 70 and 90 percent of the lifetime, with the random number %d', async (fraction, days) => {
    const { certPem } = await nodePair(day);
    expect(rotationTimeMs(certPem, stub({ next: () => fraction })) / day).toBeCloseTo(days);
  });
});

test('a kubelet without either kubeconfig names the missing flag', async () => {
  const missing = { ...paths, kubeconfig: `${directory}/absent`, bootstrapKubeconfig: '' };
  await expect(certifiedClientConfig(missing, { rotates: true }, deps, AbortSignal.abort())).rejects.toThrow(
    '--bootstrap-kubeconfig is not set',
  );
});
