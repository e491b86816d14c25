import type { Features } from '../api/features/features.ts';
import { readFeatures } from '../api/features/read-features.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';

/** The gates that kube-proxy checks. */
const proxyGates: readonly string[] = ['KubeProxyIPVS', 'NativeHistograms'];

/** Reads the feature gates, and checks the proxy mode against them. Gates of other components cause a warning. */
export function proxyFeatures(
  gates: ReadonlyMap<string, string>,
  mode: string,
  version: KubernetesVersion,
): { readonly features: Features; readonly warnings: readonly string[] } {
  const { features } = readFeatures(new Map([...gates].filter(([name]) => proxyGates.includes(name))), version);
  const warnings = [...gates.keys()]
    .filter((name) => !proxyGates.includes(name))
    .map((name) => `the feature gate ${name} has no effect on kube-proxy`);
  if (!features.atLeast('1.37')) return { features, warnings };
  if (mode === 'ipvs' && !features.enabled('KubeProxyIPVS'))
    throw new OptionError('mode: "ipvs" needs the feature gate KubeProxyIPVS');
  if (mode === 'ipvs') warnings.push('the ipvs mode is deprecated; use nftables, or iptables on older kernels');
  if (mode === '') warnings.push('no proxy mode is set; the default will change from iptables to nftables');
  return { features, warnings };
}
