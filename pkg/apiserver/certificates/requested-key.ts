/** The public key of a PodCertificateRequest, and the proof that the requester has its private key. */
import type { KeyObject } from 'node:crypto';
import type { FieldError } from '../../api/behavior.ts';
import { invalid, invalidHidden, tooLong } from '../../api/field-errors.ts';
import type { PodCertificateRequestSpec } from '../../generated/types/certificates-v1beta1.ts';
import { parsePublicKey } from '../../base/crypto/parse-keys.ts';
import { attempt } from '../../base/errors.ts';
import { requestDetails } from '../../base/x509/request-details.ts';
import { isProofBy, requestSignatureError } from '../../base/pki/keys.ts';

const stubField = 'spec.stubPKCS10Request';
const keyField = 'spec.pkixPublicKey';
const proofField = 'spec.proofOfPossession';
const fieldBytesMax = 10 * 1024;
const unknownType = 'unknown public key type; supported types are Ed25519, ECDSA, and RSA';
const curves = ['prime256v1', 'secp384r1', 'secp521r1'];

const bytesOf = (base64: string | null | undefined): Buffer => Buffer.from(base64 ?? '', 'base64');

/** Returns undefined if the key is malformed. */
export function requestedKey(spec: PodCertificateRequestSpec): KeyObject | undefined {
  const stub = bytesOf(spec.stubPKCS10Request);
  return attempt(() => {
    const key = stub.length > 0 ? requestDetails(stub).publicKey.bytes : bytesOf(spec.pkixPublicKey);
    return parsePublicKey(key);
  });
}

export function requestedKeyErrors(spec: PodCertificateRequestSpec): readonly FieldError[] {
  const has = (base64: string | null | undefined): boolean => (base64 ?? '') !== '';
  const [hasStub, hasKey, hasProof] = [spec.stubPKCS10Request, spec.pkixPublicKey, spec.proofOfPossession].map(has);
  if (hasStub && !hasKey && !hasProof) return stubErrors(spec);
  if (!hasStub && hasKey && hasProof) return keyAndProofErrors(spec);
  return [
    invalidHidden('spec', 'exactly one of (stubPKCS10Request) or (pkixPublicKey, proofOfPossession) must be set'),
  ];
}

/** The subject and extensions of the stub are ignored. */
function stubErrors(spec: PodCertificateRequestSpec): readonly FieldError[] {
  const stub = bytesOf(spec.stubPKCS10Request);
  if (stub.length > fieldBytesMax) return [tooLong(stubField, fieldBytesMax)];
  const key = requestedKey(spec);
  if (key === undefined) return [invalidHidden(stubField, 'must be a valid PKCS#10 CSR')];
  if (!isKnownType(key)) return [invalidHidden(stubField, unknownType)];
  const weakness = strengthError(key, stubField, 'P256, P384, or P521');
  if (weakness !== undefined) return [weakness];
  return requestSignatureError(requestDetails(stub)) === undefined
    ? []
    : [invalidHidden(stubField, 'invalid signature')];
}

/** Validates the deprecated fields of v1beta1. The proof is a signature of the pod's UID. */
function keyAndProofErrors(spec: PodCertificateRequestSpec): readonly FieldError[] {
  const proof = bytesOf(spec.proofOfPossession);
  if (bytesOf(spec.pkixPublicKey).length > fieldBytesMax) return [tooLong(keyField, fieldBytesMax)];
  if (proof.length > fieldBytesMax) return [tooLong(proofField, fieldBytesMax)];
  const key = requestedKey(spec);
  if (key === undefined) return [invalid(keyField, spec.pkixPublicKey, 'must be a valid PKIX-serialized public key')];
  if (!isKnownType(key)) return [invalid(keyField, spec.pkixPublicKey, unknownType)];
  const weakness = strengthError(key, keyField, 'P256 or P384');
  if (weakness !== undefined) return [weakness];
  return attempt(() => isProofBy(key, Buffer.from(spec.podUID), proof)) === true
    ? []
    : [invalidHidden(proofField, 'could not verify proof-of-possession signature')];
}

function isKnownType({ asymmetricKeyType }: KeyObject): boolean {
  return asymmetricKeyType === 'ed25519' || asymmetricKeyType === 'ec' || asymmetricKeyType === 'rsa';
}

function strengthError(key: KeyObject, field: string, curveNames: string): FieldError | undefined {
  const { namedCurve = '', modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
  if (key.asymmetricKeyType === 'ec' && !curves.includes(namedCurve)) {
    const shown = namedCurve === 'secp224r1' ? 'P-224' : namedCurve;
    return invalid(field, `curve ${shown}`, `elliptic public keys must use curve ${curveNames}`);
  }
  const bits = Math.ceil(modulusLength / 8) * 8;
  return key.asymmetricKeyType === 'rsa' && bits !== 3072 && bits !== 4096
    ? invalid(field, `${bits}-bit modulus`, 'RSA keys must have modulus size 3072 or 4096')
    : undefined;
}
