/** A kind file without an image was written for the default version of its time, whose gates may have been removed. */
import { fixedGates } from '../../../api/features/fixed-gates.ts';
import { gateStateIn, isOnByDefault } from '../../../api/features/gate.ts';
import { kubernetesVersions, newestKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { gatesOfPatch, type ComponentArg, type KubeadmPatch } from '../config/component-settings.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { unlessEmpty, type Translation } from './kind-translation.ts';

/** The usual gates of kind files whose features were stable, and their gates removed, before the oldest version. */
const earlierGates = new Set([
  'APIPriorityAndFairness',
  'CSIInlineVolume',
  'CSIStorageCapacity',
  'EndpointSlice',
  'EndpointSliceProxying',
  'EphemeralContainers',
  'GRPCContainerProbe',
  'GenericEphemeralVolume',
  'IPv6DualStack',
  'MixedProtocolLBService',
  'PodSecurity',
  'ServerSideApply',
  'ServiceAccountIssuerDiscovery',
  'TTLAfterFinished',
  'TokenRequest',
  'TokenRequestProjection',
  'ValidatingAdmissionPolicy',
  'VolumeSnapshotDataSource',
]);

/** Whether the newest version has removed the gate, and always has its feature. */
function isGraduated(gate: string): boolean {
  if (earlierGates.has(gate)) return true;
  const history = fixedGates.get(gate) ?? {};
  const lastState = kubernetesVersions.map((version) => gateStateIn(history, version)).findLast(Boolean);
  return gateStateIn(history, newestKubernetesVersion) === undefined && isOnByDefault(lastState);
}

/** Adds a warning for a gate that is not needed. */
function isNeeded(gate: string, isOn: boolean, result: Translation): boolean {
  if (!isOn || !isGraduated(gate)) return true;
  result.warnings.push(`the feature gate ${gate} is not needed: Kubernetes has removed the gate, and has the feature`);
  return false;
}

function neededGates<Value>(gates: Readonly<Record<string, Value>>, result: Translation): Record<string, Value> {
  return Object.fromEntries(Object.entries(gates).filter(([gate, value]) => isNeeded(gate, value === true, result)));
}

/** Returns no flag if it has no gate left. */
function neededArgs(arg: ComponentArg, result: Translation): readonly ComponentArg[] {
  if (arg.name !== 'feature-gates') return [arg];
  const pairs = arg.value.split(',').filter((pair) => {
    const [gate = '', value = ''] = pair.split('=').map((part) => part.trim());
    return isNeeded(gate, value.toLowerCase() === 'true', result);
  });
  return pairs.length === 0 ? [] : [{ ...arg, value: pairs.join(',') }];
}

function neededPatch(patch: KubeadmPatch, result: Translation): KubeadmPatch {
  const gates = gatesOfPatch(patch);
  if (gates === undefined) return patch;
  return { ...patch, fields: { ...patch.fields, featureGates: neededGates(gates, result) } };
}

/** Leaves out the gates whose features are always on, from `featureGates`, from flags and from components' files. */
export function withoutGraduatedGates(spec: ClusterSpec, result: Translation): ClusterSpec {
  const { featureGates = {}, extraArgs = [], kubeadmPatches } = spec;
  const gates = neededGates(featureGates, result);
  return {
    ...spec,
    featureGates: Object.keys(gates).length === 0 ? undefined : gates,
    extraArgs: unlessEmpty(extraArgs.flatMap((arg) => neededArgs(arg, result))),
    kubeadmPatches: kubeadmPatches?.map((patch) => neededPatch(patch, result)),
  };
}
