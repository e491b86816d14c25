import { createPrivateKey, X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { connectClient } from '../../client/connect-client.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import { certificateSigningRequests } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { createCa, createCertificate, type KeyPair } from '../../pki/certificates.ts';
import { certifiedClientConfig, requestCertificate } from './client-certificate.ts';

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
