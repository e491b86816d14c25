import 'reflect-metadata';
import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, webcrypto, X509Certificate } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { expect, test } from '@jest/globals';
import * as x509 from '@peculiar/x509';
import { certificateUser } from '../../../pkg/base/crypto/certificate-user.ts';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { KeyAlgorithm } from '../../../pkg/base/x509/algorithms.ts';
import { createCa, createCertificate, createSelfSigned, signRequest } from '../../../pkg/base/pki/certificates.ts';
import { createSigningRequest, parseSigningRequest } from '../../../pkg/base/pki/signing-requests.ts';
import type { KeyUsage } from '../../../pkg/base/pki/usages.ts';

x509.cryptoProvider.set(webcrypto as never);

const lifetime = { notBeforeMs: Date.UTC(2026, 0, 1), notAfterMs: Date.UTC(2055, 0, 1) };
const algorithms: readonly KeyAlgorithm[] = ['ECDSA-P256', 'ECDSA-P384', 'RSA-2048'];
const identity = {
  commonName: 'system:node:wörk_1',
  // A set is sorted by encoding, so the shorter name comes first.
  organizations: ['qa', 'system:nodes'],
  dnsNames: ['w1', '*.example.org'],
  ipAddresses: ['192.168.1.101', '2001:db8::1:0:5'],
};

test.each(algorithms)('a leaf verifies against its CA and identifies its user: %s', async (keyAlgorithm) => {
  const ca = await createCa('kubernetes', lifetime.notBeforeMs, lifetime.notAfterMs, keyAlgorithm);
  const leaf = await createCertificate(ca, { ...identity, keyAlgorithm, usages: ['client auth'], ...lifetime });
  const cert = new X509Certificate(leaf.certPem);
  const issuer = new X509Certificate(ca.certPem);
  expect([cert.verify(issuer.publicKey), cert.checkIssued(issuer), issuer.ca, cert.ca]).toEqual([
    true,
    true,
    true,
    false,
  ]);
  expect(certificateUser(cert).groups).toEqual(identity.organizations);
  expect([cert.checkHost('w1'), cert.checkIP('2001:db8::1:0:5')]).toEqual(['w1', '2001:db8::1:0:5']);
  expect([Date.parse(cert.validFrom), Date.parse(cert.validTo)]).toEqual(Object.values(lifetime));
});

testWith(installed('openssl'))('openssl accepts a serving certificate for its purpose, and no other', async () => {
  const { cert } = await createSelfSigned('kube-scheduler', Date.now());
  const [leaf = '', ca = ''] = cert.split(/(?<=-----END CERTIFICATE-----\n)/);
  const dir = temporaryDirectory('pki-');
  writeFileSync(path.join(dir, 'leaf'), leaf);
  writeFileSync(path.join(dir, 'ca'), ca);
  const check = (purpose: string): string => {
    const args = [
      'verify',
      '-x509_strict',
      '-purpose',
      purpose,
      '-verify_hostname',
      'localhost',
      '-CAfile',
      'ca',
      'leaf',
    ];
    const { stdout, stderr } = spawnSync('openssl', args, { cwd: dir, encoding: 'utf8' });
    return stdout + stderr;
  };
  expect(check('sslserver')).toBe('leaf: OK\n');
  expect(check('sslclient')).toMatch(/unsuitable certificate purpose|unsupported certificate purpose/);
});

test.each(algorithms)('parses a CSR as another library does, and signs it: %s', async (keyAlgorithm) => {
  const { csrPem } = await createSigningRequest({ ...identity, keyAlgorithm });
  const theirs = new x509.Pkcs10CertificateRequest(csrPem);
  expect(await theirs.verify()).toBe(true);
  expect(theirs.subjectName.getField('CN')).toEqual([identity.commonName]);
  expect(parseSigningRequest(csrPem)).toEqual({ ...identity, emailAddresses: [], uris: [] });
  const ca = await createCa('kubernetes', lifetime.notBeforeMs, lifetime.notAfterMs);
  const cert = new X509Certificate(signRequest(ca, csrPem, { usages: ['server auth'], ...lifetime }));
  expect(cert.verify(new X509Certificate(ca.certPem).publicKey)).toBe(true);
  expect([cert.checkHost('w1'), cert.checkIP('192.168.1.101')]).toEqual(['w1', '192.168.1.101']);
});

