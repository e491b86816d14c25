/** Parses the keys that Go supports: RSA, Ed25519, and ECDSA on the four NIST curves. */
import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';
import { attempt } from '../errors.ts';
import { readPublicKeyInfo } from '../x509/algorithms.ts';
import { certificateDetails } from '../x509/certificate-details.ts';
import { readDer, sequenceOf } from '../x509/der-reader.ts';
import { tags } from '../x509/der.ts';
import { decodePem } from '../x509/pem.ts';

const curves: readonly unknown[] = ['secp224r1', 'prime256v1', 'secp384r1', 'secp521r1'];
/** The value after the version tells the formats apart. */
const privateFormats: Readonly<Record<number, 'pkcs1' | 'pkcs8' | 'sec1'>> = {
  [tags.integer]: 'pkcs1',
  [tags.sequence]: 'pkcs8',
  [tags.octets]: 'sec1',
};

/** Throws unless the bytes are a private key in PKCS #1, PKCS #8 or SEC 1. */
export function parseDerPrivateKey(der: Buffer): KeyObject {
  const [version, second] = sequenceOf(readDer(der));
  const type = privateFormats[second?.tag ?? 0];
  if (version?.tag !== tags.integer || type === undefined) throw new Error('x509: malformed private key');
  return createPrivateKey({ key: der, format: 'der', type });
}

export function isSupportedKey({ asymmetricKeyType: type, asymmetricKeyDetails }: KeyObject): boolean {
  return type === 'rsa' || type === 'ed25519' || curves.includes(asymmetricKeyDetails?.namedCurve);
}

/** Returns the first valid private key in a PEM text, as client-go does. Throws if there is none. */
export function parsePrivateKey(text: string): KeyObject {
  for (const { type, bytes } of decodePem(text)) {
    const key = /^(?:EC |RSA )?PRIVATE KEY$/.test(type) ? attempt(() => parseDerPrivateKey(bytes)) : undefined;
    if (key !== undefined && isSupportedKey(key)) return key;
  }
  throw new Error('data does not contain a valid RSA or ECDSA private key');
}

/** Throws unless the bytes are a well-formed SubjectPublicKeyInfo in DER. */
export function parsePublicKey(der: Buffer): KeyObject {
  readPublicKeyInfo(readDer(der));
  return createPublicKey({ key: der, format: 'der', type: 'spki' });
}

/**
 * Returns the RSA and ECDSA public keys in a PEM text with public keys, private keys or certificates. Like client-go,
 * it skips all other blocks.
 */
export function parsePublicKeys(text: string): readonly KeyObject[] {
  return decodePem(text).flatMap(({ bytes }) => {
    const key =
      attempt(() => parsePublicKey(bytes)) ??
      attempt(() => createPublicKey(parseDerPrivateKey(bytes))) ??
      attempt(() => parsePublicKey(certificateDetails(bytes).publicKey.bytes));
    return key !== undefined && isSupportedKey(key) && key.asymmetricKeyType !== 'ed25519' ? [key] : [];
  });
}
