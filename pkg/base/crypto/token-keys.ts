import { createPublicKey, type KeyObject } from 'node:crypto';
import { sha256 } from '../digest.ts';
import type { JsonObject } from '../json.ts';
import { memoizeLast } from './parse-certificates.ts';
import { parsePrivateKey, parsePublicKeys } from './parse-keys.ts';

export interface VerificationKey {
  /** base64url of the SHA-256 of the key's SubjectPublicKeyInfo. */
  readonly id: string;
  readonly algorithm: string;
  readonly key: KeyObject;
}

export interface SigningKey extends VerificationKey {
  readonly privateKey: KeyObject;
}

const curveAlgorithms: Readonly<Record<string, string>> = {
  prime256v1: 'ES256',
  secp384r1: 'ES384',
  secp521r1: 'ES512',
};

function algorithmOf(key: KeyObject): string {
  if (key.asymmetricKeyType === 'rsa') return 'RS256';
  const algorithm = curveAlgorithms[key.asymmetricKeyDetails?.namedCurve ?? ''];
  if (key.asymmetricKeyType !== 'ec' || algorithm === undefined)
    throw new Error(
      `a ${key.asymmetricKeyType ?? 'secret'} key cannot sign service account tokens; RSA and ECDSA keys can`,
    );
  return algorithm;
}

function verificationKey(key: KeyObject): VerificationKey {
  const id = sha256(key.export({ format: 'der', type: 'spki' })).toString('base64url');
  return { id, algorithm: algorithmOf(key), key };
}

const readPublicKeys = memoizeLast((text) => {
  const keys = parsePublicKeys(text);
  if (keys.length === 0) throw new Error('data does not contain any valid RSA or ECDSA public keys');
  return keys.map(verificationKey);
});

/** Returns every public key in PEM texts with public keys, private keys or certificates, without duplicates. */
export function loadVerificationKeys(texts: readonly string[]): readonly VerificationKey[] {
  return [...new Map(texts.flatMap(readPublicKeys).map((key) => [key.id, key])).values()];
}

export const loadSigningKey: (text: string) => SigningKey = memoizeLast((text) => {
  const privateKey = parsePrivateKey(text);
  return { ...verificationKey(createPublicKey(privateKey)), privateKey };
});

/** Returns the JSON Web Key Set that /openid/v1/jwks publishes. */
export function publicKeySet(keys: readonly VerificationKey[]): JsonObject {
  return {
    keys: keys.map(({ id, algorithm, key }) => {
      const { kty, n, e, crv, x, y } = key.export({ format: 'jwk' });
      const members = kty === 'RSA' ? { n, e } : { crv, x, y };
      return { use: 'sig', kty, kid: id, alg: algorithm, ...members } as JsonObject;
    }),
  };
}