test('a certificate has exactly the usages that are granted', async () => {
  const ca = await createCa('kubernetes', lifetime.notBeforeMs, lifetime.notAfterMs);
  const { csrPem } = await createSigningRequest(identity);
  const signed = (usages: readonly KeyUsage[]): x509.X509Certificate =>
    new x509.X509Certificate(signRequest(ca, csrPem, { usages, ...lifetime }));
  const cert = signed(['client auth', 's/mime', 'digital signature', 'signing', 'decipher only']);
  const { digitalSignature, decipherOnly } = x509.KeyUsageFlags;
  expect(cert.getExtension(x509.KeyUsagesExtension)?.usages).toBe(digitalSignature | decipherOnly);
  expect(cert.getExtension(x509.ExtendedKeyUsageExtension)?.usages).toEqual(['1.3.6.1.5.5.7.3.2', '1.3.6.1.5.5.7.3.4']);
  expect(signed(['any']).getExtension(x509.KeyUsagesExtension)).toBeNull();
  expect(signed(['cert sign']).getExtension(x509.ExtendedKeyUsageExtension)).toBeNull();
});

test('parses a CSR from another library, with several SAN types and a multi-valued RDN', async () => {
  const algorithm = { name: 'ECDSA', namedCurve: 'P-256', hash: 'SHA-256' };
  const csr = await x509.Pkcs10CertificateRequestGenerator.create({
    name: [{ O: ['system:nodes', 'qa'] }, { CN: ['system:node:w1'] }],
    keys: (await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify'])) as never,
    signingAlgorithm: algorithm,
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.SubjectAlternativeNameExtension([
        { type: 'email', value: 'a@example.org' },
        { type: 'dns', value: 'w1' },
        { type: 'url', value: 'spiffe://a/b' },
        { type: 'ip', value: '10.0.0.1' },
      ]),
    ],
  });
  expect(parseSigningRequest(csr.toString('pem'))).toEqual({
    commonName: 'system:node:w1',
    organizations: ['system:nodes', 'qa'],
    dnsNames: ['w1'],
    ipAddresses: ['10.0.0.1'],
    emailAddresses: ['a@example.org'],
    uris: ['spiffe://a/b'],
  });
});

testWith(installed('openssl'))('an external CA signs with its own name and key identifier', async () => {
  const keys = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const dir = temporaryDirectory('pki-');
  const keyPem = keys.privateKey.export({ format: 'pem', type: 'sec1' }).toString();
  writeFileSync(path.join(dir, 'key'), keyPem);
  const args = [
    'req',
    '-x509',
    '-new',
    '-key',
    'key',
    '-subj',
    '/C=DE/O=A & B/CN=Example CA',
    '-addext',
    'keyUsage=keyCertSign',
  ];
  const { stdout: certPem } = spawnSync('openssl', args, { cwd: dir, encoding: 'utf8' });
  const nowMs = Date.now();
  const span = { notBeforeMs: nowMs - 60_000, notAfterMs: nowMs + 60_000 };
  const leaf = await createCertificate({ certPem, keyPem }, { commonName: 'a', usages: ['client auth'], ...span });
  writeFileSync(path.join(dir, 'ca'), certPem);
  writeFileSync(path.join(dir, 'leaf'), leaf.certPem);
  const { stdout, stderr } = spawnSync('openssl', ['verify', '-x509_strict', '-CAfile', 'ca', 'leaf'], {
    cwd: dir,
    encoding: 'utf8',
  });
  expect(stdout + stderr).toBe('leaf: OK\n');
});

test('rejects a malformed or tampered CSR', async () => {
  const { csrPem } = await createSigningRequest(identity);
  const [begin = '', ...lines] = csrPem.split('\n');
  const der = Buffer.from(lines.slice(0, -2).join(''), 'base64');
  const asPem = (bytes: Buffer): string => `${begin}\n${bytes.toString('base64')}\n-----END CERTIFICATE REQUEST-----\n`;
  expect(parseSigningRequest(asPem(der)).organizations).toEqual(identity.organizations);
  expect(() => parseSigningRequest('not a request')).toThrow('PEM block type must be CERTIFICATE REQUEST');
  expect(() => parseSigningRequest(csrPem.replaceAll(' REQUEST', ''))).toThrow('PEM block type');
  const changed = Buffer.from(der);
  changed.write('system:masts', der.indexOf('system:nodes'), 'latin1');
  expect(() => parseSigningRequest(asPem(changed))).toThrow('x509: ECDSA verification failure');
  expect(() => parseSigningRequest(asPem(Buffer.concat([der, Buffer.of(0)])))).toThrow('malformed');
  // Parsing must throw an Error, whichever byte is corrupt or missing.
  for (let at = 0; at < der.length; at++) {
    const broken = Buffer.from(der);
    broken[at] = (broken[at] ?? 0) ^ 0xff;
    expect(() => parseSigningRequest(asPem(broken))).toThrow();
    expect(() => parseSigningRequest(asPem(der.subarray(0, at)))).toThrow();
  }
});
