/** Checks the settings of a cluster against each other. It does not look at the host. */
import { isDeepStrictEqual } from 'node:util';
import { compareQuantities } from '../../../api/quantity.ts';
import { advice, type Advice, setting } from '../../../base/advice.ts';
import { OptionError } from '../../../base/option-error.ts';
import { isAtOrBelow, shareNode } from '../config/cluster-settings.ts';
import { lastArg, type ComponentName } from '../config/component-settings.ts';
import { anyBalancer, hostEndOf, isNodeName, type PortMapping } from '../config/port-mappings.ts';
import { apiPort, kindHostname } from '../contracts/topology.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import {
  ipFamilyConflict,
  nodeNetworkConflict,
  podRangeOverlap,
  podRangeSize,
  serviceRangeConflict,
  vagrantNetworkConflict,
} from './range-conflicts.ts';
import { plannedNodes } from './resolve.ts';

/** Flags, with the values that keep nodes from joining. */
const joinBlockers: readonly (readonly [ComponentName, string, (value: string) => boolean])[] = [
  ['kube-apiserver', 'anonymous-auth', (value) => value === 'false'],
  ['kube-apiserver', 'enable-bootstrap-token-auth', (value) => value === 'false'],
  ['kube-controller-manager', 'controllers', (value) => !/(^|,)bootstrap-?signer(-controller)?(,|$)/.test(value)],
  [
    'kube-controller-manager',
    'controllers',
    (value) => /(^|,)-(csr(approv|sign)ing|certificatesigningrequest-(approv|sign)ing-controller)(,|$)/.test(value),
  ],
];

function joinConflict(spec: ClusterSpec): Advice | undefined {
  if (spec.quick === true || plannedNodes(spec).length === 1) return undefined;
  for (const [component, name, blocks] of joinBlockers) {
    const value = lastArg(spec, component, name);
    const fix = name === 'controllers' ? 'keep bootstrapsigner, csrapproving and csrsigning' : 'omit the flag';
    if (value !== undefined && blocks(value))
      return advice`${component}: with --${name}=${value}, no node can join; ${fix}, or use one node (${setting('workers', '0')})`;
  }
  return undefined;
}

function identityConflict(spec: ClusterSpec): Advice | undefined {
  const port = lastArg(spec, 'kube-apiserver', 'secure-port');
  if (port !== undefined && port !== String(apiPort))
    return advice`kube-apiserver: --secure-port must be ${apiPort}; choose the port on the host with ${setting('api-port')}`;
  const renames = spec.extraArgs?.some(
    ({ component, name }) => component === 'kubelet' && name === 'hostname-override',
  );
  return renames === true
    ? 'kubelet: --hostname-override cannot be set, because node names are fixed; omit it'
    : undefined;
}

const isWildcard = (address: string): boolean => address === '0.0.0.0' || address === '::';

function shareHostPort(a: PortMapping, b: Pick<PortMapping, 'hostPort' | 'protocol' | 'listenAddress'>): boolean {
  if (a.hostPort === 0 || a.hostPort !== b.hostPort || a.protocol !== b.protocol) return false;
  return a.listenAddress === b.listenAddress || isWildcard(a.listenAddress) || isWildcard(b.listenAddress);
}

function portConflict({ ports = [], apiPort, registryPort }: ClusterSpec): Advice | undefined {
  const own = { 'the API server': apiPort, 'the registry': registryPort };
  for (const [index, port] of ports.entries()) {
    const [user] =
      Object.entries(own).find(([, hostPort = 0]) =>
        shareHostPort(port, { hostPort, protocol: 'TCP', listenAddress: '127.0.0.1' }),
      ) ?? (ports.slice(0, index).some((other) => shareHostPort(port, other)) ? ['another mapping'] : []);
    if (user !== undefined)
      return advice`${setting('port')}: ${user} also uses ${hostEndOf(port)}; choose another host port`;
  }
  return undefined;
}

function portNodeConflict(spec: ClusterSpec): Advice | undefined {
  const names = plannedNodes(spec).map(({ name }) => name);
  const port = spec.ports?.find(({ node }) => isNodeName(node) && !names.includes(node));
  const shown = (name: string): string =>
    spec.kindName !== undefined && name.endsWith('-k8s') ? kindHostname(spec.kindName, name) : name;
  return (
    port &&
    advice`${setting('port')}: ${hostEndOf(port)} is mapped to ${shown(port.node)}, but the nodes are ${names.map(shown).join(', ')}; name one of them, ${anyBalancer} or NAMESPACE/SERVICE, or change ${setting('workers')}`
  );
}

