import { formatTime } from '../../api/meta/time.ts';
import type { CertificateSigningRequestSpec } from '../../generated/types/certificates-v1.ts';
import type { CertificateTerms } from '../../base/pki/certificates.ts';

export interface SignerTimes {
  /** The maximum certificate duration, which is also the default. */
  readonly durationMs: number;
  readonly caExpiryMs: number;
  readonly nowMs: number;
}

/** Certificates are backdated to tolerate clock skew. */
const backdateMs = 300_000;
const lifetimeMinMs = 600_000;
/** Shorter certificates get their full duration from now, despite backdating. */
const shortMs = 8 * 3_600_000;

/** Returns the usages and validity period of a certificate. Throws if the CA has expired or would expire first. */
export function grantFor(
  { expirationSeconds, usages = [] }: CertificateSigningRequestSpec,
  { durationMs, caExpiryMs, nowMs }: SignerTimes,
): CertificateTerms {
  const wantedMs = expirationSeconds === undefined ? durationMs : Math.max(lifetimeMinMs, expirationSeconds * 1000);
  const lifetimeMs = Math.min(wantedMs, durationMs);
  const notBeforeMs = nowMs - backdateMs;
  if (nowMs >= caExpiryMs) {
    const why =
      notBeforeMs >= caExpiryMs ? 'the signer has expired' : 'refusing to sign a certificate that expired in the past';
    throw new Error(`${why}: NotAfter=${formatTime(caExpiryMs).replace('T', ' ').replace('Z', ' +0000 UTC')}`);
  }
  const endMs = lifetimeMs < shortMs ? nowMs + lifetimeMs : notBeforeMs + lifetimeMs;
  return { usages, notBeforeMs, notAfterMs: Math.min(endMs, caExpiryMs) };
}
