import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { fixedGates } from './fixed-gates.ts';
import { isOnByDefault, type GateState } from './gate.ts';
import { isImplemented, knownGateState } from './read-features.ts';
import { switchableGateNames } from './switchable-gates.ts';

/** Like upstream's, the help omits stable and deprecated gates. */
const listedStages: Readonly<Partial<Record<GateState, string>>> = { alpha: 'ALPHA', betaOff: 'BETA', beta: 'BETA' };

/** Lists the gates of a version for --help, one on each line. `prefix` is the component, as in "kube:". */
export function featureGateHelp(version: KubernetesVersion, prefix = ''): string {
  const lines = [...switchableGateNames, ...fixedGates.keys()].sort().flatMap((name) => {
    const state = knownGateState(name, version);
    const stage = state && listedStages[state];
    if (stage === undefined) return [];
    const note = isImplemented(name, version) ? '' : ' (no effect)';
    return `${prefix}${name}=true|false (${stage} - default=${isOnByDefault(state)})${note}`;
  });
  return [`Options in Kubernetes ${version} are:`, ...lines].join('\n');
}
