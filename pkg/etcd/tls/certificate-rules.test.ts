import { X509Certificate } from 'node:crypto';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { addressMismatch, type NameResolver } from './certificate-rules.ts';

const notFound = () => Promise.reject(new Error('not found'));
const resolver: NameResolver = {
  addresses: (name) => (name === 'alias.example' ? Promise.resolve(['192.0.2.1']) : notFound()),
  name: (address) => (address === '192.0.2.1' ? Promise.resolve('e1.etcd.example') : notFound()),
};

test.each([
  ['192.0.2.1', [], [], true],
  ['192.0.2.1', ['192.0.2.1'], [], true],
  ['::ffff:192.0.2.1', [], ['alias.example'], true],
  ['fe80::1%eth0', ['fe80::1'], [], true],
  ['192.0.2.1', ['192.0.2.2'], ['gone.example', 'alias.example'], true],
  ['192.0.2.1', [], ['e1.etcd.example'], true],
  ['192.0.2.1', [], ['*.etcd.example'], true],
  ['192.0.2.1', ['192.0.2.2'], [], false],
  ['192.0.2.1', [], ['*.other.example', 'gone.example'], false],
  ['192.0.2.2', [], ['*.etcd.example', 'alias.example'], false],
])('a peer at %s may use a certificate for %j and %j: %s', async (address, ipAddresses, dnsNames, isAllowed) => {
  const request = { commonName: 'e1', ipAddresses, dnsNames, notBeforeMs: 0, notAfterMs: 1000 };
  const { certPem } = await createCertificate(await createCa('ca', 0, 1000), { ...request, usages: ['client auth'] });
  const mismatch = await addressMismatch(new X509Certificate(certPem), address, resolver);
  expect(mismatch).toEqual(isAllowed ? undefined : expect.stringContaining(`connects from ${address}`));
});
