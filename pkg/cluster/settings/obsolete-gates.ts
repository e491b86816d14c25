import { isObsoleteGate } from '../../api/features/former-gates.ts';
import type { JsonValue } from '../../base/json.ts';
import { gatesOfPatch, type ComponentArg, type KubeadmPatch } from '../config/component-settings.ts';
import type { ClusterSpec } from './cluster-spec.ts';

/**
 * Removes the gates that the oldest supported version rejects from settings that were written for an earlier one, and
 * adds one warning that names them.
 */
export function withoutObsoleteGates(spec: ClusterSpec, warnings: string[]): ClusterSpec {
  const dropped = new Set<string>();
  const keeps = (name: string, isOn: boolean): boolean => {
    if (!isObsoleteGate(name, isOn)) return true;
    dropped.add(`${name}=${isOn}`);
    return false;
  };
  const filterMap = <Value extends JsonValue | undefined>(gates: Readonly<Record<string, Value>>) =>
    Object.fromEntries(Object.entries(gates).filter(([name, value]) => keeps(name, value === true)));
  const filterArg = (arg: ComponentArg): readonly ComponentArg[] => {
    if (arg.name !== 'feature-gates' || arg.component === 'etcd') return [arg];
    const pairs = arg.value.split(',').filter((pair) => {
      const [name = '', value = ''] = pair.split('=');
      return keeps(name.trim(), /^\s*[1tT]/.test(value));
    });
    return pairs.length === 0 ? [] : [{ ...arg, value: pairs.join(',') }];
  };
  const filterPatch = (patch: KubeadmPatch): KubeadmPatch => {
    const gates = gatesOfPatch(patch);
    if (gates === undefined) return patch;
    return { ...patch, fields: { ...patch.fields, featureGates: filterMap(gates) } };
  };
  const filtered = {
    ...spec,
    featureGates: spec.featureGates && filterMap(spec.featureGates),
    extraArgs: spec.extraArgs?.flatMap(filterArg),
    kubeadmPatches: spec.kubeadmPatches?.map(filterPatch),
  };
  if (dropped.size > 0) {
    warnings.push(
      `Kubernetes ${spec.kubernetesVersion} has removed or locked these feature gates, so they are ignored: ${[...dropped].join(', ')}`,
    );
  }
  return filtered;
}
