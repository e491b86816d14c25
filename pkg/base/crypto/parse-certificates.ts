/** Parses certificates into Node's objects. OpenSSL accepts more than Go, so each also passes the strict parser. */
import { X509Certificate } from 'node:crypto';
import { certificateDetails, type CertificateDetails } from '../x509/certificate-details.ts';
import { certificateBlocks } from '../x509/pem.ts';

/** Caches the last parse result. Control planes in one process share their keys and certificates. */
export function memoizeLast<Parsed>(read: (text: string) => Parsed): (text: string) => Parsed {
  let last: { readonly text: string; readonly parsed: Parsed } | undefined;
  return (text) => {
    if (last?.text !== text) last = { text, parsed: read(text) };
    return last.parsed;
  };
}

/** Recent versions of OpenSSL cannot load a certificate whose time lacks seconds, so it is rejected with all versions. */
function portableDetails(der: Buffer): CertificateDetails {
  const parsed = certificateDetails(der);
  if (parsed.hasTimeWithoutSeconds) throw new Error('x509: a time of the validity period has no seconds');
  return parsed;
}

const details = new WeakMap<X509Certificate, CertificateDetails>();

/**
 * Returns the fields of a certificate, or throws if it is malformed. Never read names from `subject`, `issuer` or
 * `subjectAltName` of Node's object, which are escaped text for display.
 */
export function detailsOf(certificate: X509Certificate): CertificateDetails {
  const known = details.get(certificate) ?? portableDetails(certificate.raw);
  details.set(certificate, known);
  return known;
}

/** Throws unless the bytes are exactly one DER-encoded certificate. */
export function parseDerCertificate(der: Buffer): X509Certificate {
  const parsed = portableDetails(der);
  const certificate = new X509Certificate(der);
  // OpenSSL looks for PEM first, which a field of the certificate could contain.
  if (!certificate.raw.equals(der)) throw new Error('x509: malformed certificate');
  // This getter throws for a point that is not on its curve.
  if (parsed.publicKey.type === 'ec') void certificate.publicKey;
  details.set(certificate, parsed);
  return certificate;
}

/** Parses all certificates of a PEM bundle, in order. Throws if one is malformed. */
export const parseCertificates: (text: string) => readonly X509Certificate[] = memoizeLast((text) =>
  certificateBlocks(text).map(parseDerCertificate),
);

/** Returns the fields of the first certificate in a PEM text. Throws if it is missing or malformed. */
export function firstCertificate(text: string): CertificateDetails {
  const [der] = certificateBlocks(text);
  if (der === undefined) throw new Error('data does not contain any valid RSA or ECDSA certificates');
  return certificateDetails(der);
}
