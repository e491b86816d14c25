import { X509Certificate } from 'node:crypto';
import { createCa, createCertificate, type KeyPair } from '../../../base/pki/certificates.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { addCertificateNames } from './certificate-names.ts';

const pki = '/etc/kubernetes/pki';
const lifetime = { notBeforeMs: 0, notAfterMs: Date.UTC(2040, 0) };
const newCa = (): Promise<KeyPair> => createCa('kubernetes', lifetime.notBeforeMs, lifetime.notAfterMs);

async function nodeWith(ca: KeyPair, issuer: KeyPair): Promise<FakeNode> {
  const names = { dnsNames: ['kubernetes'], ipAddresses: ['127.0.0.1'] };
  const pair = await createCertificate(issuer, { commonName: 'api', usages: ['server auth'], ...names, ...lifetime });
  const node = new FakeNode('m-k8s', (command) => (command.startsWith('crictl ps') ? { stdout: 'a\n' } : undefined));
  node.files.set(`${pki}/ca.crt`, ca.certPem).set(`${pki}/ca.key`, ca.keyPem);
  node.files.set(`${pki}/apiserver.crt`, pair.certPem).set(`${pki}/apiserver.key`, pair.keyPem);
  return node;
}

test('a certificate gets the missing names and keeps the rest, and the API server restarts', async () => {
  const ca = await newCa();
  const node = await nodeWith(ca, ca);
  await addCertificateNames(node, ['kubernetes']);
  expect(node.commands).toEqual([]);

  await addCertificateNames(node, ['kubernetes', '*.example.org']);
  const before = new X509Certificate(await node.readFile(`${pki}/apiserver.crt`));
  const after = new X509Certificate(await node.readFile(`${pki}/apiserver.crt.new`));
  expect(after.subjectAltName).toBe('DNS:kubernetes, DNS:*.example.org, IP Address:127.0.0.1');
  expect(after.validTo).toBe(before.validTo);
  expect(after.publicKey.equals(before.publicKey)).toBe(true);
  expect(after.verify(new X509Certificate(ca.certPem).publicKey)).toBe(true);
  expect(node.commands).toContain(`mv ${pki}/apiserver.crt.new ${pki}/apiserver.crt`);
  expect(node.commands.at(-1)).toBe('crictl stop a');
});

test("a certificate from the user's own CA stays", async () => {
  const node = await nodeWith(await newCa(), await newCa());
  await addCertificateNames(node, ['*.example.org']);
  expect(node.commands).toEqual([]);
});
