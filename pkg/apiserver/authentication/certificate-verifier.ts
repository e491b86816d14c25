import type { X509Certificate } from 'node:crypto';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { sentIssuers, validChains, type ChainValidity } from '../../base/pki/chains.ts';

const clientAuthUsage = '1.3.6.1.5.5.7.3.2';
const verifiedMax = 2000;
const chainMax = 5;

type Verified = BoundedCache<string, readonly ChainValidity[]>;

/** Results by bundle, which control planes of one process share. */
const verifiedBy = new WeakMap<readonly X509Certificate[], Verified>();

function resultsFor(cas: readonly X509Certificate[]): Verified {
  const known = verifiedBy.get(cas) ?? new BoundedCache(verifiedMax);
  verifiedBy.set(cas, known);
  return known;
}

/**
 * Verifies that a client certificate is valid for client authentication and is signed by a CA in the bundle, directly
 * or through the chain that the client sent. The result is cached by fingerprint; validity dates are checked on every
 * call.
 */
export class CertificateVerifier {
  #cas: readonly X509Certificate[];
  #verified: Verified;
  /** A connection keeps its certificate object, so any number of open connections can do without the bounded cache. */
  #ofConnections = new WeakMap<X509Certificate, readonly ChainValidity[]>();
  constructor(cas: readonly X509Certificate[]) {
    this.#cas = cas;
    this.#verified = resultsFor(cas);
  }

  /** Replaces the bundle, and with it the cached results. */
  replace(cas: readonly X509Certificate[]): void {
    this.#cas = cas;
    this.#verified = resultsFor(cas);
    this.#ofConnections = new WeakMap();
  }

  signed(certificate: X509Certificate): boolean {
    return this.#chains(certificate).length > 0;
  }

  /** Reports whether the certificate and its issuers are valid at the given time. */
  isCurrent(certificate: X509Certificate, nowMs: number): boolean {
    return this.#chains(certificate).some(({ fromMs, toMs }) => fromMs <= nowMs && nowMs <= toMs);
  }

  #chains(certificate: X509Certificate): readonly ChainValidity[] {
    return this.#ofConnections.getOrInsertComputed(certificate, () => this.#byFingerprint(certificate));
  }

  #byFingerprint(certificate: X509Certificate): readonly ChainValidity[] {
    // A client may reconnect with an intermediate that it omitted before.
    const key = [certificate, ...sentIssuers(certificate, chainMax)].map(({ fingerprint256 }) => fingerprint256).join();
    return this.#verified.getOrInsertComputed(key, () =>
      validChains(certificate, this.#cas, { usage: clientAuthUsage, chainMax }),
    );
  }
}
