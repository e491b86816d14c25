import { fits, type Plugin } from '../framework/framework.ts';
import { addedAmounts, podAmounts, type Amounts, type NodeState } from '../framework/node-state.ts';

interface Wanted {
  /** The resources that the pod requests, each with upstream's reason for a node that has too little. */
  readonly rows: readonly Row[];
  /** The last verdict, reused because most nodes of a full cluster get the same one. */
  last: Refused | undefined;
}

interface Row {
  readonly name: string;
  readonly amount: number;
  readonly reason: string;
  /** Whether a ResourceClaim can provide this resource on nodes that lack it. DynamicResources then decides. */
  readonly isClaimable: boolean;
}

interface Refused {
  readonly kind: 'unschedulable' | 'unresolvable';
  readonly plugin: string;
  readonly reasons: readonly string[];
}

const tooManyPods = 'Too many pods';

function wantedBy(requested: Amounts, isClaimable: (resource: string) => boolean = () => false): Wanted {
  const rows = Object.entries(requested)
    .filter(([, amount]) => amount > 0)
    .map(([name, amount]) => ({ name, amount, reason: `Insufficient ${name}`, isClaimable: isClaimable(name) }));
  return { rows, last: undefined };
}

function isFull({ pods, allocatable }: NodeState): boolean {
  return pods.length + 1 > (allocatable['pods'] ?? 0);
}

function lacks({ allocatable, requested }: NodeState, { name, amount, isClaimable }: Row): boolean {
  if (isClaimable && (allocatable[name] ?? 0) === 0) return false;
  return amount > (allocatable[name] ?? 0) - (requested[name] ?? 0);
}

/** Returns upstream's reasons for the resources that the node has too little of. */
function insufficient({ rows }: Wanted, node: NodeState): readonly string[] {
  const reasons = isFull(node) ? [tooManyPods] : [];
  for (const row of rows) if (lacks(node, row)) reasons.push(row.reason);
  return reasons;
}

/** Whether the pod would fit on the empty node. If not, preemption cannot help. */
function fitsWhenEmpty({ rows }: Wanted, { allocatable }: NodeState): boolean {
  if ((allocatable['pods'] ?? 0) < 1) return false;
  return rows.every(({ name, amount, isClaimable }) => {
    const whole = allocatable[name] ?? 0;
    return amount <= whole || (isClaimable && whole === 0);
  });
}

function refuse(wanted: Wanted, node: NodeState): Refused {
  const reasons = insufficient(wanted, node);
  const kind = fitsWhenEmpty(wanted, node) ? 'unschedulable' : 'unresolvable';
  const { last } = wanted;
  if (
    last?.kind === kind &&
    last.reasons.length === reasons.length &&
    last.reasons.every((one, i) => one === reasons[i])
  )
    return last;
  wanted.last = { kind, plugin: 'NodeResourcesFit', reasons };
  return wanted.last;
}

/** The share of a resource that stays free, from 0 to 100. */
function freeShare(used: number, allocatable: number): number {
  return used > allocatable ? 0 : Math.floor(((allocatable - used) * 100) / allocatable);
}

/**
 * Returns the plugin's preFilter, skipping ignored resources. Claimable resources are checked only on nodes that have
 * them.
 */
export function fitWithout(
  isIgnored: (resource: string) => boolean,
  isClaimable: (resource: string) => boolean,
): Required<Pick<Plugin, 'preFilter'>> {
  return {
    preFilter: (pod) => {
      const { requested } = podAmounts(pod);
      const counted = Object.fromEntries(Object.entries(requested).filter(([name]) => !isIgnored(name)));
      return { state: wantedBy(counted, isClaimable) };
    },
  };
}

export const nodeResourcesFit: Plugin = {
  name: 'NodeResourcesFit',
  retryOn: ['node-added', 'node-updated', 'pod-deleted', 'pod-updated', 'device-class-changed'],
  preFilter: (pod) => ({ state: wantedBy(podAmounts(pod).requested) }),
  filter: (_, node, state) => {
    const wanted = state as Wanted;
    if (isFull(node)) return refuse(wanted, node);
    for (const row of wanted.rows) if (lacks(node, row)) return refuse(wanted, node);
    return fits;
  },
  // LeastAllocated over cpu and memory: the emptier the node, the higher the score.
  preScore: addedAmounts,
  score: (_, { scored, allocatable }, state) => {
    const added = state as Amounts;
    const [cpu, memory] = [allocatable['cpu'] ?? 0, allocatable['memory'] ?? 0];
    if (cpu <= 0 && memory <= 0) return 0;
    const cpuScore = cpu > 0 ? freeShare(scored.cpu + (added['cpu'] ?? 0), cpu) : 0;
    const memoryScore = memory > 0 ? freeShare(scored.memory + (added['memory'] ?? 0), memory) : 0;
    return cpu > 0 && memory > 0 ? Math.floor((cpuScore + memoryScore) / 2) : cpuScore + memoryScore;
  },
};
