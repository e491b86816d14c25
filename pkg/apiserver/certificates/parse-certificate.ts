import type { X509Certificate } from 'node:crypto';
import { parseDerCertificate } from '../../base/crypto/pem.ts';
import { certificateDetails, type CertificateDetails } from '../../pki/certificate-details.ts';

export interface ParsedCertificate {
  readonly certificate: X509Certificate;
  readonly details: CertificateDetails;
}

/** Returns undefined unless the bytes are exactly one DER-encoded certificate. */
export function parseCertificate(der: Buffer): ParsedCertificate | undefined {
  try {
    const certificate = parseDerCertificate(der);
    return { certificate, details: certificateDetails(certificate) };
  } catch {
    return undefined;
  }
}
