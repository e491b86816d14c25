import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { afterEach, describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { keyPairErrors } from '../../base/key-pair.ts';
import { parseSigningRequest } from '../../pki/signing-requests.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { makeRig, nodeOf, settingsOf, startMs, type Rig } from '../testing/fixture.ts';
import { decrypt, encrypt } from '../cluster/certificate-copies.ts';
import {
  authorities,
  ensureAuthority,
  ensureCertificates,
  ensureLeaf,
  leafCertificates,
  type AuthorityRow,
  type CertificateContext,
  type LeafRow,
} from './certificates.ts';
import { authorityExpirations, certificateExpirations, expirationText } from './expiration.ts';
import { ensureKubeconfig, kubeconfigRows, type KubeconfigRow } from './kubeconfigs.ts';
import { renewableOf, renewCertificate } from './renew.ts';
import { writeSigningRequests } from './signing-requests.ts';
import { certificateUser } from '../../base/certificate-user.ts';

// A dozen keys are made for each test.
const pki = '/etc/kubernetes/pki';
const dayMs = 86_400_000;
let rig: Rig;
afterEach(() => rig.remove());

const configured = (fields = ''): ControlPlaneNode =>
  nodeOf(settingsOf(`apiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\n${fields}`));
const node = configured('apiServer: {certSANs: [127.0.0.1, localhost]}\ncontrolPlaneEndpoint: api.example\n');

async function begin(): Promise<CertificateContext> {
  rig = makeRig();
  const context = { files: rig.files, nowMs: startMs, say: rig.context.say };
  await ensureCertificates(node, context);
  return context;
}
const read = async (name: string): Promise<X509Certificate> =>
  new X509Certificate(await rig.files.read(`${pki}/${name}.crt`));

describe('certificates', () => {
  test("bear upstream's names, verify against their authorities, and are kept when there already", async () => {
    const context = await begin();
    const [apiserver, ca, etcdCa] = [await read('apiserver'), await read('ca'), await read('etcd/ca')];
    for (const name of ['m-k8s', 'kubernetes', 'kubernetes.default.svc.cluster.local', 'localhost', 'api.example'])
      expect(apiserver.checkHost(name)).toBe(name);
    for (const ip of ['10.96.0.1', '192.168.1.10', '127.0.0.1']) expect(apiserver.checkIP(ip)).toBe(ip);
    expect(apiserver.verify(ca.publicKey)).toBe(true);
    for (const name of ['apiserver-etcd-client', 'etcd/server', 'etcd/peer', 'etcd/healthcheck-client'])
      expect((await read(name)).verify(etcdCa.publicKey)).toBe(true);
    expect(rig.files.mode(`${pki}/ca.key`)).toBe(0o600);
    await ensureCertificates(node, context);
    expect((await read('apiserver')).serialNumber).toBe(apiserver.serialNumber);
  });

  test.each([
    ['RSA-2048', 'rsa'],
    ['ECDSA-P384', 'ec'],
  ])('are of the algorithm that is asked for: %s', async (algorithm, type) => {
    rig = makeRig();
    const strong = configured(`encryptionAlgorithm: ${algorithm}\ncertificateValidityPeriod: 24h\n`);
    const context = { files: rig.files, nowMs: startMs, say: rig.context.say };
    const [ca, apiserverRow] = [authorities[0] as AuthorityRow, leafCertificates[0] as LeafRow];
    await ensureAuthority(ca, strong.cluster, context);
    await ensureLeaf(apiserverRow, strong, context);
    const apiserver = await read('apiserver');
    expect(apiserver.publicKey.asymmetricKeyType).toBe(type);
    expect(apiserver.verify((await read('ca')).publicKey)).toBe(true);
    expect(Date.parse(apiserver.validTo)).toBe(startMs + dayMs);
  });

  test('that do not fit are refused with the way out; a half-written pair is made anew', async () => {
    const context = await begin();
    await rig.files.remove(`${pki}/apiserver.crt`);
    await ensureCertificates(node, context);
    expect(
      keyPairErrors(await rig.files.read(`${pki}/apiserver.crt`), await rig.files.read(`${pki}/apiserver.key`)),
    ).toEqual([]);
    const moved = { ...node, endpoint: { ...node.endpoint, advertiseAddress: '192.168.1.11' } };
    await expect(ensureCertificates(moved, context)).rejects.toThrow(
      `the certificate ${pki}/apiserver.crt cannot be used: it is not valid for 192.168.1.11; remove`,
    );
    await rig.files.write(`${pki}/ca.key`, await rig.files.read(`${pki}/etcd/ca.key`));
    await expect(ensureCertificates(node, context)).rejects.toThrow('do not fit');
  });

  test('an authority that is kept elsewhere signs there', async () => {
    const context = await begin();
    await rig.files.remove(`${pki}/ca.key`);
    await ensureCertificates(node, context);
    await rig.files.remove(`${pki}/apiserver.crt`);
    await expect(ensureCertificates(node, context)).rejects.toThrow('kubeadm certs generate-csr');
  });

  test('and kubeconfigs of such an authority are those that it has signed', async () => {
    const context = await begin();
    const [first, second] = kubeconfigRows as readonly [KubeconfigRow, KubeconfigRow];
    await ensureKubeconfig(first, node, context);
    await rig.files.remove(`${pki}/ca.key`);
    await ensureKubeconfig(first, node, context);
    await expect(ensureKubeconfig(second, node, context)).rejects.toThrow('kubeadm certs generate-csr');
  });

  test("of somebody are used with the authority between theirs and the cluster's, until they end", async () => {
    // What openssl signs begins now.
    const context = { ...(await begin()), nowMs: Date.now() + dayMs };
    const directory = rig.files.resolve(pki);
    const openssl = (...words: readonly string[]): void =>
      void execFileSync('openssl', words, { cwd: directory, stdio: 'ignore' });
    await rig.files.write(`${pki}/ca.ext`, 'basicConstraints=critical,CA:TRUE');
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
    const chain = [await rig.files.read(`${pki}/own.crt`), await rig.files.read(`${pki}/between.crt`)];
    await rig.files.write(`${pki}/apiserver.key`, await rig.files.read(`${pki}/own.key`));
    await rig.files.write(`${pki}/apiserver.crt`, chain.join(''));
    const row = leafCertificates[0] as LeafRow;
    await ensureLeaf(row, node, context);
    expect(rig.lines.join('\n')).toContain('apiserver.crt is not valid for m-k8s');
    const later = { ...context, nowMs: context.nowMs + 31 * dayMs };
    await expect(ensureLeaf(row, node, later)).rejects.toThrow('it is valid from');
    await rig.files.write(`${pki}/apiserver.crt`, chain[0] as string);
    await expect(ensureLeaf(row, node, context)).rejects.toThrow('it is not signed by the authority beside it');
  });
});

test('kubeconfigs lead to the common endpoint or to this machine; one of another cluster is refused', async () => {
  const context = await begin();
  for (const row of kubeconfigRows) await ensureKubeconfig(row, node, context);
  const admin = parse(await rig.files.read('/etc/kubernetes/admin.conf')) as {
    readonly clusters: readonly [{ readonly cluster: { readonly server: string } }];
    readonly users: readonly [{ readonly user: Readonly<Record<string, string>> }];
  };
  expect(admin.clusters[0].cluster.server).toBe('https://api.example:6443');
  const certificate = Buffer.from(admin.users[0].user['client-certificate-data'] ?? '', 'base64');
  expect(certificateUser(new X509Certificate(certificate))).toEqual({
    name: 'kubernetes-admin',
    groups: ['kubeadm:cluster-admins'],
  });
  expect(await rig.files.read('/etc/kubernetes/scheduler.conf')).toContain('server: https://192.168.1.10:6443');
  const [first] = kubeconfigRows as readonly [KubeconfigRow];
  await ensureKubeconfig(first, configured(), context);
  expect(rig.lines.join('\n')).toContain('unexpected API Server URL: expected: https://192.168.1.10:6443');
  await rig.files.write(`${pki}/ca.crt`, await rig.files.read(`${pki}/etcd/ca.crt`));
  await expect(ensureKubeconfig(first, node, context)).rejects.toThrow(
    'a kubeconfig file "/etc/kubernetes/admin.conf" exists already but has got the wrong CA cert',
  );
});

test('renewal keeps subject and names, and gives a new key and a new life', async () => {
  const context = await begin();
  for (const row of kubeconfigRows) await ensureKubeconfig(row, node, context);
  const before = new Map<string, X509Certificate>();
  for (const name of ['apiserver', 'etcd/peer']) before.set(name, await read(name));
  const nowMs = startMs + 300 * dayMs;
  for (const row of renewableOf(node.cluster))
    expect(await renewCertificate(row, node.cluster, { files: rig.files, nowMs })).toBe('renewed');
  for (const [name, old] of before) {
    const renewed = await read(name);
    expect([renewed.subject, renewed.subjectAltName]).toEqual([old.subject, old.subjectAltName]);
    expect(renewed.publicKey.equals(old.publicKey)).toBe(false);
    expect(Date.parse(renewed.validTo)).toBe(nowMs + 365 * dayMs);
    expect(
      keyPairErrors(await rig.files.read(`${pki}/${name}.crt`), await rig.files.read(`${pki}/${name}.key`)),
    ).toEqual([]);
  }
  await rig.files.remove(`${pki}/ca.key`);
  await rig.files.remove(`${pki}/front-proxy-client.crt`);
  const outcomes = new Map<string, string>();
  for (const row of renewableOf(node.cluster))
    outcomes.set(row.name, await renewCertificate(row, node.cluster, { files: rig.files, nowMs }));
  expect(outcomes.get('apiserver')).toBe('external');
  expect(outcomes.get('etcd-peer')).toBe('renewed');
  expect(outcomes.get('front-proxy-client')).toBe('missing');
});

test('what ends when is told in two tables', async () => {
  await begin();
  await rig.files.remove(`${pki}/apiserver.crt`);
  const text = expirationText(
    await certificateExpirations(node.cluster, rig.files),
    await authorityExpirations(node.cluster, rig.files),
    startMs + 364.5 * dayMs,
  );
  expect(text).toMatch(/^CERTIFICATE +EXPIRES +RESIDUAL TIME {3}CERTIFICATE AUTHORITY {3}EXTERNALLY MANAGED\n/);
  expect(text).toMatch(/^!MISSING! apiserver +$/m);
  expect(text).toMatch(/^etcd-server +Jun 01, 2027 00:00 UTC {3}12h +etcd-ca +no +$/m);
  expect(text).toMatch(/^ca +May 29, 2036 00:00 UTC {3}9y +no +$/m);
});

test('requests for a foreign authority ask for what init would make', async () => {
  rig = makeRig();
  await writeSigningRequests(node, '/etc/kubernetes', rig.context);
  const request = await parseSigningRequest(await rig.files.read(`${pki}/apiserver.csr`));
  expect(request).toMatchObject({
    commonName: 'kube-apiserver',
    ipAddresses: ['10.96.0.1', '192.168.1.10', '127.0.0.1'],
  });
  const admin = await parseSigningRequest(await rig.files.read('/etc/kubernetes/admin.conf.csr'));
  expect(admin).toMatchObject({ commonName: 'kubernetes-admin', organizations: ['kubeadm:cluster-admins'] });
  expect(await rig.files.read('/etc/kubernetes/admin.conf')).toContain('client-key-data');
  await expect(writeSigningRequests(node, '/etc/kubernetes', rig.context)).rejects.toThrow('already exists');
});

test('copies of certificates are read with their key alone', () => {
  rig = makeRig();
  const key = 'ab'.repeat(32);
  // The nonce stands before the text, as Go's cipher.AEAD appends to what it is given.
  const data = encrypt('secret', key, Buffer.alloc(12, 7));
  expect(data.subarray(0, 12)).toEqual(Buffer.alloc(12, 7));
  expect(data).toHaveLength(12 + 6 + 16);
  expect(decrypt(data, key)).toBe('secret');
  expect(() => decrypt(data, 'cd'.repeat(32))).toThrow('error decoding secret data with provided key');
  expect(() => decrypt(Buffer.alloc(3), key)).toThrow('error decoding secret data with provided key');
});
