import { findKubernetesVersion, unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { balancerPool, isControlPlane, type NodeService } from '../contracts/topology.ts';
import type { ClusterNode } from '../contracts/node.ts';

/** The file on the node that persists objects and keys between starts. */
const stateFile = '/var/lib/coxswain/state.tar';
export const adminFile = '/etc/kubernetes/admin.conf';
/** The administrator's kubeconfig for processes outside the node. `adminFile` points to the node's loopback address. */
export const externalAdminFile = '/etc/kubernetes/lab-admin.conf';
export const controlSocket = '/run/coxswain.sock';
export const logFile = '/var/log/single-node.log';

const versionFlag = '--kubernetes-version=';

export function versionOfQuickFlags(flags: readonly string[]): KubernetesVersion {
  const value = flags.find((flag) => flag.startsWith(versionFlag))?.slice(versionFlag.length);
  return findKubernetesVersion(value ?? '') ?? unrecordedVersion;
}

export function withQuickVersion(flags: readonly string[], version: KubernetesVersion): readonly string[] {
  const others = flags.filter((flag) => !flag.startsWith(versionFlag));
  return [...others, `${versionFlag}${version}`];
}

/** The kubeconfig that a worker waits for. It is not kubelet.conf, where release 1.36.0 left an admin certificate. */
export const joinFile = '/etc/kubernetes/node.conf';

/** Returns the only service of a quick node apart from its container runtime. */
export function singleNodeService(
  flags: readonly string[],
  node: Pick<ClusterNode, 'name' | 'ip' | 'ipv6'>,
): NodeService {
  const controls = [
    `--state=${stateFile}`,
    `--control-socket=${controlSocket}`,
    `--load-balancer-addresses=${balancerPool(node)}`,
  ];
  const own = isControlPlane(node) ? controls : [`--join=${joinFile}`];
  const completeFlags = withQuickVersion(flags, versionOfQuickFlags(flags));
  return {
    name: 'single-node',
    command: ['coxswain', 'single-node', `--node-name=${node.name}`, ...own, ...completeFlags],
  };
}
