import { isIPv4 } from 'node:net';
import { OptionError } from '../../base/option-error.ts';
import {
  defaultSettings,
  type ClusterSettings,
  type HostMount,
  type RegistryMirror,
} from '../config/cluster-settings.ts';
import type { ComponentSettings } from '../config/component-settings.ts';
import type { PortMapping } from '../config/port-mappings.ts';
import type { Environment } from '../host/host-user.ts';
import { nodeSpecsOf, type NodeSpec } from '../contracts/topology.ts';
import { requireFeatures, type DriverFeature, type DriverName } from '../contracts/driver-features.ts';

/** The add-ons of a new cluster. Each one is a phase `addon/NAME` of `kubeadm init`. */
export const addOnNames = [
  'coredns',
  'kube-proxy',
  'node-network',
  'address-announcer',
  'metrics-server',
  'local-storage',
  'volume-snapshots',
  'ingress',
] as const;

/** The user's settings for a cluster, from flags, a config file or the library. Paths are absolute. */
export interface ClusterSpec extends ComponentSettings {
  readonly driver?: DriverName | undefined;
  readonly controlPlanes?: number | undefined;
  readonly workers?: number | undefined;
  readonly quick?: boolean | undefined;
  readonly allInOne?: boolean | undefined;
  readonly runtime?: 'containerd' | 'docker' | undefined;
  readonly apiPort?: number | undefined;
  readonly podNetworkCidr?: string | undefined;
  /** Add-ons to leave out. */
  readonly disable?: readonly string[] | undefined;
  /** If undefined, COXSWAIN_OFFLINE decides. */
  readonly offline?: boolean | undefined;
  readonly mirrors?: readonly RegistryMirror[] | undefined;
  readonly caFiles?: readonly string[] | undefined;
  readonly registryPort?: number | undefined;
  readonly mounts?: readonly HostMount[] | undefined;
  readonly ports?: readonly PortMapping[] | undefined;
  /** docker: where the node image is built. */
  readonly build?: 'host' | 'container' | undefined;
  /** vagrant: the first three octets of the nodes' addresses. */
  readonly vagrantNetwork?: string | undefined;
}

/** The fields of `base`, replaced by those that `changes` defines. */
export function withChanges(base: ClusterSpec, changes: ClusterSpec): ClusterSpec {
  return { ...base, ...Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined)) };
}

/** The fields that can change after a cluster was created. */
export function changeableFields(spec: ClusterSpec): ClusterSpec {
  const { workers, apiPort, offline, mirrors, caFiles, registryPort, mounts, ports } = spec;
  return { workers, apiPort, offline, mirrors, caFiles, registryPort, mounts, ports };
}

export function settingsOf(spec: ClusterSpec, env: Environment): ClusterSettings {
  const { offline = defaultSettings(env).network.offline, mirrors = [], caFiles = [], mounts = [] } = spec;
  const registry = spec.registryPort === undefined ? {} : { localRegistryPort: spec.registryPort };
  const ofFlags = (spec.extraArgs ?? []).filter(({ name }) => /^(service-cluster-ip-range|cluster-cidr)$/.test(name));
  const given = [spec.podNetworkCidr ?? '', ...ofFlags.flatMap(({ value }) => value.split(','))];
  const clusterRanges = [...new Set(given.filter((range) => /^[\d.]+\/\d+$/.test(range)))];
  const ranges = clusterRanges.length === 0 ? {} : { clusterRanges };
  return { network: { offline, mirrors, caFiles, ...registry, ...ranges }, mounts };
}

/** Returns undefined if the driver decides: an existing cluster keeps its nodes, and a new one gets the default. */
export function nodesOf({ controlPlanes = 1, workers }: ClusterSpec): readonly NodeSpec[] | undefined {
  return controlPlanes === 1 && workers === undefined ? undefined : nodeSpecsOf(controlPlanes, workers ?? 0);
}

function checkRange(flag: string, value: number | undefined, least: number, most: number): void {
  if (value !== undefined && !(Number.isInteger(value) && value >= least && value <= most))
    throw new OptionError(`--${flag}: must be ${least} to ${most}, not ${value}`);
}

function checkPodNetwork(cidr: string): void {
  const [, address = '', bits] = /^(.*)\/(\d{1,2})$/.exec(cidr) ?? [];
  if (!isIPv4(address) || Number(bits) > 24)
    throw new OptionError(`--pod-network-cidr: "${cidr}" is not an IPv4 range of at least /24, such as 10.244.0.0/16`);
}

