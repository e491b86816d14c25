import {
  constants,
  createPrivateKey,
  createPublicKey,
  generateKeyPair,
  generateKeyPairSync,
  sign,
  verify,
  type KeyObject,
} from 'node:crypto';
import { promisify } from 'node:util';
import { parsePublicKey } from '../crypto/parse-keys.ts';
import { attempt } from '../errors.ts';
import { signatureAlgorithms, type KeyAlgorithm, type Signature, type SignatureAlgorithm } from '../x509/algorithms.ts';
import type { RequestDetails } from '../x509/request-details.ts';

export interface KeyObjects {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

const digestOfCurve: Readonly<Record<string, string>> = { secp384r1: 'sha384', secp521r1: 'sha512' };

const modulusLengthOf = (kind: KeyAlgorithm): number => Number(kind.slice('RSA-'.length));

export async function generateKeys(kind: KeyAlgorithm = 'ECDSA-P256'): Promise<KeyObjects> {
  if (kind.startsWith('RSA-')) return promisify(generateKeyPair)('rsa', { modulusLength: modulusLengthOf(kind) });
  // Synchronous generation is faster than a round trip to the thread pool.
  return generateKeysSync(kind);
}

function generatePrivateKeyPem(kind: KeyAlgorithm): string {
  const publicKeyEncoding = { format: 'pem', type: 'spki' } as const;
  const privateKeyEncoding = { format: 'pem', type: 'pkcs8' } as const;
  if (kind.startsWith('RSA-')) {
    const modulusLength = modulusLengthOf(kind);
    return generateKeyPairSync('rsa', { modulusLength, publicKeyEncoding, privateKeyEncoding }).privateKey;
  }
  if (kind === 'Ed25519') return generateKeyPairSync('ed25519', { publicKeyEncoding, privateKeyEncoding }).privateKey;
  const namedCurve = kind.replace('ECDSA-P', 'P-');
  return generateKeyPairSync('ec', { namedCurve, publicKeyEncoding, privateKeyEncoding }).privateKey;
}

/**
 * An RSA key blocks the event loop for a tenth of a second or more.
 *
 * A key object from `generateKeyPairSync` shares a lock with the job that made it. If Node.js collects that job while
 * it reads the key's details or exports it as JWK, the process blocks forever. An imported key has its own lock.
 */
export function generateKeysSync(kind: KeyAlgorithm): KeyObjects {
  const privateKey = createPrivateKey(generatePrivateKeyPem(kind));
  return { privateKey, publicKey: createPublicKey(privateKey) };
}

/** The form that kubeadm writes: PKCS #1 for RSA, SEC 1 for ECDSA. Ed25519 keys have only PKCS #8. */
export function privateKeyPem(key: KeyObject): string {
  const kind = key.asymmetricKeyType;
  return key.export({ format: 'pem', type: kind === 'rsa' ? 'pkcs1' : kind === 'ec' ? 'sec1' : 'pkcs8' }).toString();
}

/** The algorithm with which this key signs. */
export function signatureAlgorithmOf({ asymmetricKeyType, asymmetricKeyDetails }: KeyObject): SignatureAlgorithm {
  const digest = digestOfCurve[asymmetricKeyDetails?.namedCurve ?? ''] ?? 'sha256';
  const found = signatureAlgorithms.find(
    (row) => row.keyType === asymmetricKeyType && (row.digest ?? digest) === digest,
  );
  if (found === undefined) throw new Error(`cannot sign with a key of type ${asymmetricKeyType ?? 'secret'}`);
  return found;
}

export function signBytes(bytes: Uint8Array, key: KeyObject): Uint8Array {
  return sign(signatureAlgorithmOf(key).digest, bytes, key);
}

/** Go does not use RSA keys with fewer than 1024 bits, or with an exponent that is even, 1 or too large. */
export function isWeakKey({ asymmetricKeyDetails }: KeyObject): boolean {
  const { modulusLength = 1024, publicExponent = 3n } = asymmetricKeyDetails ?? {};
  return modulusLength < 1024 || publicExponent < 3n || publicExponent >= 2n ** 31n || publicExponent % 2n === 0n;
}

const unsupported = 'x509: cannot verify signature: algorithm unimplemented';
const verificationFailures = {
  rsa: 'crypto/rsa: verification error',
  ec: 'x509: ECDSA verification failure',
  ed25519: 'x509: Ed25519 verification failure',
} as const;

/** Returns why the key has not made the signature, or undefined if it has. */
export function signatureError({ algorithm, signedBytes, value }: Signature, key: KeyObject): string | undefined {
  if (algorithm === undefined) return unsupported;
  if (algorithm.keyType !== key.asymmetricKeyType) return 'x509: signature algorithm does not match the public key';
  if (isWeakKey(key)) return 'crypto/rsa: the key is insecure; use at least 1024 bits and the exponent 65537';
  const padding = algorithm.isPss && {
    padding: constants.RSA_PKCS1_PSS_PADDING,
    saltLength: constants.RSA_PSS_SALTLEN_DIGEST,
  };
  const isValid = attempt(() => verify(algorithm.digest, signedBytes, { key, ...padding }, value));
  return isValid === true ? undefined : verificationFailures[algorithm.keyType];
}

/** Returns why a request is not signed by its own key, or undefined if it is. */
export function requestSignatureError({ publicKey, signature }: RequestDetails): string | undefined {
  if (publicKey.type === undefined) return unsupported;
  const key = attempt(() => parsePublicKey(publicKey.bytes));
  return key === undefined ? 'x509: invalid public key' : signatureError(signature, key);
}

/** Verifies a proof of possession: an Ed25519 signature, or an ECDSA or RSA-PSS signature with SHA-256. */
export function isProofBy(key: KeyObject, message: Buffer, proof: Buffer): boolean {
  const digest = key.asymmetricKeyType === 'ed25519' ? undefined : 'sha256';
  const verifier = key.asymmetricKeyType === 'rsa' ? { key, padding: constants.RSA_PKCS1_PSS_PADDING } : { key };
  return verify(digest, message, verifier, proof);
}
