const kubeletLabels = new Set([
  'kubernetes.io/hostname',
  'kubernetes.io/os',
  'kubernetes.io/arch',
  'beta.kubernetes.io/os',
  'beta.kubernetes.io/arch',
  'node.kubernetes.io/instance-type',
  'beta.kubernetes.io/instance-type',
  'topology.kubernetes.io/zone',
  'topology.kubernetes.io/region',
  'failure-domain.beta.kubernetes.io/zone',
  'failure-domain.beta.kubernetes.io/region',
]);

/**
 * Reports whether a kubelet may not set the label: labels that isolate nodes, and all prefixes of the Kubernetes
 * project except those for kubelets.
 */
export function isRestrictedNodeLabel(key: string): boolean {
  const slash = key.indexOf('/');
  if (slash < 0) return false;
  const prefix = key.slice(0, slash);
  const under = (domain: string): boolean => prefix === domain || prefix.endsWith(`.${domain}`);
  if (under('node-restriction.kubernetes.io')) return true;
  if (kubeletLabels.has(key) || under('kubelet.kubernetes.io') || under('node.kubernetes.io')) return false;
  return under('kubernetes.io') || under('k8s.io');
}