/** Each node writes its own files here. Through a mount, it would overwrite the host's and those of other nodes. */
const writtenByNodes = [
  ...['/etc/hostname', '/etc/hosts', '/etc/coxswain', '/etc/cni/net.d', '/etc/kubernetes/manifests', '/var/lib/cni'],
  ...['/var/lib/kubelet/pki', '/var/lib/kubelet/pods', '/var/log/pods', '/var/log/containers', '/var/lib/etcd'],
];
/** Nothing can be mounted below these. */
const closedDirectories = ['/proc', '/var/lib/containerd', '/var/lib/etcd'];

function mountConflict(spec: ClusterSpec): Advice | undefined {
  const { mounts = [] } = spec;
  const isShared = plannedNodes(spec).length > 1;
  for (const [index, mount] of mounts.entries()) {
    const { hostPath, nodePath, readOnly } = mount;
    const first = mounts.slice(0, index).find((other) => other.nodePath === nodePath && shareNode(other, mount));
    if (first !== undefined)
      return advice`${setting('mount')}: two mounts use ${nodePath}; give ${first.hostPath} and ${hostPath} their own paths on the nodes`;
    // A single node can keep its CA on the host.
    const written = [
      ...writtenByNodes,
      ...((isShared && mount.node === undefined) || readOnly ? ['/etc/kubernetes/pki'] : []),
    ];
    const needed =
      written.find((own) => isAtOrBelow(own, nodePath)) ?? closedDirectories.find((own) => isAtOrBelow(nodePath, own));
    if (needed !== undefined)
      return advice`${setting('mount')}: cannot mount ${hostPath} at ${nodePath}: each node needs its own ${needed}; choose another path on the nodes, such as /src`;
  }
  return undefined;
}

function volumeConflict({ extraVolumes = [], quick }: ClusterSpec): Advice | undefined {
  for (const [index, { component, name, hostPath, mountPath }] of extraVolumes.entries()) {
    const others = extraVolumes.slice(0, index).filter((other) => other.component === component);
    if (others.some((other) => other.name === name || other.mountPath === mountPath))
      return `${component}: two extraVolumes have the name ${name} or the mountPath ${mountPath}; remove one`;
    if (quick === true && hostPath !== mountPath)
      return advice`${component}: a quick cluster has no pod to mount the volume ${name} in; make its mountPath equal to its hostPath, or omit ${setting('quick')}`;
  }
  return undefined;
}

/** The least that the control plane and the add-ons need, and the most that the kernel can limit. */
function nodeSizeConflict({ nodeCpus, nodeMemory, quick }: ClusterSpec): Advice | undefined {
  const ranges = [
    { flag: 'node-cpus', size: nodeCpus, least: quick === true ? '250m' : '1', most: '4096' },
    { flag: 'node-memory', size: nodeMemory, least: quick === true ? '1Gi' : '2Gi', most: '1Pi' },
  ];
  for (const { flag, size, least, most } of ranges) {
    if (size === undefined || (compareQuantities(size, least) >= 0 && compareQuantities(size, most) <= 0)) continue;
    return advice`${setting(flag)}: must be ${least} to ${most} for this kind of cluster, not ${size}`;
  }
  return undefined;
}

/** Returns the cause and a fix. */
type Rule = (spec: ClusterSpec) => Advice | undefined;

/** Each rule, with the changes of an existing cluster that it applies to. `nodes` stands for additional nodes. */
const rules: readonly (readonly [Rule, ...(keyof ClusterSpec | 'nodes')[]])[] = [
  [ipFamilyConflict],
  [serviceRangeConflict],
  [podRangeOverlap, 'nodes'],
  [nodeNetworkConflict, 'nodes'],
  [(spec) => podRangeSize(spec, plannedNodes(spec).length), 'nodes'],
  [vagrantNetworkConflict],
  [identityConflict],
  [joinConflict, 'nodes'],
  [portConflict, 'ports', 'apiPort', 'registryPort'],
  [portNodeConflict, 'ports', 'workers'],
  [mountConflict, 'mounts'],
  [volumeConflict],
  [nodeSizeConflict],
];

/**
 * Throws an OptionError for the first conflict. With the settings that a cluster had `before`, only the changes are
 * checked, so that a new rule does not keep an existing cluster from starting.
 */
export function checkConflicts(spec: ClusterSpec, before?: ClusterSpec): void {
  const isChanged = (field: keyof ClusterSpec | 'nodes'): boolean =>
    field === 'nodes'
      ? plannedNodes(spec).length > plannedNodes(before ?? {}).length
      : !isDeepStrictEqual(spec[field], before?.[field]);
  for (const [rule, ...fields] of rules) {
    const conflict = before === undefined || fields.some(isChanged) ? rule(spec) : undefined;
    if (conflict !== undefined) throw new OptionError(conflict);
  }
}
