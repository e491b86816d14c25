import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { createCa, createCertificate } from '../../../pkg/base/pki/certificates.ts';
import { CertificateVerifier } from '../../../pkg/apiserver/authentication/certificate-verifier.ts';

const dayMs = 86_400_000;
const nowMs = Date.parse('2026-03-01T12:00:00Z');

test('a certificate expires with its CA, and stays valid if the CA is renewed', async () => {
  const old = await createCa('ca', nowMs - 20 * dayMs, nowMs + dayMs);
  const { certPem } = await createCertificate(old, {
    commonName: 'jane',
    usages: ['client auth'],
    notBeforeMs: nowMs - 10 * dayMs,
    notAfterMs: nowMs + 10 * dayMs,
  });
  const jane = new X509Certificate(certPem);
  const verifier = new CertificateVerifier([new X509Certificate(old.certPem)]);
  expect(verifier.signed(jane)).toBe(true);
  expect([-11, 0, 2].map((days) => verifier.isCurrent(jane, nowMs + days * dayMs))).toEqual([false, true, false]);
});

test("a connection's certificate is verified once, until the CAs are replaced", async () => {
  const dates = { notBeforeMs: nowMs - dayMs, notAfterMs: nowMs + dayMs };
  const ca = await createCa('ca', dates.notBeforeMs, dates.notAfterMs);
  const { certPem } = await createCertificate(ca, { commonName: 'node', usages: ['client auth'], ...dates });
  const certificate = new X509Certificate(certPem);
  // Each verification checks the strength of the key.
  const { publicKey } = certificate;
  const verify = jest.fn(() => publicKey);
  Object.defineProperty(certificate, 'publicKey', { get: verify });
  const verifier = new CertificateVerifier([new X509Certificate(ca.certPem)]);
  expect(verifier.signed(certificate)).toBe(true);
  // As many other nodes as Kubernetes supports.
  for (let node = 0; node < 5000; node++) verifier.signed({ fingerprint256: String(node) } as X509Certificate);
  expect(verifier.signed(certificate)).toBe(true);
  expect(verify).toHaveBeenCalledTimes(1);
  verifier.replace([]);
  expect(verifier.signed(certificate)).toBe(false);
});

testWith(installed('openssl'))('a client is accepted once it sends the issuer that it had left out', () => {
  const cwd = temporaryDirectory('issuers-');
  const make = (name: string, extension: string, issuer: string): X509Certificate => {
    const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', `${name}.key`];
    const run = (...words: readonly string[]): Buffer => execFileSync('openssl', words, { cwd, stdio: 'pipe' });
    run('req', '-new', ...key, '-subj', `/CN=${name}`, '-out', `${name}.csr`);
    writeFileSync(path.join(cwd, 'extensions'), extension);
    const by = issuer === name ? ['-signkey', `${name}.key`] : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`];
    const rest = ['-set_serial', '7', '-extfile', 'extensions', '-out', `${name}.pem`];
    run('x509', '-req', '-in', `${name}.csr`, ...by, ...rest);
    return new X509Certificate(readFileSync(path.join(cwd, `${name}.pem`)));
  };
  const root = make('root', 'basicConstraints=critical,CA:TRUE', 'root');
  const middle = make('middle', 'basicConstraints=critical,CA:TRUE', 'root');
  const jane = make('jane', 'extendedKeyUsage=clientAuth', 'middle');
  const verifier = new CertificateVerifier([root]);
  expect(verifier.signed(jane)).toBe(false);
  const withIssuer = Object.defineProperty(new X509Certificate(jane.raw), 'issuerCertificate', { value: middle });
  expect(verifier.signed(withIssuer)).toBe(true);
});
