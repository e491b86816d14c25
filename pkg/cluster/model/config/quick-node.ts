import { balancerPool, hostnameOfNode, isControlPlane, type NodeService } from '../contracts/topology.ts';
import type { ClusterNode } from '../contracts/node.ts';

/** The name of a node that no driver has named. */
export const defaultNodeName = 'node-1';

/** The file on the node that persists objects and keys between starts. */
export const quickStateFile = '/var/lib/coxswain/state.tar';
export const adminFile = '/etc/kubernetes/admin.conf';
/** The administrator's kubeconfig for processes outside the node. `adminFile` points to the node's loopback address. */
export const externalAdminFile = '/etc/kubernetes/lab-admin.conf';
export const controlSocket = '/run/coxswain.sock';
export const logFile = '/var/log/single-node.log';

/** The kubeconfig that a worker waits for. */
export const joinFile = '/etc/kubernetes/node.conf';

/** Returns the only service of a quick node apart from its container runtime. */
export function singleNodeService(
  flags: readonly string[],
  node: Pick<ClusterNode, 'name' | 'hostname' | 'ip' | 'ipv6'>,
): NodeService {
  const controls = [
    `--state=${quickStateFile}`,
    `--control-socket=${controlSocket}`,
    `--load-balancer-addresses=${balancerPool(node)}`,
  ];
  const own = isControlPlane(node) ? controls : [`--join=${joinFile}`];
  return {
    name: 'single-node',
    command: ['coxswain', 'single-node', `--node-name=${hostnameOfNode(node)}`, ...own, ...flags],
  };
}

/** In a node that is a container, this file lists the ports that are open for load balancers. */
export const balancerPortsFile = '/run/load-balancer-ports.json';
