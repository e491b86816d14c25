import { readPublicKeyInfo, readSignature, type PublicKeyInfo, type Signature } from './algorithms.ts';
import { readAlternativeNames, type AlternativeNames } from './alternative-names.ts';
import { integerOf, oidOf, derPartsOf, readDer, sequenceOf, type DerValue } from './der-reader.ts';
import { tags } from './der.ts';
import { oids, readExtensions } from './extensions.ts';
import { decodePem } from './pem.ts';
import { readSubject, type SubjectName } from './subject.ts';

export interface RequestDetails {
  readonly subject: SubjectName;
  readonly names: AlternativeNames;
  readonly publicKey: PublicKeyInfo;
  readonly signature: Signature;
}

/**
 * Parses a PKCS #10 request by the rules of Go's crypto/x509, without checking its signature. Throws if it is
 * malformed. Validation, admission, the signer and kubectl all use it, so that they see the same names.
 */
export function requestDetails(der: Uint8Array): RequestDetails {
  const [content, algorithm, signature] = sequenceOf(readDer(der));
  const [version, subject, publicKey, attributes] = sequenceOf(content);
  integerOf(version);
  if (content === undefined || attributes?.tag !== tags.numberedList)
    throw new Error('x509: malformed certificate request');
  const names = readExtensions(derPartsOf(attributes).flatMap(requestedExtensions)).get(oids.alternativeNames);
  return {
    subject: readSubject(subject, 'request'),
    names: readAlternativeNames(names && readDer(names.value)),
    publicKey: readPublicKeyInfo(publicKey),
    signature: readSignature(content, algorithm, signature),
  };
}

function requestedExtensions(attribute: DerValue): readonly DerValue[] {
  const [type, values] = sequenceOf(attribute);
  if (values?.tag !== tags.set) throw new Error('x509: malformed certificate request');
  const [list] = derPartsOf(values);
  return oidOf(type) === oids.extensionRequest && list !== undefined ? sequenceOf(list) : [];
}

/** The request must be the first block. */
export function parseRequestPem(text: string): RequestDetails {
  const [block] = decodePem(text);
  if (block?.type !== 'CERTIFICATE REQUEST') throw new Error('PEM block type must be CERTIFICATE REQUEST');
  return requestDetails(block.bytes);
}
