import type { Features } from '../api/features/features.ts';
import { readFeatures } from '../api/features/read-features.ts';
import { isGateOf } from '../api/features/switchable-gates.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';

/** Reads the feature gates, and checks the proxy mode against them. Gates of other components cause a warning. */
export function proxyFeatures(
  gates: ReadonlyMap<string, string>,
  mode: string,
  version: KubernetesVersion,
): { readonly features: Features; readonly warnings: readonly string[] } {
  const { features } = readFeatures(gates, version);
  const warnings = [...gates.keys()]
    .filter((name) => !isGateOf('kube-proxy', name))
    .map((name) => `the feature gate ${name} has no effect on kube-proxy`);
  if (!features.atLeast('1.37')) return { features, warnings };
  if (mode === 'ipvs' && !features.enabled('KubeProxyIPVS'))
    throw new OptionError('mode: "ipvs" needs the feature gate KubeProxyIPVS');
  if (mode === 'ipvs') warnings.push('the ipvs mode is deprecated; use nftables, or iptables on older kernels');
  if (mode === '') warnings.push('no proxy mode is set; the default will change from iptables to nftables');
  return { features, warnings };
}
