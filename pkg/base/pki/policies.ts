import type { CertificateDetails } from '../x509/certificate-details.ts';

const anyPolicy = '2.5.29.32.0';

/**
 * Validates the certificate policies of a chain, which starts with its leaf (RFC 5280, 6.1). Kubernetes accepts any
 * policy, so only the last level of the policy tree matters: a chain fails if it requires a policy and has none left.
 */
export function hasValidPolicies(chain: readonly CertificateDetails[]): boolean {
  let expected: ReadonlySet<string> = new Set([anyPolicy]);
  let untilExplicit = chain.length;
  let untilNoMapping = chain.length;
  let untilNoAny = chain.length;
  // From the first certificate without policies on, Go ignores all mappings, including invalid ones.
  let hasPolicyTree = true;
  for (let index = chain.length - 2; index >= 0; index--) {
    const { policyRules: rules, rawIssuer, rawSubject } = chain[index] as CertificateDetails;
    const isSelfIssuedCa = index > 0 && rawIssuer.equals(rawSubject);
    const inherited = rules.policies.includes(anyPolicy) && (untilNoAny > 0 || isSelfIssuedCa) ? expected : [];
    const own = rules.policies.filter((each) => each !== anyPolicy && (expected.has(each) || expected.has(anyPolicy)));
    const valid = new Set([...own, ...inherited]);
    if (index === 0) return valid.size > 0 || (untilExplicit > 1 && rules.requireExplicitPolicy > 0);
    if (rules.policies.length === 0) hasPolicyTree = false;
    const mappings = untilNoMapping > 0 && hasPolicyTree ? rules.mappings : [];
    if (mappings.some(({ from, to }) => from === anyPolicy || to === anyPolicy)) return false;
    const mapped = mappings.filter(({ from }) => valid.has(from) || valid.has(anyPolicy)).map(({ to }) => to);
    for (const { from } of rules.mappings) valid.delete(from);
    expected = new Set([...valid, ...mapped]);
    const step = isSelfIssuedCa ? 0 : 1;
    untilExplicit = Math.min(untilExplicit - step, rules.requireExplicitPolicy);
    untilNoMapping = Math.min(untilNoMapping - step, rules.inhibitPolicyMapping);
    untilNoAny = Math.min(untilNoAny - step, rules.inhibitAnyPolicy);
  }
  return true;
}
