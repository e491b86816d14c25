/** The signature algorithms and public keys that Go's crypto/x509 allows. */
import { bitsOf, integerOf, isPositive, oidOf, derPartsOf, readDer, sequenceOf, type DerValue } from './der-reader.ts';
import { nothing, tags } from './der.ts';

export type KeyAlgorithm =
  'ECDSA-P256' | 'ECDSA-P384' | 'ECDSA-P521' | 'Ed25519' | 'RSA-2048' | 'RSA-3072' | 'RSA-4096';

export interface SignatureAlgorithm {
  readonly oid: string;
  readonly keyType: 'ec' | 'rsa' | 'ed25519';
  readonly digest: string | undefined;
  readonly isPss?: true;
}

/** The signature of a certificate or a request. */
export interface Signature {
  /** Undefined for an algorithm that is not allowed. */
  readonly algorithm: SignatureAlgorithm | undefined;
  readonly signedBytes: Buffer;
  readonly value: Buffer;
}

/** SHA-1 is allowed for requests, but not for certificates. */
export const signatureAlgorithms: readonly SignatureAlgorithm[] = [
  { oid: '1.2.840.10045.4.1', keyType: 'ec', digest: 'sha1' },
  { oid: '1.2.840.10045.4.3.2', keyType: 'ec', digest: 'sha256' },
  { oid: '1.2.840.10045.4.3.3', keyType: 'ec', digest: 'sha384' },
  { oid: '1.2.840.10045.4.3.4', keyType: 'ec', digest: 'sha512' },
  { oid: '1.2.840.113549.1.1.5', keyType: 'rsa', digest: 'sha1' },
  { oid: '1.3.14.3.2.29', keyType: 'rsa', digest: 'sha1' },
  { oid: '1.2.840.113549.1.1.11', keyType: 'rsa', digest: 'sha256' },
  { oid: '1.2.840.113549.1.1.12', keyType: 'rsa', digest: 'sha384' },
  { oid: '1.2.840.113549.1.1.13', keyType: 'rsa', digest: 'sha512' },
  { oid: '1.3.101.112', keyType: 'ed25519', digest: undefined },
];

const pssOid = '1.2.840.113549.1.1.10';
const maskFunctionOid = '1.2.840.113549.1.1.8';
const pssDigestBytes: Readonly<Record<string, number>> = {
  '2.16.840.1.101.3.4.2.1': 32,
  '2.16.840.1.101.3.4.2.2': 48,
  '2.16.840.1.101.3.4.2.3': 64,
};

export function readSignature(
  signed: DerValue,
  algorithm: DerValue | undefined,
  value: DerValue | undefined,
): Signature {
  const bytes = wholeBytesOf(value);
  return { algorithm: readAlgorithm(algorithm), signedBytes: signed.bytes, value: bytes };
}

function wholeBytesOf(value: DerValue | undefined): Buffer {
  const bytes = bitsOf(value);
  if (value?.content[0] !== 0) throw new Error('x509: a key or signature is not a whole number of bytes');
  return bytes;
}

function readAlgorithm(identifier: DerValue | undefined): SignatureAlgorithm | undefined {
  const [name, parameters] = sequenceOf(identifier);
  const oid = oidOf(name);
  if (oid === pssOid) return parameters === undefined ? undefined : readPss(parameters);
  const found = signatureAlgorithms.find((row) => row.oid === oid);
  return found?.keyType === 'ed25519' && parameters !== undefined ? undefined : found;
}

/** The mask must use the digest of the message, and the salt must be as long as that digest. */
function readPss(parameters: DerValue): SignatureAlgorithm | undefined {
  const parts = sequenceOf(parameters);
  if (parts.length < 3 || parts.some(({ tag }, index) => tag !== tags.numberedList + index)) return undefined;
  const [hash, mask, salt, trailer] = parts.map((part) => derPartsOf(part)[0]);
  const [maskFunction, maskHash] = sequenceOf(mask);
  const bytes = pssDigestBytesOf(hash);
  const isAllowed =
    oidOf(maskFunction) === maskFunctionOid &&
    pssDigestBytesOf(maskHash) === bytes &&
    integerOf(salt) === bytes &&
    (trailer === undefined || integerOf(trailer) === 1);
  return isAllowed ? { oid: pssOid, keyType: 'rsa', digest: `sha${bytes * 8}`, isPss: true } : undefined;
}

function pssDigestBytesOf(identifier: DerValue | undefined): number | undefined {
  const [name, parameters] = sequenceOf(identifier);
  return parameters === undefined || parameters.bytes.equals(nothing) ? pssDigestBytes[oidOf(name)] : undefined;
}

/** The length of an uncompressed point of P-224, P-256, P-384 and P-521. */
const pointBytes: Readonly<Record<string, number>> = {
  '1.3.132.0.33': 57,
  '1.2.840.10045.3.1.7': 65,
  '1.3.132.0.34': 97,
  '1.3.132.0.35': 133,
};

export interface PublicKeyInfo {
  /** Undefined for other algorithms. Such a key verifies nothing. */
  readonly type: SignatureAlgorithm['keyType'] | undefined;
  /** The SubjectPublicKeyInfo in DER. */
  readonly bytes: Buffer;
}

export function readPublicKeyInfo(info: DerValue | undefined): PublicKeyInfo {
  const [identifier, value] = sequenceOf(info);
  const [name, parameters] = sequenceOf(identifier);
  const key = wholeBytesOf(value);
  const { bytes } = info as DerValue;
  switch (oidOf(name)) {
    case '1.2.840.113549.1.1.1': {
      if (parameters?.bytes.equals(nothing) !== true) throw new Error('x509: RSA key missing NULL parameters');
      const [modulus, exponent] = sequenceOf(readDer(key));
      if (!isPositive(modulus) || integerOf(exponent) <= 0) throw new Error('x509: invalid RSA public key');
      return { type: 'rsa', bytes };
    }
    case '1.2.840.10045.2.1': {
      if (parameters?.tag !== tags.oid) throw new Error('x509: invalid ECDSA parameters');
      const length = pointBytes[oidOf(parameters)];
      if (length === undefined) throw new Error('x509: unsupported elliptic curve');
      if (key[0] !== 4 || key.length !== length) throw new Error('ecdsa: invalid uncompressed public key');
      return { type: 'ec', bytes };
    }
    case '1.3.101.112':
      if (parameters !== undefined || key.length !== 32) throw new Error('x509: invalid Ed25519 public key');
      return { type: 'ed25519', bytes };
    default:
      return { type: undefined, bytes };
  }
}
