import { isGateOf, isSwitchable, switchableGates } from '../../../api/features/switchable-gates.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';

export const componentNames = [
  'etcd',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-scheduler',
  'kubelet',
  'kube-proxy',
] as const;
export type ComponentName = (typeof componentNames)[number];

/** An extra command-line flag of a component. */
export interface ComponentArg {
  readonly component: ComponentName;
  /** The flag name, without dashes. */
  readonly name: string;
  readonly value: string;
  /** Limits a flag of the kubelet to one node. */
  readonly node?: string;
}

/** A path of the node that a control-plane pod mounts, as in kubeadm's ClusterConfiguration. */
export interface ComponentVolume {
  readonly component: ComponentName;
  readonly name: string;
  readonly hostPath: string;
  readonly mountPath: string;
  readonly readOnly: boolean;
  readonly pathType?: string | undefined;
}

/** Fields to merge into a document of kubeadm's configuration on one node. */
export interface KubeadmPatch {
  /** The document's kind, such as KubeletConfiguration. */
  readonly kind: string;
  readonly node: string;
  readonly fields: JsonObject;
}

/** How the Kubernetes components of a new cluster differ from their defaults. */
export interface ComponentSettings {
  readonly kubernetesVersion?: KubernetesVersion | undefined;
  readonly fastTimers?: boolean | undefined;
  readonly substituteRoot?: boolean | undefined;
  readonly nodeCpus?: string | undefined;
  readonly nodeMemory?: string | undefined;
  readonly featureGates?: Readonly<Record<string, boolean>> | undefined;
  readonly extraArgs?: readonly ComponentArg[] | undefined;
  readonly extraVolumes?: readonly ComponentVolume[] | undefined;
  readonly kubeadmPatches?: readonly KubeadmPatch[] | undefined;
}

/** Returns the value of an extra flag. The last one wins, as on a command line. */
export function lastArg(
  { extraArgs = [] }: ComponentSettings,
  component: ComponentName,
  name: string,
): string | undefined {
  return extraArgs.findLast((arg) => arg.component === component && arg.name === name)?.value;
}

/** The components that take all feature gates. etcd has none. */
const withGates: readonly ComponentName[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kubelet'];

/** Without its API version, a gate would make components wait forever for a resource that is not served. */
function apiVersionsOfGate(name: string): readonly string[] {
  const api = isSwitchable(name) ? switchableGates[name].betaApi : undefined;
  return api === undefined ? [] : [api.groupVersion];
}

/** The flags that make up the setting `fastTimers`. */
export const fastTimersArgs: readonly ComponentArg[] = [
  { component: 'kube-controller-manager', name: 'fast-timers', value: 'true' },
  { component: 'kubelet', name: 'fast-timers', value: 'true' },
];

const substituteRootArg: ComponentArg = { component: 'kubelet', name: 'substitute-root', value: 'true' };

/** Whether the kubelets get `--substitute-root`, from the setting or as an extra flag. */
export function substitutesRoot(settings: ComponentSettings): boolean {
  const value = lastArg(settings, substituteRootArg.component, substituteRootArg.name);
  return value === undefined ? settings.substituteRoot === true : value !== 'false';
}

function nodeSizeArgs({ nodeCpus, nodeMemory }: ComponentSettings): readonly ComponentArg[] {
  const values = Object.entries({ 'machine-cpus': nodeCpus, 'machine-memory': nodeMemory });
  return values.flatMap(([name, value]) => (value === undefined ? [] : { component: 'kubelet', name, value }));
}

/** All extra flags of a component, including its feature gates. */
export function argsOf(
  settings: ComponentSettings,
  component: ComponentName,
  node?: string,
): readonly Pick<ComponentArg, 'name' | 'value'>[] {
  const { featureGates = {}, fastTimers = false, substituteRoot = false } = settings;
  const extraArgs = [
    ...(fastTimers ? fastTimersArgs : []),
    ...(substituteRoot ? [substituteRootArg] : []),
    ...nodeSizeArgs(settings),
    ...(settings.extraArgs ?? []),
  ];
  const gates = Object.entries(featureGates);
  const versions = [...new Set(gates.flatMap(([name, isOn]) => (isOn ? apiVersionsOfGate(name) : [])))];
  // kube-proxy gets only its own gates, because a flag makes its DaemonSet roll out again.
  const own = gates.filter(
    ([name]) => withGates.includes(component) || (component === 'kube-proxy' && isGateOf(component, name)),
  );
  return [
    ...(component === 'kube-apiserver'
      ? versions.map((api) => ({ name: 'runtime-config', value: `${api}=true` }))
      : []),
    ...(own.length > 0
      ? [{ name: 'feature-gates', value: own.map(([name, isOn]) => `${name}=${isOn}`).join(',') }]
      : []),
    ...extraArgs
      .filter((arg) => arg.component === component && (arg.node === undefined || arg.node === node))
      .map(({ name, value }) => ({ name, value })),
  ];
}

/** Returns the Kubernetes feature gates that a patch sets. Those of kubeadm's own documents are not among them. */
export function gatesOfPatch({ kind, fields }: KubeadmPatch): JsonObject | undefined {
  const gates = fields['featureGates'];
  const isComponent = kind === 'KubeletConfiguration' || kind === 'KubeProxyConfiguration';
  return isComponent && isJsonObject(gates) ? gates : undefined;
}

/** Returns the gates of the patches as flags, so that they can be checked like those. */
export function gateFlagsOfPatches(
  patches: readonly KubeadmPatch[] = [],
): readonly Pick<ComponentArg, 'name' | 'value'>[] {
  return patches
    .flatMap((patch) => Object.entries(gatesOfPatch(patch) ?? {}))
    .map(([name, isOn]) => ({ name: 'feature-gates', value: `${name}=${isOn === true}` }));
}
