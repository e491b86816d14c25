/** Stops, starts and pauses single nodes, for tests of node failures. */
import { SystemClock } from '../../base/clock.ts';
import type { ClusterHost } from '../drivers/backend.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../model/contracts/node.ts';
import { Progress } from '../model/contracts/progress.ts';
import { hostnameOfNode } from '../model/contracts/topology.ts';
import type { LocalCluster } from '../cluster.ts';
import { stopWorkloads } from '../modes/shutdown/stop-workloads.ts';

export interface NodeStop extends Pick<ClusterHost, 'bundle'> {
  /** How long the pods get to exit. */
  readonly graceMs: number;
}

/** A stopped cluster lists no nodes. */
async function findNodes(cluster: LocalCluster, names: readonly string[]): Promise<readonly ClusterNode[]> {
  return (await cluster.status()).nodes.filter(({ name }) => names.includes(name));
}

async function powerOff(nodes: readonly ClusterNode[], { bundle, graceMs }: NodeStop): Promise<void> {
  const running = nodes.filter(({ isUp, isPaused }) => isUp && isPaused !== true);
  if (graceMs > 0 && running.length > 0) {
    const print = (): void => undefined;
    const options = { bundle, print, progress: new Progress(print), clock: new SystemClock() };
    await stopWorkloads(running, options, Number.isFinite(graceMs) ? AbortSignal.timeout(graceMs) : undefined);
  }
  for (const node of nodes) await node.powerOff();
}

/** With its last node, the whole cluster stops, which frees its ports on the host. */
export function powerOffNodes(cluster: LocalCluster, names: readonly string[], stop: NodeStop): Promise<void> {
  return cluster.locked(async () => {
    await powerOff(await findNodes(cluster, names), stop);
    if ((await cluster.status()).state === 'stopped') await cluster.stop({ force: true });
  });
}

/**
 * Boots nodes without waiting until they are Ready. With `stop`, it powers them off first. Returns false if the whole
 * cluster is stopped, because its nodes then cannot start on their own.
 */
export function powerOnNodes(cluster: LocalCluster, names: readonly string[], stop?: NodeStop): Promise<boolean> {
  return cluster.locked(async () => {
    const nodes = await findNodes(cluster, names);
    if (stop !== undefined) await powerOff(nodes, stop);
    for (const node of nodes) await node.powerOn();
    return nodes.length > 0;
  });
}

export function setNodePaused(cluster: LocalCluster, node: ClusterNode, isPaused: boolean): Promise<void> {
  return cluster.locked(() => {
    if (node.setPaused !== undefined) return node.setPaused(isPaused);
    const problem = `the ${cluster.spec.driver} driver cannot pause ${hostnameOfNode(node)}`;
    throw new ClusterError('command-failed', problem, 'stop the node instead');
  });
}
