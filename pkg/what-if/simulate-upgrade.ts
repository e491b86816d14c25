import type { Node } from '../generated/types/core-v1.ts';
import { ClusterView, newlyWaiting } from './outcome/cluster-view.ts';
import { comparePods, refusedPods } from './outcome/compare.ts';
import { drainFlags } from './outcome/drain-flags.ts';
import { blockedPods } from './outcome/blocked-pods.ts';
import { notesOn } from './outcome/notes.ts';
import type { Outcome, UpgradedNode } from './outcome/outcome.ts';
import { type CommandEnvironment, longPatienceMs, shortPatienceMs, type Simulation } from './simulation/simulation.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';
const isControlPlane = ({ metadata }: Node): boolean => metadata.labels?.[controlPlaneLabel] !== undefined;

/** Control planes first: kubelets may be older than API servers, and not newer. */
function inOrder(nodes: readonly Node[]): readonly Node[] {
  return [...nodes].sort(
    (a, b) =>
      Number(isControlPlane(b)) - Number(isControlPlane(a)) ||
      (a.metadata.name ?? '').localeCompare(b.metadata.name ?? '', 'en', { numeric: true }),
  );
}

/** Drains a node and lets pods come back to it, as one upgrades it. One that cannot be drained is left for the next. */
async function upgradeNode(simulation: Simulation, node: Node, world: CommandEnvironment): Promise<UpgradedNode> {
  const { name = '' } = node.metadata;
  simulation.gaps.begin();
  const before = new ClusterView(simulation.snapshot());
  const { exitCode, evictions } = await simulation.run(['drain', name, ...drainFlags], world, shortPatienceMs);
  const away = new ClusterView(simulation.snapshot());
  const heldUp = blockedPods(before, away, evictions.refused);
  const waiting = newlyWaiting(before, away);
  if (node.spec.unschedulable !== true) await simulation.run(['uncordon', name], world, shortPatienceMs);
  const { lasting, passing } = simulation.gaps.found;
  return {
    name,
    drained: exitCode === 0,
    heldUp,
    waiting,
    services: { cutOff: lasting, interrupted: passing },
  };
}

/** Upgrades the machines one after the other, in the copy. */
export async function simulateUpgrade(
  simulation: Simulation,
  world: CommandEnvironment,
  webhooks: readonly string[],
): Promise<Outcome> {
  await simulation.settle(longPatienceMs);
  const before = new ClusterView(simulation.snapshot());
  const order = inOrder(before.list<Node>('nodes'));
  const nodes: UpgradedNode[] = [];
  for (const [at, node] of order.entries()) {
    world.progress?.(`upgrading ${node.metadata.name ?? ''} in the copy (${at + 1} of ${order.length})`);
    nodes.push(await upgradeNode(simulation, node, world));
  }
  await simulation.settle(longPatienceMs);
  const after = new ClusterView(simulation.snapshot());
  const pods = comparePods(before, after);
  const waiting = newlyWaiting(before, after);
  const cutOff = nodes.flatMap(({ services }) => services.cutOff);
  const interrupted = new Set(nodes.flatMap(({ services }) => services.interrupted));
  const isAlone = order.filter(isControlPlane).length === 1;
  return {
    change: 'upgrade',
    ...pods,
    waiting,
    refused: refusedPods(before, after, simulation.refusals),
    heldUp: nodes.flatMap(({ heldUp }) => heldUp),
    services: { cutOff: [...new Set(cutOff)], interrupted: [...interrupted].sort() },
    nodes,
    notes: [
      ...(isAlone ? ['There is one control plane: the API does not answer while it restarts.'] : []),
      ...notesOn({ ...pods, waiting }, before, webhooks),
    ],
  };
}
