import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';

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

/** kube-proxy gets only its own gates, because a flag makes its DaemonSet roll out again. */
const proxyGates: readonly string[] = ['KubeProxyIPVS', 'NativeHistograms'];

/** API versions that a gate needs. Without them, components would wait forever for a resource that is not served. */
const versionsOfGates: Readonly<Record<string, string>> = {
  ClusterTrustBundle: 'certificates.k8s.io/v1beta1',
  DRADeviceTaintRules: 'resource.k8s.io/v1beta2',
  PodCertificateRequest: 'certificates.k8s.io/v1beta1',
  StorageVersionMigrator: 'storagemigration.k8s.io/v1beta1',
};

/** All extra flags of a component, including its feature gates. */
export function argsOf(
  settings: ComponentSettings,
  component: ComponentName,
  node?: string,
): readonly Pick<ComponentArg, 'name' | 'value'>[] {
  const { featureGates = {}, extraArgs = [] } = settings;
  const gates = Object.entries(featureGates);
  const versions = [...new Set(gates.flatMap(([name, isOn]) => (isOn ? (versionsOfGates[name] ?? []) : [])))];
  const own = gates.filter(
    ([name]) => withGates.includes(component) || (component === 'kube-proxy' && proxyGates.includes(name)),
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
