// What kubeadm does with the certificates that a user has put in place.
import { must } from '../../base/assert.ts';
import { stub } from '../../base/testing/stub.ts';
import { ClientError } from '../../client/client-error.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import type { KeyPair } from '../../base/pki/pem-pair.ts';
import { downloadCertificates } from '../cluster/certificate-copies.ts';
import { createFixture, type NodeFixture, nodeOf, startMs } from '../testing/fixture.ts';
import {
  caSpecs,
  type CertificateContext,
  ensureCa,
  ensureLeaf,
  leafCertificates,
  neededRows,
  readCa,
  writePair,
} from './certificates.ts';

const node = nodeOf();
const pki = node.cluster.certificatesDir;
const caSpec = must(caSpecs[0], "the cluster's CA");
const leafSpec = must(leafCertificates[0], "the API server's certificate");
const validity = { notBeforeMs: startMs, notAfterMs: startMs + 1000 };
let fixture: NodeFixture;
let ca: KeyPair;
let leaf: KeyPair;

const contextAt = (nowMs: number): CertificateContext => ({ ...fixture.context, nowMs });

beforeEach(async () => {
  fixture = createFixture();
  ca = await createCa('kubernetes', validity.notBeforeMs, validity.notAfterMs);
  leaf = await createCertificate(ca, { commonName: 'other', usages: ['server auth'], ...validity });
  await writePair(fixture.files, `${pki}/ca`, ca);
  await writePair(fixture.files, `${pki}/apiserver`, leaf);
});
afterEach(() => fixture.remove());

test.each([
  [1000, false],
  [2000, true],
])('a CA that lasts a second has expired after %i ms: %s', async (ageMs, hasExpired) => {
  await ensureCa(caSpec, node.cluster, contextAt(startMs + ageMs));
  expect(fixture.lines.join().includes('expired')).toBe(hasExpired);
});

test.each([
  ['do not match', () => ({ ...ca, keyPem: leaf.keyPem })],
  ['is not a CA', () => leaf],
])('rejects a CA: %s', async (message, pair) => {
  await writePair(fixture.files, `${pki}/ca`, pair());
  await expect(ensureCa(caSpec, node.cluster, contextAt(startMs))).rejects.toThrow(message);
});

test.each([
  ['ca.key', 'this is an external CA'],
  ['ca.crt', 'run "kubeadm init phase certs ca"'],
])('cannot sign without %s', async (name, message) => {
  await fixture.files.remove(`${pki}/${name}`);
  await expect(readCa('ca', node.cluster, fixture.files)).rejects.toThrow(message);
});

test("a certificate without the node's name is a warning for init, and an error for join", async () => {
  await ensureLeaf(leafSpec, node, contextAt(startMs));
  expect(fixture.lines[0]).toContain('is not valid for m-k8s');
  await expect(ensureLeaf(leafSpec, node, contextAt(startMs), { isJoining: true })).rejects.toThrow(
    'not valid for m-k8s',
  );
});

test.each([-1000, 2000])('rejects a certificate at the age of %i ms', async (ageMs) => {
  await expect(ensureLeaf(leafSpec, node, contextAt(startMs + ageMs))).rejects.toThrow('it is valid from');
});

test('an external etcd needs no certificates from kubeadm', () => {
  expect(neededRows(caSpecs, stub({ etcd: { external: {} } }))).toMatchObject([
    { name: 'ca' },
    { name: 'front-proxy-ca' },
  ]);
});

test.each([
  ['might have expired', () => Promise.reject(new ClientError('notFound', '', { status: 404, reason: 'NotFound' }))],
  ['does not include the required certificate or key - name: ca.crt', async () => ({})],
  ['the certificate key is wrong', async () => ({ data: { 'ca.crt': btoa('x'.repeat(40)) } })],
])('explains why uploaded certificates cannot be used: %s', async (message, read) => {
  await expect(downloadCertificates(stub({ read }), node.cluster, 'ab'.repeat(32), fixture.files)).rejects.toThrow(
    message,
  );
});
