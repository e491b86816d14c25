import { advice, type Advice, coxswain } from '../../base/advice.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import type { LocalCluster } from '../cluster.ts';
import type { ClusterStatus } from '../drivers/backend.ts';
import { requireFeature } from '../model/contracts/driver-features.ts';
import { hostnameOfNode, kindNameOf } from '../model/contracts/topology.ts';

export function isNodeName(word: string): boolean {
  return /^[mw]\d*-k8s$/.test(word) || kindNameOf(word) !== undefined;
}

/** Returns the named node, or any node if no name is given. Throws unless it is running. */
export function runningNode({ state, nodes }: ClusterStatus, name?: string): ClusterNode {
  const found = nodes.find((node) => (name === undefined ? node.isUp : node.name === name || node.hostname === name));
  if (found?.isUp === true) return found;
  if (name !== undefined && found === undefined && nodes.length > 0)
    throw new ClusterError(
      'not-up',
      `the cluster has no node ${name}`,
      `choose one of ${nodes.map(hostnameOfNode).join(', ')}`,
    );
  throw new ClusterError(
    'not-up',
    `${name === undefined ? 'the cluster' : `the node ${name}`} is not running`,
    state === 'none' ? advice`run ${coxswain('create')}` : advice`run ${coxswain('start')}`,
  );
}

/** Disconnects a node from the network, or reconnects it. Returns a line for the user. */
export async function setNodeLink(cluster: LocalCluster, name: string, isUp: boolean): Promise<Advice> {
  requireFeature(cluster.spec, 'disconnect');
  await runningNode(await cluster.status(), name).setLink?.(isUp);
  return isUp
    ? `Reconnected ${name}.`
    : advice`Disconnected ${name}. Run ${coxswain('connect', name)} to reconnect it.`;
}
