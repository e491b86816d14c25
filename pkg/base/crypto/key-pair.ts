/** Checks a certificate and its key with the error messages of Go's crypto/tls. */
import { createPrivateKey, X509Certificate, type KeyObject } from 'node:crypto';

interface Block {
  readonly type: string;
  readonly pem: string;
}

const blocksOf = (text: string): readonly Block[] =>
  [...text.matchAll(/^-----BEGIN ([^\n]+)-----\s*\n[\s\S]*?-----END \1-----/gm)].map(([pem, type = '']) => ({
    type,
    pem,
  }));
const isKey = ({ type }: Block): boolean => /(?:^| )PRIVATE KEY$/.test(type);

/** Returns the errors that Go's tls.X509KeyPair reports; none when the key belongs to the certificate. */
export function keyPairErrors(certificate: string, key: string): readonly string[] {
  const [certificates, keys] = [blocksOf(certificate), blocksOf(key)];
  const [first, own] = [certificates.find(({ type }) => type === 'CERTIFICATE'), keys.find(isKey)];
  if (first === undefined) return [`tls: ${noCertificate(certificates)}`];
  if (own === undefined) return [`tls: ${noKey(keys)}`];
  const parsed = attempt(() => new X509Certificate(first.pem));
  if (parsed === undefined) return ['x509: malformed certificate'];
  const secret = attempt(() => createPrivateKey(own.pem));
  return secret === undefined ? ['tls: failed to parse private key'] : mismatch(parsed, secret);
}

function noCertificate(blocks: readonly Block[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in certificate input';
  if (blocks.length === 1 && blocks.every(isKey))
    return 'failed to find certificate PEM data in certificate input, but did find a private key; PEM inputs may have been switched';
  return `failed to find "CERTIFICATE" PEM block in certificate input after skipping PEM blocks of the following types: ${typesOf(blocks)}`;
}

function noKey(blocks: readonly Block[]): string {
  if (blocks.length === 0) return 'failed to find any PEM data in key input';
  if (blocks.length === 1 && blocks[0]?.type === 'CERTIFICATE')
    return 'found a certificate rather than a key in the PEM for the private key';
  return `failed to find PEM block with type ending in "PRIVATE KEY" in key input after skipping PEM blocks of the following types: ${typesOf(blocks)}`;
}

const typesOf = (blocks: readonly Block[]): string => `[${blocks.map(({ type }) => type).join(' ')}]`;

function attempt<T>(parse: () => T): T | undefined {
  try {
    return parse();
  } catch {
    return undefined;
  }
}

function mismatch(certificate: X509Certificate, key: KeyObject): readonly string[] {
  if (certificate.publicKey.asymmetricKeyType !== key.asymmetricKeyType)
    return ['tls: private key type does not match public key type'];
  return certificate.checkPrivateKey(key) ? [] : ['tls: private key does not match public key'];
}
