import type { Node } from '../../generated/types/core-v1.ts';
import { ClusterView, newlyWaiting } from './outcome/cluster-view.ts';
import { comparePods, refusedPods } from './outcome/compare.ts';
import { drainFlags } from './outcome/drain-flags.ts';
import { blockedPods } from './outcome/blocked-pods.ts';
import { notesOn } from './outcome/notes.ts';
import type { Outcome, UpgradedNode } from './outcome/outcome.ts';
import { type CommandEnvironment, longPatienceMs, shortPatienceMs, type Simulation } from './simulation/simulation.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
const isControlPlane = ({ metadata }: Node): boolean => metadata.labels?.[controlPlaneLabel] !== undefined;

/** Sorts control plane nodes first, because a kubelet must not be newer than the API server. */
function inOrder(nodes: readonly Node[]): readonly Node[] {
  return [...nodes].sort(
    (a, b) =>
      Number(isControlPlane(b)) - Number(isControlPlane(a)) ||
      (a.metadata.name ?? '').localeCompare(b.metadata.name ?? '', 'en', { numeric: true }),
  );
}

/** Drains and uncordons a node, as an upgrade does. If the drain fails, the upgrade continues with the next node. */
async function upgradeNode(simulation: Simulation, node: Node, environment: CommandEnvironment): Promise<UpgradedNode> {
  const { name = '' } = node.metadata;
  simulation.gaps.begin();
  const before = new ClusterView(simulation.snapshot());
  const { exitCode, evictions } = await simulation.run(['drain', name, ...drainFlags], environment, shortPatienceMs);
  const away = new ClusterView(simulation.snapshot());
  const blocked = blockedPods(before, away, evictions.refused);
  const waiting = newlyWaiting(before, away);
  if (node.spec.unschedulable !== true) await simulation.run(['uncordon', name], environment, shortPatienceMs);
  const { lasting, passing } = simulation.gaps.found;
  return {
    name,
    drained: exitCode === 0,
    blocked,
    waiting,
    services: { noEndpoints: lasting, interrupted: passing },
  };
}

/** Simulates upgrading the nodes one at a time. */
export async function simulateUpgrade(
  simulation: Simulation,
  environment: CommandEnvironment,
  webhooks: readonly string[],
): Promise<Outcome> {
  await simulation.settle(longPatienceMs);
  const before = new ClusterView(simulation.snapshot());
  const order = inOrder(before.list<Node>('nodes'));
  const nodes: UpgradedNode[] = [];
  for (const [at, node] of order.entries()) {
    environment.progress?.(`simulating the upgrade of ${node.metadata.name ?? ''} (${at + 1} of ${order.length})`);
    nodes.push(await upgradeNode(simulation, node, environment));
  }
  await simulation.settle(longPatienceMs);
  const after = new ClusterView(simulation.snapshot());
  const pods = comparePods(before, after);
  const waiting = newlyWaiting(before, after);
  const noEndpoints = nodes.flatMap(({ services }) => services.noEndpoints);
  const interrupted = new Set(nodes.flatMap(({ services }) => services.interrupted));
  const isAlone = order.filter(isControlPlane).length === 1;
  return {
    change: 'upgrade',
    ...pods,
    waiting,
    refused: refusedPods(before, after, simulation.refusals),
    blocked: nodes.flatMap(({ blocked }) => blocked),
    services: { noEndpoints: [...new Set(noEndpoints)], interrupted: [...interrupted].sort() },
    nodes,
    notes: [
      ...(isAlone ? ['The cluster has one control plane node, so the API is unavailable while it restarts.'] : []),
      ...notesOn({ ...pods, waiting }, before, webhooks),
    ],
  };
}
