import { execFileSync } from 'node:child_process';
import { createPublicKey, X509Certificate } from 'node:crypto';
import { afterEach, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { keyPairErrors } from '../../../pkg/base/crypto/key-pair.ts';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { parseSigningRequest } from '../../../pkg/base/pki/signing-requests.ts';
import type { ControlPlaneNode } from '../../../pkg/kubeadm/plan/control-plane-node.ts';
import { createFixture, nodeOf, settingsOf, startMs, type NodeFixture } from '../../../pkg/kubeadm/testing/fixture.ts';
import { encryptText } from '../../../pkg/base/crypto/aes-gcm.ts';
import { decrypt } from '../../../pkg/kubeadm/cluster/certificate-copies.ts';
import {
  caSpecs,
  ensureCa,
  ensureCertificates,
  ensureLeaf,
  ensureServiceAccountKeys,
  leafCertificates,
  type CaSpec,
  type CertificateContext,
  type CertificateSpec,
} from '../../../pkg/kubeadm/pki/certificates.ts';
import { caExpirations, certificateExpirations, expirationText } from '../../../pkg/kubeadm/pki/expiration.ts';
import { ensureKubeconfig, kubeconfigRows, type KubeconfigRow } from '../../../pkg/kubeadm/pki/kubeconfigs.ts';
import { renewableOf, renewCertificate } from '../../../pkg/kubeadm/pki/renew.ts';
import { writeSigningRequests } from '../../../pkg/kubeadm/pki/signing-requests.ts';
import { certificateUser } from '../../../pkg/base/crypto/certificate-user.ts';

// Each test generates a dozen keys.
const pki = '/etc/kubernetes/pki';
const dayMs = 86_400_000;
let fixture: NodeFixture;
afterEach(() => fixture.remove());

const configured = (fields = ''): ControlPlaneNode =>
  nodeOf(settingsOf(`apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${fields}`));
const node = configured(
  'apiServer: {certSANs: [127.0.0.1, localhost]}\ncontrolPlaneEndpoint: api.example\nencryptionAlgorithm: ECDSA-P256\n',
);

async function begin(): Promise<CertificateContext> {
  fixture = createFixture();
  const context = { files: fixture.files, nowMs: startMs, printLine: fixture.context.printLine };
  await ensureCertificates(node, context);
  return context;
}
const read = async (name: string): Promise<X509Certificate> =>
  new X509Certificate(await fixture.files.read(`${pki}/${name}.crt`));

describe('certificates', () => {
  test.each([
    ['', { modulusLength: 2048 }],
    ['encryptionAlgorithm: RSA-3072', { modulusLength: 3072 }],
    ['encryptionAlgorithm: ECDSA-P256', { namedCurve: 'prime256v1' }],
  ])('the service account key follows the configuration %j', async (fields, details) => {
    fixture = createFixture();
    const { files, context } = fixture;
    await ensureServiceAccountKeys(configured(fields).cluster, { files, nowMs: startMs, printLine: context.printLine });
    expect(createPublicKey(await files.read(`${pki}/sa.pub`)).asymmetricKeyDetails).toMatchObject(details);
  });

  test("have upstream's names, verify against their CAs, and are kept if they exist", async () => {
    const context = await begin();
    const [apiserver, ca, etcdCa] = [await read('apiserver'), await read('ca'), await read('etcd/ca')];
    for (const name of ['m-k8s', 'kubernetes', 'kubernetes.default.svc.cluster.local', 'localhost', 'api.example'])
      expect(apiserver.checkHost(name)).toBe(name);
    for (const ip of ['10.96.0.1', '192.168.1.10', '127.0.0.1']) expect(apiserver.checkIP(ip)).toBe(ip);
    expect(apiserver.verify(ca.publicKey)).toBe(true);
    for (const name of ['apiserver-etcd-client', 'etcd/server', 'etcd/peer', 'etcd/healthcheck-client'])
      expect((await read(name)).verify(etcdCa.publicKey)).toBe(true);
    expect(fixture.files.mode(`${pki}/ca.key`)).toBe(0o600);
    await ensureCertificates(node, context);
    expect((await read('apiserver')).serialNumber).toBe(apiserver.serialNumber);
  });

  test.each([
    ['RSA-2048', 'rsa'],
    ['ECDSA-P384', 'ec'],
  ])('use the configured algorithm: %s', async (algorithm, type) => {
    fixture = createFixture();
    const strong = configured(`encryptionAlgorithm: ${algorithm}\ncertificateValidityPeriod: 24h\n`);
    const context = { files: fixture.files, nowMs: startMs, printLine: fixture.context.printLine };
    const [ca, apiserverRow] = [caSpecs[0] as CaSpec, leafCertificates[0] as CertificateSpec];
    await ensureCa(ca, strong.cluster, context);
    await ensureLeaf(apiserverRow, strong, context);
    const apiserver = await read('apiserver');
    expect(apiserver.publicKey.asymmetricKeyType).toBe(type);
    expect(apiserver.verify((await read('ca')).publicKey)).toBe(true);
    expect(Date.parse(apiserver.validTo)).toBe(startMs + dayMs);
  });

  test('that do not match are rejected with a fix, and a partly written pair is regenerated', async () => {
    const context = await begin();
    await fixture.files.remove(`${pki}/apiserver.crt`);
    await ensureCertificates(node, context);
    expect(
      keyPairErrors(await fixture.files.read(`${pki}/apiserver.crt`), await fixture.files.read(`${pki}/apiserver.key`)),
    ).toEqual([]);
    const moved = { ...node, endpoint: { ...node.endpoint, advertiseAddress: '192.168.1.11' } };
    await expect(ensureCertificates(moved, context)).rejects.toThrow(
      `the certificate ${pki}/apiserver.crt cannot be used: it is not valid for 192.168.1.11; remove`,
    );
    await fixture.files.write(`${pki}/ca.key`, await fixture.files.read(`${pki}/etcd/ca.key`));
    await expect(ensureCertificates(node, context)).rejects.toThrow('do not match');
  });

  test('an external CA must sign them externally', async () => {
    const context = await begin();
    await fixture.files.remove(`${pki}/ca.key`);
    await ensureCertificates(node, context);
    await fixture.files.remove(`${pki}/apiserver.crt`);
    await expect(ensureCertificates(node, context)).rejects.toThrow('kubeadm certs generate-csr');
  });

  test('and kubeconfigs signed by an external CA are kept', async () => {
    const context = await begin();
    const [first, second] = kubeconfigRows as readonly [KubeconfigRow, KubeconfigRow];
    await ensureKubeconfig(first, node, context);
    await fixture.files.remove(`${pki}/ca.key`);
    await ensureKubeconfig(first, node, context);
    await expect(ensureKubeconfig(second, node, context)).rejects.toThrow('kubeadm certs generate-csr');
  });

  testWith(installed('openssl'))(
    'provided by the user are used with their intermediate CA until they expire',
    async () => {
      // openssl does not backdate certificates.
      const context = { ...(await begin()), nowMs: Date.now() + dayMs };
      const directory = fixture.files.resolve(pki);
      const openssl = (...words: readonly string[]): void =>
        void execFileSync('openssl', words, { cwd: directory, stdio: 'ignore' });
      await fixture.files.write(`${pki}/ca.ext`, 'basicConstraints=critical,CA:TRUE');
      for (const [name, signer] of [
        ['between', 'ca'],
        ['own', 'between'],
      ] as const) {
        openssl('ecparam', '-name', 'prime256v1', '-genkey', '-noout', '-out', `${name}.key`);
        openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', `${name}.csr`);
        const by = ['-CA', `${signer}.crt`, '-CAkey', `${signer}.key`, '-set_serial', '7', '-days', '30'];
        const extensions = name === 'between' ? ['-extfile', 'ca.ext'] : [];
        openssl('x509', '-req', '-in', `${name}.csr`, ...by, ...extensions, '-out', `${name}.crt`);
      }
      const chain = [await fixture.files.read(`${pki}/own.crt`), await fixture.files.read(`${pki}/between.crt`)];
      await fixture.files.write(`${pki}/apiserver.key`, await fixture.files.read(`${pki}/own.key`));
      await fixture.files.write(`${pki}/apiserver.crt`, chain.join(''));
      const row = leafCertificates[0] as CertificateSpec;
      await ensureLeaf(row, node, context);
      expect(fixture.lines.join('\n')).toContain('apiserver.crt is not valid for m-k8s');
      const later = { ...context, nowMs: context.nowMs + 31 * dayMs };
      await expect(ensureLeaf(row, node, later)).rejects.toThrow('it is valid from');
      await fixture.files.write(`${pki}/apiserver.crt`, chain[0] as string);
      await expect(ensureLeaf(row, node, context)).rejects.toThrow(
        'it is not signed by the CA in the certificate directory',
      );
    },
  );
});

test('kubeconfigs point to the control plane endpoint or this node, and one for another cluster is rejected', async () => {
  const context = await begin();
  for (const row of kubeconfigRows) await ensureKubeconfig(row, node, context);
  const admin = parse(await fixture.files.read('/etc/kubernetes/admin.conf')) as {
    readonly clusters: readonly [{ readonly cluster: { readonly server: string } }];
    readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
  };
  expect(admin.clusters[0].cluster.server).toBe('https://api.example:6443');
  const certificate = Buffer.from(admin.users[0].user['client-certificate-data'] ?? '', 'base64');
  expect(certificateUser(new X509Certificate(certificate))).toEqual({
    name: 'kubernetes-admin',
    groups: ['kubeadm:cluster-admins'],
  });
  expect(await fixture.files.read('/etc/kubernetes/scheduler.conf')).toContain('server: https://192.168.1.10:6443');
  const [first] = kubeconfigRows as readonly [KubeconfigRow];
  await ensureKubeconfig(first, configured(), context);
  expect(fixture.lines.join('\n')).toContain('unexpected API Server URL: expected: https://192.168.1.10:6443');
  await fixture.files.write(`${pki}/ca.crt`, await fixture.files.read(`${pki}/etcd/ca.crt`));
  await expect(ensureKubeconfig(first, node, context)).rejects.toThrow(
    'a kubeconfig file "/etc/kubernetes/admin.conf" exists already but has got the wrong CA cert',
  );
});

test('renewal keeps the subject and SANs, with a new key and validity period', async () => {
  const context = await begin();
  for (const row of kubeconfigRows) await ensureKubeconfig(row, node, context);
  const before = new Map<string, X509Certificate>();
  for (const name of ['apiserver', 'etcd/peer']) before.set(name, await read(name));
  const nowMs = startMs + 300 * dayMs;
  for (const row of renewableOf(node.cluster))
    expect(await renewCertificate(row, node.cluster, { files: fixture.files, nowMs })).toBe('renewed');
  for (const [name, old] of before) {
    const renewed = await read(name);
    expect([renewed.subject, renewed.subjectAltName]).toEqual([old.subject, old.subjectAltName]);
    expect(renewed.publicKey.equals(old.publicKey)).toBe(false);
    expect(Date.parse(renewed.validTo)).toBe(nowMs + 365 * dayMs);
    expect(
      keyPairErrors(await fixture.files.read(`${pki}/${name}.crt`), await fixture.files.read(`${pki}/${name}.key`)),
    ).toEqual([]);
  }
  await fixture.files.remove(`${pki}/ca.key`);
  await fixture.files.remove(`${pki}/front-proxy-client.crt`);
  const outcomes = new Map<string, string>();
  for (const row of renewableOf(node.cluster))
    outcomes.set(row.name, await renewCertificate(row, node.cluster, { files: fixture.files, nowMs }));
  expect(outcomes.get('apiserver')).toBe('external');
  expect(outcomes.get('etcd-peer')).toBe('renewed');
  expect(outcomes.get('front-proxy-client')).toBe('missing');
});

test('expiration is reported in two tables', async () => {
  await begin();
  await fixture.files.remove(`${pki}/apiserver.crt`);
  const text = expirationText(
    await certificateExpirations(node.cluster, fixture.files),
    await caExpirations(node.cluster, fixture.files),
    startMs + 364.5 * dayMs,
  );
  expect(text).toMatch(/^CERTIFICATE +EXPIRES +RESIDUAL TIME {3}CERTIFICATE AUTHORITY {3}EXTERNALLY MANAGED\n/);
  expect(text).toMatch(/^!MISSING! apiserver +$/m);
  expect(text).toMatch(/^etcd-server +Jun 01, 2027 00:00 UTC {3}12h +etcd-ca +no +$/m);
  expect(text).toMatch(/^ca +May 29, 2036 00:00 UTC {3}9y +no +$/m);
});

test('CSRs for an external CA match the certificates that init would generate', async () => {
  fixture = createFixture();
  await writeSigningRequests(node, '/etc/kubernetes', fixture.context);
  const request = await parseSigningRequest(await fixture.files.read(`${pki}/apiserver.csr`));
  expect(request).toMatchObject({
    commonName: 'kube-apiserver',
    ipAddresses: ['10.96.0.1', '192.168.1.10', '127.0.0.1'],
  });
  const admin = await parseSigningRequest(await fixture.files.read('/etc/kubernetes/admin.conf.csr'));
  expect(admin).toMatchObject({ commonName: 'kubernetes-admin', organizations: ['kubeadm:cluster-admins'] });
  expect(await fixture.files.read('/etc/kubernetes/admin.conf')).toContain('client-key-data');
  await expect(writeSigningRequests(node, '/etc/kubernetes', fixture.context)).rejects.toThrow('already exists');
});

test('uploaded certificates can be decrypted only with their key', () => {
  fixture = createFixture();
  const key = 'ab'.repeat(32);
  // The nonce precedes the ciphertext, because Go's cipher.AEAD appends to its destination.
  const data = encryptText('secret', key, Buffer.alloc(12, 7));
  expect(data.subarray(0, 12)).toEqual(Buffer.alloc(12, 7));
  expect(data).toHaveLength(12 + 6 + 16);
  expect(decrypt(data, key)).toBe('secret');
  expect(() => decrypt(data, 'cd'.repeat(32))).toThrow('error decoding secret data with provided key');
  expect(() => decrypt(Buffer.alloc(3), key)).toThrow('error decoding secret data with provided key');
});
