import { constants, createPublicKey, verify, type webcrypto } from 'node:crypto';

/** A provider's published JSON Web Key (RFC 7517). Other fields are ignored. */
export type PublishedKey = webcrypto.JsonWebKey & { readonly kid?: string };

/** Go rejects shorter RSA keys. */
const rsaBitsMin = 1024;
const curves: Readonly<Record<string, string>> = { ES256: 'P-256', ES384: 'P-384', ES512: 'P-521' };

/** Reports whether the key signed the token (a compact JWS). The key's `use` and `alg` are ignored. */
export function hasSigned(key: PublishedKey, token: string, algorithm: string): boolean {
  const end = token.lastIndexOf('.');
  const encoded = token.slice(end + 1);
  // Buffer skips the characters that are not base64.
  if (!/^[\w-]+=*$/.test(encoded)) return false;
  const signature = Buffer.from(encoded, 'base64url');
  const family = algorithm.slice(0, 2);
  if (key.kty !== (family === 'ES' ? 'EC' : 'RSA')) return false;
  if (family === 'ES' && key.crv !== curves[algorithm]) return false;
  try {
    const publicKey = createPublicKey({ key, format: 'jwk' });
    if (family !== 'ES' && (publicKey.asymmetricKeyDetails?.modulusLength ?? 0) < rsaBitsMin) return false;
    const options = {
      ES: { dsaEncoding: 'ieee-p1363' },
      PS: { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: constants.RSA_PSS_SALTLEN_AUTO },
      RS: {},
    } as const;
    const how = options[family as keyof typeof options];
    return verify(`sha${algorithm.slice(2)}`, Buffer.from(token.slice(0, end)), { key: publicKey, ...how }, signature);
  } catch {
    // Skip a key that cannot be parsed; another key may match.
    return false;
  }
}
