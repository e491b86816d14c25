import { formatTime } from '../../api/meta/time.ts';
import type { PodCertificateRequestSpec, PodCertificateRequestStatus } from '../../generated/types/certificates-v1.ts';
import { signRequest, type KeyPair } from '../../base/pki/certificates.ts';
import { pemText } from '../../base/x509/pem.ts';

/** Returns the status with which a signer issues a request: the longest lifetime, with renewal after half of it. */
export function issuedStatus(
  ca: KeyPair,
  { stubPKCS10Request, maxExpirationSeconds = 86_400 }: Partial<PodCertificateRequestSpec>,
  notBeforeMs: number,
): PodCertificateRequestStatus {
  const notAfterMs = notBeforeMs + maxExpirationSeconds * 1000;
  const request = pemText('CERTIFICATE REQUEST', Buffer.from(stubPKCS10Request ?? '', 'base64'));
  return {
    conditions: [
      { type: 'Issued', status: 'True', reason: 'Signed', message: '', lastTransitionTime: formatTime(notBeforeMs) },
    ],
    certificateChain: signRequest(ca, request, { usages: ['client auth', 'server auth'], notBeforeMs, notAfterMs }),
    notBefore: formatTime(notBeforeMs),
    beginRefreshAt: formatTime((notBeforeMs + notAfterMs) / 2),
    notAfter: formatTime(notAfterMs),
  };
}
