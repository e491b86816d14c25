/** The path on kube-proxy's metrics port that returns the version of its rules, or nothing while it is writing them. */
export const rulesVersionPath = '/rulesVersion';
/** The socket in the ingress controller's --proxy-dir that answers in the same way. */
export const rulesVersionSocket = 'rules-version.sock';

/**
 * Identifies a state of all Services and EndpointSlices by their resource versions. Every write has a higher version
 * than any before it, so a later state differs in its count or in its sum.
 */
export function rulesVersion(resourceVersions: readonly (string | number)[]): string {
  const sum = resourceVersions.reduce<bigint>((total, version) => total + BigInt(version), 0n);
  return `${resourceVersions.length}-${sum}`;
}
