import { formatTime } from '../../api/meta/time.ts';
import type { CertificateSigningRequestSpec } from '../../generated/types/certificates-v1.ts';
import type { CertificateTerms } from '../../pki/certificates.ts';

export interface SignerTimes {
  /** The longest life of a certificate, and the one of those who ask for none. */
  readonly durationMs: number;
  readonly caExpiryMs: number;
  readonly nowMs: number;
}

/** Certificates begin to be valid a while ago, for clocks that are late. */
const backdateMs = 300_000;
const lifetimeMinMs = 600_000;
/** A certificate that lives shorter than this has its whole life from now on. */
const shortMs = 8 * 3_600_000;

/** Returns what a certificate is good for, and when. Throws if the authority has expired, or will before it is used. */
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
