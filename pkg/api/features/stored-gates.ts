import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import type { GateComponent } from './gate.ts';
import { readFeatures } from './read-features.ts';
import { isGateOf } from './switchable-gates.ts';

export interface StoredGates<Value> {
  readonly gates: ReadonlyMap<string, Value>;
  /** One for each gate that was left out. */
  readonly warnings: readonly string[];
}

/**
 * Leaves out the invalid gates of a configuration file, unless `component` checks them. Releases up to 2.2.0 ignored
 * such gates, so existing clusters and snapshots can have them, and must still start.
 */
export function readStoredGates<Value>(
  given: Iterable<readonly [name: string, value: Value]>,
  component: GateComponent,
  version: KubernetesVersion,
): StoredGates<Value> {
  const gates = new Map<string, Value>();
  const warnings: string[] = [];
  for (const [name, value] of given) {
    try {
      readFeatures(new Map([[name, String(value)]]), version);
      gates.set(name, value);
    } catch (err) {
      if (!(err instanceof OptionError)) throw err;
      if (isGateOf(component, name)) {
        gates.set(name, value);
      } else {
        warnings.push(
          `featureGates: ${name}=${String(value)} is ignored, because Kubernetes ${version} does not accept it`,
        );
      }
    }
  }
  return { gates, warnings };
}