/** Returns the flags in `spec` that only kubeadm clusters support. */
function kubeadmFlags(spec: ClusterSpec): readonly string[] {
  return [
    ...((spec.controlPlanes ?? 1) === 1 ? [] : ['control-planes']),
    ...(spec.allInOne === true ? ['all-in-one'] : []),
    ...((spec.disable ?? []).length > 0 ? ['disable (--skip-phases)'] : []),
    ...(spec.runtime === 'docker' ? ['runtime'] : []),
  ];
}

/** Returns the settings of `spec` that not every driver supports. */
export function featuresOf(spec: ClusterSpec): readonly DriverFeature[] {
  const used: readonly (readonly [DriverFeature, boolean])[] = [
    ['--control-planes', (spec.controlPlanes ?? 1) !== 1],
    ['--quick', spec.quick === true],
    ['--runtime', spec.runtime === 'docker'],
    ['--disable', (spec.disable ?? []).length > 0],
    ['--pod-network-cidr', spec.podNetworkCidr !== undefined],
    ['--feature-gates', Object.keys(spec.featureGates ?? {}).length > 0],
    ['--arg', (spec.extraArgs ?? []).length > 0],
    ['--mount', (spec.mounts ?? []).length > 0],
    ['--port', (spec.ports ?? []).length > 0],
    ['--mirror', (spec.mirrors ?? []).length > 0],
    ['--ca', (spec.caFiles ?? []).length > 0],
    ['--registry', spec.registryPort !== undefined],
  ];
  return used.flatMap(([feature, isUsed]) => (isUsed ? [feature] : []));
}

/** Throws an OptionError for a value out of range, or one that the kind of cluster lacks. See also `checkConflicts`. */
export function checkSpec(spec: ClusterSpec): void {
  const { controlPlanes = 1, disable = [], extraArgs = [] } = spec;
  if (![1, 3, 5].includes(controlPlanes))
    throw new OptionError(
      `--control-planes: must be 1, 3 or 5, not ${controlPlanes}; an even number of etcd members tolerates no more failures than one member fewer`,
    );
  checkRange('workers', spec.workers, 0, 20);
  checkRange('api-port', spec.apiPort, 1, 65535);
  checkRange('registry', spec.registryPort, 1, 65535);
  if (spec.apiPort !== undefined && spec.apiPort === spec.registryPort)
    throw new OptionError(`--registry: port ${spec.apiPort} is the API server's`);
  if (spec.podNetworkCidr !== undefined) checkPodNetwork(spec.podNetworkCidr);
  const unknown = disable.find((name) => !(addOnNames as readonly string[]).includes(name));
  if (unknown !== undefined)
    throw new OptionError(`unknown add-on "${unknown}"; valid add-ons are ${addOnNames.join(', ')}`);
  if (disable.includes('kube-proxy') && extraArgs.some(({ component }) => component === 'kube-proxy'))
    throw new OptionError('--arg: kube-proxy is disabled, so it takes no flags');
  // kubeadm passes the kubelet's flags through a shell variable.
  const unsafe = extraArgs.find(({ component, value }) => component === 'kubelet' && /[\s"'`$\\]/.test(value));
  if (unsafe !== undefined)
    throw new OptionError(`--arg: the value of the kubelet's --${unsafe.name} cannot contain spaces, quotes, $ or \\`);
  const [ofKubeadm] = spec.quick === true ? kubeadmFlags(spec) : [];
  if (ofKubeadm !== undefined)
    throw new OptionError(`--${ofKubeadm}: a quick cluster does not support this; omit this flag or --quick`);
  if (spec.driver !== undefined) requireFeatures(spec.driver, ...featuresOf(spec));
}

/** Throws if `spec` has a setting that a snapshot determines. */
export function checkRestorable(spec: ClusterSpec): void {
  const fixed = {
    'control-planes': spec.controlPlanes,
    quick: spec.quick,
    'all-in-one': spec.allInOne,
    runtime: spec.runtime,
    'pod-network-cidr': spec.podNetworkCidr,
    disable: spec.disable,
    'feature-gates': spec.featureGates,
    arg: spec.extraArgs,
  };
  const [flag] = Object.entries(fixed).find(([, value]) => value !== undefined) ?? [];
  if (flag !== undefined)
    throw new OptionError(
      `--${flag}: the snapshot determines this setting; omit it (as a flag, or in the config file) or --from`,
    );
}
