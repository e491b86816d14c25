import type { X509Certificate } from 'node:crypto';
import { BoundedCache } from '../../base/bounded-cache.ts';
import { sentIssuers, validChains, type ChainValidity } from '../../pki/chains.ts';

const clientAuthUsage = '1.3.6.1.5.5.7.3.2';
const verifiedMax = 2000;
const chainMax = 5;

type Verified = BoundedCache<string, readonly ChainValidity[]>;

/** Results by bundle, which control planes of one process share. */
const verifiedBy = new WeakMap<readonly X509Certificate[], Verified>();

function resultsFor(authorities: readonly X509Certificate[]): Verified {
  const known = verifiedBy.get(authorities) ?? new BoundedCache(verifiedMax);
  verifiedBy.set(authorities, known);
  return known;
}

/**
 * Verifies that a client certificate is signed by an authority of the bundle, directly or through the chain that the
 * client sent, and is meant for clients. The result is cached by fingerprints; dates are checked separately, every time.
 */
export class CertificateVerifier {
  #authorities: readonly X509Certificate[];
  #verified: Verified;
  constructor(authorities: readonly X509Certificate[]) {
    this.#authorities = authorities;
    this.#verified = resultsFor(authorities);
  }

  /** Replaces the bundle, and with it the cached results. */
  replace(authorities: readonly X509Certificate[]): void {
    this.#authorities = authorities;
    this.#verified = resultsFor(authorities);
  }

  signed(certificate: X509Certificate): boolean {
    return this.#chains(certificate).length > 0;
  }

  /** Whether the certificate and the authorities above it are valid at this time. */
  isCurrent(certificate: X509Certificate, nowMs: number): boolean {
    return this.#chains(certificate).some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs <= toMs);
  }

  #chains(certificate: X509Certificate): readonly ChainValidity[] {
    // A client may come back with the issuer that it did not send before.
    const key = [certificate, ...sentIssuers(certificate, chainMax)].map(({ fingerprint256 }) => fingerprint256).join();
    const known = this.#verified.get(key);
    if (known !== undefined) return known;
    const chains = this.#read(certificate);
    this.#verified.set(key, chains);
    return chains;
  }

  #read(certificate: X509Certificate): readonly ChainValidity[] {
    try {
      return validChains(certificate, this.#authorities, { usage: clientAuthUsage, chainMax });
    } catch {
      // OpenSSL has read it, but it is not what RFC 5280 describes.
      return [];
    }
  }
}
