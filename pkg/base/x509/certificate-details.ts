import { readPublicKeyInfo, readSignature, type PublicKeyInfo, type Signature } from './algorithms.ts';
import { nameCount, readAlternativeNames, type AlternativeNames } from './alternative-names.ts';
import { readNameConstraints, readPolicyRules, type NameConstraints, type PolicyRules } from './constraints.ts';
import {
  bitsOf,
  booleanOf,
  integerBytesOf,
  integerOf,
  octetsOf,
  oidOf,
  derPartsOf,
  readDer,
  sequenceOf,
  timeMsOf,
  type DerValue,
} from './der-reader.ts';
import { tags } from './der.ts';
import { oids, readExtensions, type Extension } from './extensions.ts';
import { readSubject, type SubjectName } from './subject.ts';

export interface CertificateDetails extends ExtensionDetails {
  /** Certificates before version 3 have no extensions, and may be roots without basic constraints. */
  readonly version: number;
  /** In DER: Go compares names byte for byte. */
  readonly rawIssuer: Buffer;
  readonly rawSubject: Buffer;
  readonly issuer: SubjectName;
  readonly subject: SubjectName;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** One of those times has the form YYMMDDhhmmZ, which Go accepts and RFC 5280 forbids. */
  readonly hasTimeWithoutSeconds: boolean;
  readonly publicKey: PublicKeyInfo;
  readonly signature: Signature;
}

interface ExtensionDetails {
  readonly isCa: boolean;
  /** True if the key usage is absent or includes certificate signing. */
  readonly signsCertificates: boolean;
  /** The maximum number of intermediate CAs below this one. */
  readonly pathLength: number;
  /** Extended key usages. An empty list allows any purpose. */
  readonly usages: readonly string[];
  readonly keyId: Buffer | undefined;
  readonly names: AlternativeNames;
  /** The subjectAltName extension in DER. */
  readonly rawNames: Buffer | undefined;
  readonly nameConstraints: NameConstraints | undefined;
  readonly policyRules: PolicyRules;
  /** True if a critical extension is not understood. Such a certificate belongs to no valid chain. */
  readonly hasUnhandledExtension: boolean;
}

/** Parses a certificate (RFC 5280) by the rules of Go's crypto/x509. Throws if it is malformed. */
export function certificateDetails(der: Uint8Array): CertificateDetails {
  const [content, algorithm, signature] = sequenceOf(readDer(der));
  const fields = [...sequenceOf(content)];
  const version = fields[0]?.tag === tags.numberedList ? integerOf(readDer(fields.shift()?.content)) + 1 : 1;
  if (version < 1 || version > 3) throw new Error('x509: invalid version');
  const [serial, innerAlgorithm, issuer, validity, subject, publicKey, ...rest] = fields;
  if (integerBytesOf(serial).readInt8(0) < 0) throw new Error('x509: negative serial number');
  if (content === undefined || issuer === undefined || subject === undefined || algorithm === undefined)
    throw new Error('x509: malformed certificate');
  if (innerAlgorithm?.bytes.equals(algorithm.bytes) !== true)
    throw new Error("x509: inner and outer signature algorithm identifiers don't match");
  const [notBefore, notAfter] = sequenceOf(validity);
  // The unique identifiers, [1] and [2], come before the extensions.
  for (const number of [1, 2]) if (rest[0]?.tag === tags.numbered + number) rest.shift();
  const hasExtensions = version === 3 && rest[0]?.tag === tags.numberedList + 3;
  return {
    version,
    rawIssuer: issuer.bytes,
    rawSubject: subject.bytes,
    issuer: readSubject(issuer, 'certificate'),
    subject: readSubject(subject, 'certificate'),
    notBeforeMs: timeMsOf(notBefore),
    notAfterMs: timeMsOf(notAfter),
    hasTimeWithoutSeconds: [notBefore, notAfter].some((time) => time?.content.length === 'YYMMDDhhmmZ'.length),
    publicKey: readPublicKeyInfo(publicKey),
    signature: readSignature(content, algorithm, signature),
    ...extensionDetails(readExtensions(hasExtensions ? sequenceOf(derPartsOf(rest[0])[0]) : [])),
  };
}

function extensionDetails(extensions: ReadonlyMap<string, Extension>): ExtensionDetails {
  const find = (oid: string): DerValue | undefined => {
    const extension = extensions.get(oid);
    return extension && readDer(extension.value);
  };
  const listOf = (oid: string): readonly DerValue[] => (extensions.has(oid) ? sequenceOf(find(oid)) : []);
  for (const oid of [oids.subjectKeyId, oids.authorityKeyId, oids.authorityAccess])
    if (extensions.get(oid)?.critical === true) throw new Error(`x509: extension ${oid} incorrectly marked critical`);
  // These three are not used, but must be well-formed.
  listOf(oids.authorityKeyId);
  for (const access of listOf(oids.authorityAccess)) oidOf(sequenceOf(access)[0]);
  for (const point of listOf(oids.revocationLists)) checkDistributionPoint(point);
  const basic = [...listOf(oids.basicConstraints)];
  const isCa = basic[0]?.tag === tags.boolean && booleanOf(basic.shift());
  const pathLength = basic[0]?.tag === tags.integer ? integerOf(basic[0]) : Infinity;
  if (pathLength < 0) throw new Error('x509: invalid basic constraints');
  const keyId = find(oids.subjectKeyId);
  const rawNames = find(oids.alternativeNames);
  const names = readAlternativeNames(rawNames);
  const constraints = find(oids.nameConstraints);
  const nameConstraints = constraints && readNameConstraints(constraints);
  const isHandled = (oid: string): boolean => {
    if (oid === oids.alternativeNames) return nameCount(names) > 0;
    return oid === oids.nameConstraints ? nameConstraints?.hasOtherTypes === false : knownExtensions.has(oid);
  };
  return {
    isCa,
    signsCertificates: signsCertificates(find(oids.keyUsage)),
    pathLength,
    usages: listOf(oids.extendedKeyUsage).map(oidOf),
    keyId: keyId && octetsOf(keyId),
    names,
    rawNames: rawNames?.bytes,
    nameConstraints,
    policyRules: readPolicyRules(find),
    hasUnhandledExtension: [...extensions.values()].some(({ oid, critical }) => critical === true && !isHandled(oid)),
  };
}

const knownExtensions: ReadonlySet<string> = new Set(Object.values(oids).filter((oid) => oid.startsWith('2.5.29.')));

function checkDistributionPoint(point: DerValue): void {
  const [name] = sequenceOf(point);
  if (name?.tag !== tags.numberedList) return;
  const [fullName] = derPartsOf(name);
  if (fullName?.tag !== tags.numberedList) throw new Error('x509: invalid CRL distribution point');
  derPartsOf(fullName);
}

/** Checks keyCertSign, the sixth of nine bits. A key usage without any of them counts as absent. */
function signsCertificates(usages: DerValue | undefined): boolean {
  const [first = 0, second = 0] = usages === undefined ? [] : bitsOf(usages);
  return (first === 0 && second < 0x80) || (first & 0x04) !== 0;
}
