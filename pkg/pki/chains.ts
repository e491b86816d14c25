import type { X509Certificate } from 'node:crypto';
import { certificateDetails, type CertificateDetails } from './certificate-details.ts';
import { nameConstraintViolation } from './name-constraints.ts';

/** The inclusive period in which all certificates of a chain are valid. */
export interface ChainValidity {
  readonly fromMs: number;
  readonly toMs: number;
}

interface Link {
  readonly certificate: X509Certificate;
  readonly facts: CertificateDetails;
}

/** Go's limit on signature checks while building chains. */
const signatureChecksMax = 100;
const rsaBitsMin = 1024;
const anyUsage = '2.5.29.37.0';
/** MD5 and SHA-1 with RSA, DSA and elliptic curves: their signatures can be forged. */
const brokenSignatures: ReadonlySet<string> = new Set([
  '1.2.840.113549.1.1.2',
  '1.2.840.113549.1.1.4',
  '1.2.840.113549.1.1.5',
  '1.2.840.10040.4.3',
  '1.2.840.10045.4.1',
]);

/**
 * Returns the valid chains from a certificate to a trusted CA, by the rules of Go's crypto/x509: signatures, basic
 * constraints, path length, extended key usages, name constraints and critical extensions. The caller checks dates,
 * since only they change over time. Up to `chainMax` intermediates that the peer sent are found through
 * `issuerCertificate`.
 */
export function validChains(
  certificate: X509Certificate,
  authorities: readonly X509Certificate[],
  { usage, chainMax }: { readonly usage: string; readonly chainMax: number },
): readonly ChainValidity[] {
  const first = linkOf(certificate);
  const known = authorities.some((ca) => ca.fingerprint256 === certificate.fingerprint256);
  const search = { authorities, sent: sentIssuers(certificate, chainMax), signaturesLeft: signatureChecksMax };
  const chains = known ? [[first]] : extend([first], search);
  return chains.filter((chain) => isSound(chain, usage)).map(validityOf);
}

/** Returns the first `max` certificates that the peer sent after its own. */
export function sentIssuers(certificate: X509Certificate, max: number): readonly X509Certificate[] {
  const sent: X509Certificate[] = [];
  for (let next = certificate.issuerCertificate; next !== undefined && sent.length < max; next = next.issuerCertificate)
    sent.push(next);
  return sent;
}

const linkOf = (certificate: X509Certificate): Link => ({ certificate, facts: certificateDetails(certificate) });

interface Search {
  readonly authorities: readonly X509Certificate[];
  /** In any order, and possibly with certificates that belong to no chain. */
  readonly sent: readonly X509Certificate[];
  signaturesLeft: number;
}

function extend(chain: readonly Link[], search: Search): readonly (readonly Link[])[] {
  const last = chain.at(-1);
  if (last === undefined) return [];
  const issuers = (candidates: readonly X509Certificate[]): readonly Link[] =>
    candidates
      // Not checkIssued: a renewed CA can have another key identifier for the same key.
      .filter(
        (candidate) =>
          last.certificate.issuer === candidate.subject &&
          !chain.some((link) => link.certificate.fingerprint256 === candidate.fingerprint256) &&
          search.signaturesLeft-- > 0 &&
          last.certificate.verify(candidate.publicKey),
      )
      .map(linkOf)
      .filter(({ facts }) => facts.subject.equals(last.facts.issuer));
  return [
    ...issuers(search.authorities).map((link) => [...chain, link]),
    ...issuers(search.sent).flatMap((link) => (link.facts.isCa ? extend([...chain, link], search) : [])),
  ];
}

function isSound(chain: readonly Link[], usage: string): boolean {
  return chain.every(({ certificate, facts }, i) => {
    const below = chain.slice(0, i);
    return (
      facts.unknownCritical.length === 0 &&
      !certificate.serialNumber.startsWith('-') &&
      (certificate.publicKey.asymmetricKeyDetails?.modulusLength ?? rsaBitsMin) >= rsaBitsMin &&
      (facts.usages?.some((own) => own === usage || own === anyUsage) ?? true) &&
      // The last certificate is a trust anchor, so its signature is irrelevant.
      (i === chain.length - 1 || !brokenSignatures.has(facts.signatureAlgorithm)) &&
      (i === 0 || (facts.signsCertificates && (facts.isCa || facts.version < 3))) &&
      (facts.pathLength === undefined || i - 1 <= facts.pathLength) &&
      below.every((link) => nameConstraintViolation(facts, link.facts) === undefined)
    );
  });
}

function validityOf(chain: readonly Link[]): ChainValidity {
  return {
    fromMs: Math.max(...chain.map(({ certificate }) => Date.parse(certificate.validFrom))),
    toMs: Math.min(...chain.map(({ certificate }) => Date.parse(certificate.validTo))),
  };
}
