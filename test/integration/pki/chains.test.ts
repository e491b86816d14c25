import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { installed, testWith } from '../../../pkg/base/testing/host-features.ts';
import { validChains } from '../../../pkg/base/pki/chains.ts';

const test = testWith(installed('openssl'));

const directory = process.env['CHAINS_DIRECTORY'] ?? mkdtempSync(path.join(tmpdir(), 'chains-'));
afterAll(() => {
  if (process.env['CHAINS_DIRECTORY'] === undefined) rmSync(directory, { recursive: true });
});

const openssl = (...words: readonly string[]) =>
  execFileSync('openssl', words, { cwd: directory, stdio: ['ignore', 'pipe', 'ignore'] });

/** Creates a certificate, which is self-signed if `issuer` is absent. */
function make(name: string, extensions: string, issuer?: string, digest = 'sha256'): X509Certificate {
  writeFileSync(path.join(directory, `${name}.ext`), `[all]\n${extensions.replaceAll('; ', '\n')}\n`);
  openssl('ecparam', '-name', 'prime256v1', '-genkey', '-noout', '-out', `${name}.key`);
  openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', `${name}.csr`);
  const by = issuer === undefined ? ['-signkey', `${name}.key`] : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`];
  const rest = ['-set_serial', '7', '-days', '30', `-${digest}`, '-extfile', `${name}.ext`, '-extensions', 'all'];
  openssl('x509', '-req', '-in', `${name}.csr`, ...by, ...rest, '-out', `${name}.pem`);
  return new X509Certificate(readFileSync(path.join(directory, `${name}.pem`)));
}

const ca = 'basicConstraints=critical,CA:TRUE';
const client = 'extendedKeyUsage=clientAuth';

/**
 * The extensions of root, optional intermediate and leaf, and whether Go's crypto/x509 accepts the leaf for a client.
 */
const cases: Readonly<Record<string, readonly [root: string, middle: string | undefined, leaf: string, boolean]>> = {
  plain: [ca, undefined, client, true],
  'signs-nothing': [`${ca}; keyUsage=digitalSignature`, undefined, client, false],
  'signs-by-usage': [`${ca}; keyUsage=digitalSignature,keyCertSign`, undefined, client, true],
  'no-usages': [ca, undefined, 'keyUsage=digitalSignature', true],
  'any-usage': [ca, undefined, 'extendedKeyUsage=anyExtendedKeyUsage', true],
  'server-only': [ca, undefined, 'extendedKeyUsage=serverAuth', false],
  middle: [ca, ca, client, true],
  'middle-is-no-authority': [ca, 'basicConstraints=CA:FALSE', client, false],
  'root-is-no-authority': ['basicConstraints=CA:FALSE', undefined, client, false],
  'too-long': [`${ca},pathlen:0`, ca, client, false],
  'long-enough': [`${ca},pathlen:1`, `${ca},pathlen:0`, client, true],
  'authority-for-servers': [`${ca}; extendedKeyUsage=serverAuth`, undefined, client, false],
  'middle-for-servers': [ca, `${ca}; extendedKeyUsage=serverAuth`, client, false],
  'unknown-critical': [ca, undefined, `${client}; 1.2.3.4=critical,ASN1:UTF8String:x`, false],
  'unknown-extension': [ca, undefined, `${client}; 1.2.3.4=ASN1:UTF8String:x`, true],
  permitted: [`${ca}; nameConstraints=permitted;DNS:example.com`, undefined, 'subjectAltName=DNS:a.example.com', true],
  'not-permitted': [
    `${ca}; nameConstraints=permitted;DNS:example.com`,
    undefined,
    'subjectAltName=DNS:aexample.com',
    false,
  ],
  'other-kind-of-name': [
    `${ca}; nameConstraints=permitted;DNS:example.com`,
    undefined,
    'subjectAltName=IP:10.0.0.1',
    true,
  ],
  'below-only': [
    `${ca}; nameConstraints=permitted;DNS:.example.com`,
    undefined,
    'subjectAltName=DNS:example.com',
    false,
  ],
  excluded: [
    `${ca}; nameConstraints=excluded;DNS:a.example.com`,
    undefined,
    'subjectAltName=DNS:b.a.example.com',
    false,
  ],
  'excluded-star': [
    `${ca}; nameConstraints=excluded;DNS:a.example.com`,
    undefined,
    'subjectAltName=DNS:*.example.com',
    false,
  ],
  'excluded-elsewhere': [
    ca,
    `${ca}; nameConstraints=excluded;email:example.com`,
    'subjectAltName=email:a@other.org',
    true,
  ],
  'excluded-mail': [
    ca,
    `${ca}; nameConstraints=excluded;email:example.com`,
    'subjectAltName=email:a@example.com',
    false,
  ],
  'permitted-uri': [
    `${ca}; nameConstraints=permitted;URI:example.com`,
    undefined,
    'subjectAltName=URI:spiffe://example.com/a',
    true,
  ],
  'uri-of-address': [
    `${ca}; nameConstraints=permitted;URI:example.com`,
    undefined,
    'subjectAltName=URI:https://10.0.0.1/a',
    false,
  ],
  'in-range': [`${ca}; nameConstraints=permitted;IP:10.0.0.0/255.0.0.0`, undefined, 'subjectAltName=IP:10.1.2.3', true],
  'out-of-range': [
    `${ca}; nameConstraints=permitted;IP:10.0.0.0/255.0.0.0`,
    undefined,
    'subjectAltName=IP:11.1.2.3',
    false,
  ],
  'directory-names': [`${ca}; nameConstraints=critical,permitted;dirName:d; [d]; CN=x`, undefined, client, false],
};

test.each(Object.entries(cases))('%s', (name, [root, middle, leaf, accepted]) => {
  const authority = make(`${name}-root`, root);
  const issuer = middle === undefined ? undefined : make(`${name}-middle`, middle, `${name}-root`);
  const last = make(`${name}-leaf`, leaf, `${name}-${middle === undefined ? 'root' : 'middle'}`);
  // The same shape as the peer certificate of a TLS connection.
  const sent = Object.defineProperty(last, 'issuerCertificate', { value: issuer });
  const chains = validChains(sent, [authority], { usage: '1.3.6.1.5.5.7.3.2', chainMax: 5 });
  expect(chains.length > 0).toBe(accepted);
});

test('a CA that was renewed with another key identifier is still the issuer', () => {
  make('renewed', `${ca}; subjectKeyIdentifier=0102030405060708`);
  const last = make('issued-before', `${client}; authorityKeyIdentifier=keyid`, 'renewed');
  writeFileSync(path.join(directory, 'renewed.ext'), `[all]\n${ca}\nsubjectKeyIdentifier=0807060504030201\n`);
  const how = ['-signkey', 'renewed.key', '-set_serial', '8', '-extfile', 'renewed.ext', '-extensions', 'all'];
  openssl('x509', '-req', '-in', 'renewed.csr', ...how, '-out', 'renewed.pem');
  const authority = new X509Certificate(readFileSync(path.join(directory, 'renewed.pem')));
  expect(last.checkIssued(authority)).toBe(false);
  expect(validChains(last, [authority], { usage: '1.3.6.1.5.5.7.3.2', chainMax: 5 })).toHaveLength(1);
});

test('a SHA-1 signature is rejected, except on the trusted CA itself', () => {
  const authority = make('sha1-root', ca, undefined, 'sha1');
  const usage = { usage: '1.3.6.1.5.5.7.3.2', chainMax: 5 };
  expect(validChains(make('sha1-leaf', client, 'sha1-root', 'sha1'), [authority], usage)).toEqual([]);
  expect(validChains(make('sha256-leaf', client, 'sha1-root'), [authority], usage)).toHaveLength(1);
});
