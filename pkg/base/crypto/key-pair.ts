/** Checks a certificate and its key with the error messages of Go's crypto/tls. */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { attempt } from '../errors.ts';
import { decodePem, type PemBlock } from '../x509/pem.ts';
import { detailsOf, parseDerCertificate } from './parse-certificates.ts';
import { isSupportedKey, parseDerPrivateKey } from './parse-keys.ts';

const isKey = ({ type }: PemBlock): boolean => /(?:^| )PRIVATE KEY$/.test(type);

/** Returns the errors that Go's tls.X509KeyPair reports; none when the key belongs to the certificate. */
export function keyPairErrors(certificate: string, key: string): readonly string[] {
  const certificates = decodePem(certificate);
  const keys = decodePem(key);
  const first = certificates.find(({ type }) => type === 'CERTIFICATE');
  const own = keys.find(isKey);
  if (first === undefined) return [`tls: ${noCertificate(certificates)}`];
  if (own === undefined) return [`tls: ${noKey(keys)}`];
  const parsed = attempt(() => parseDerCertificate(first.bytes));
  if (parsed === undefined) return ['x509: malformed certificate'];
  const secret = attempt(() => parseDerPrivateKey(own.bytes));
  return secret === undefined ? ['tls: failed to parse private key'] : mismatch(parsed, secret);
}

function noCertificate(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in certificate input';
  if (blocks.length === 1 && blocks.every(isKey))
    return 'failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched';
  return `failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: ${typesOf(blocks)}`;
}

function noKey(blocks: readonly PemBlock[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in key input';
  if (blocks.length === 1 && blocks[0]?.type === 'CERTIFICATE')
    return 'found a certificate rather than a key in the PEM for the private key';
  return `failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: ${typesOf(blocks)}`;
}

const typesOf = (blocks: readonly PemBlock[]): string => `[${blocks.map(({ type }) => type).join(' ')}]`;

function mismatch(certificate: X509Certificate, key: KeyObject): readonly string[] {
  if (!isSupportedKey(key)) return ['tls: found unknown private key type in PKCS#8 wrapping'];
  if (detailsOf(certificate).publicKey.type === undefined) return ['tls: unknown public key algorithm'];
  if (certificate.publicKey.asymmetricKeyType !== key.asymmetricKeyType)
    return ['tls: private key type does not match public key type'];
  return certificate.checkPrivateKey(key) ? [] : ['tls: private key does not match public key'];
}
