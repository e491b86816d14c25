import type { X509Certificate } from 'node:crypto';
import { detailsOf } from '../crypto/parse-certificates.ts';
import { attempt } from '../errors.ts';
import type { CertificateDetails } from '../x509/certificate-details.ts';
import { isWeakKey, signatureError } from './keys.ts';
import { meetsNameConstraints } from './name-constraints.ts';
import { hasValidPolicies } from './policies.ts';

/** The inclusive period in which all certificates of a chain are valid. */
export interface ChainValidity {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Starts with the leaf. */
type Chain = readonly CertificateDetails[];

/** Go's limit on signature checks while building chains. */
const signatureChecksMax = 100;
const anyUsage = '2.5.29.37.0';

/**
 * Returns the valid chains from a certificate to a trusted CA, by the rules of Go's crypto/x509: signatures, basic
 * constraints, path length, extended key usages, name constraints, policies and critical extensions. The caller checks
 * dates, since only they change over time. Up to `chainMax` intermediates that the peer sent are found through
 * `issuerCertificate`. If the peer sent a malformed certificate, no chain is valid.
 */
export function validChains(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
  { usage, chainMax }: { readonly usage: string; readonly chainMax: number },
): readonly ChainValidity[] {
  const sent = sentIssuers(certificate, chainMax);
  if (attempt(() => [certificate, ...sent].map(detailsOf)) === undefined) return [];
  const leaf = detailsOf(certificate);
  // Go's TLS handshake rejects these keys.
  if (leaf.publicKey.type === undefined || attempt(() => isWeakKey(certificate.publicKey)) !== false) return [];
  const known = authorities.some((ca) => ca.fingerprint256 === certificate.fingerprint256);
  const chains = known ? [[leaf]] : extend([leaf], { authorities, sent, signaturesLeft: signatureChecksMax });
  return chains.filter((chain) => isSound(chain, usage)).map(validityOf);
}

/** Returns the first `max` certificates that the peer sent after its own. */
export function sentIssuers(certificate: X509Certificate, max: number): readonly X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (let next = certificate.issuerCertificate; next !== undefined && sent.length < max; next = next.issuerCertificate)
    sent.push(next);
  return sent;
}

interface Search {
  readonly authorities: readonly X509Certificate[];
  /** In any order, and possibly with certificates that belong to no chain. */
  readonly sent: readonly X509Certificate[];
  signaturesLeft: number;
}

function extend(chain: Chain, search: Search): readonly Chain[] {
  const { rawIssuer, signature } = chain.at(-1) as CertificateDetails;
  if (signature.algorithm?.digest === 'sha1') return [];
  // Key identifiers are not compared: a renewed CA can have another one for the same key.
  const isIssuer = (candidate: X509Certificate): boolean => {
    const details = detailsOf(candidate);
    return (
      details.rawSubject.equals(rawIssuer) &&
      !chain.some((link) => isSameEntity(link, details)) &&
      search.signaturesLeft-- > 0 &&
      attempt(() => signatureError(signature, candidate.publicKey) === undefined) === true
    );
  };
  const issuers = (candidates: readonly X509Certificate[]): Chain => candidates.filter(isIssuer).map(detailsOf);
  return [
    ...issuers(search.authorities).map((link) => [...chain, link]),
    ...issuers(search.sent).flatMap((link) => (link.isCa ? extend([...chain, link], search) : [])),
  ];
}

/** Ends loops among CAs that have signed each other. */
const isSameEntity = (a: CertificateDetails, b: CertificateDetails): boolean =>
  a.rawSubject.equals(b.rawSubject) &&
  a.publicKey.bytes.equals(b.publicKey.bytes) &&
  a.rawNames?.toString('hex') === b.rawNames?.toString('hex');

function isSound(chain: Chain, usage: string): boolean {
  const allows = ({ nameConstraints, ...link }: CertificateDetails, index: number): boolean =>
    !link.hasUnhandledExtension &&
    (link.usages.length === 0 || link.usages.some((own) => own === usage || own === anyUsage)) &&
    (index === 0 || (link.signsCertificates && (link.isCa || link.version < 3))) &&
    index - 1 <= link.pathLength &&
    (nameConstraints === undefined ||
      chain.slice(0, index).every(({ names }) => meetsNameConstraints(names, nameConstraints)));
  return chain.every(allows) && hasValidPolicies(chain);
}

function validityOf(chain: Chain): ChainValidity {
  return {
    fromMs: Math.max(...chain.map(({ notBeforeMs }) => notBeforeMs)),
    toMs: Math.min(...chain.map(({ notAfterMs }) => notAfterMs)),
  };
}
