import { countNodes, type Hint, type Hints, type NodeMask, nodesOf } from './hints.ts';
import type { AlignmentOptions } from './alignment-options.ts';
import type { NumaNode } from './numa-nodes.ts';
import { PlacementError } from './placement-error.ts';

export type AlignmentPolicy = 'none' | 'best-effort' | 'restricted' | 'single-numa-node';

export interface AlignmentRules {
  readonly policy: AlignmentPolicy;
  /** The IDs of the host's NUMA nodes. */
  readonly topology: readonly number[];
  /** The distance between each pair of nodes. Set only if closer nodes are preferred. */
  readonly distances?: readonly (readonly number[])[] | undefined;
}

/** Returns the rules for this host. Throws if it has too many NUMA nodes. */
export function alignmentRules(
  policy: AlignmentPolicy,
  { nodesMax, preferClosest }: AlignmentOptions,
  numaNodes: () => readonly Pick<NumaNode, 'id' | 'distances'>[],
): AlignmentRules {
  if (policy === 'none') return { policy, topology: [] };
  const nodes = numaNodes();
  if (nodes.length > nodesMax) throw new Error(`unsupported on machines with more than ${nodesMax} NUMA Nodes`);
  return {
    policy,
    topology: nodes.map(({ id }) => id),
    distances: preferClosest ? nodes.map(({ distances }) => distances) : undefined,
  };
}

/** Whether both resources can come from the same nodes, and which they have in common. */
function combine(left: Hint, right: Hint): Hint {
  const preferred = left.preferred && right.preferred;
  if (left.nodes === undefined || right.nodes === undefined) return { nodes: left.nodes ?? right.nodes, preferred };
  return { nodes: left.nodes & right.nodes, preferred: preferred && left.nodes === right.nodes };
}

/** Returns every distinct combination of one hint per resource. */
function combinations(lists: readonly (readonly Hint[])[]): readonly Hint[] {
  let combined: readonly Hint[] = [{ nodes: undefined, preferred: true }];
  for (const list of lists) {
    const found = new Map<string, Hint>();
    for (const left of combined)
      for (const right of list) {
        const hint = combine(left, right);
        found.set(`${hint.nodes} ${hint.preferred}`, hint);
      }
    combined = [...found.values()];
  }
  return combined;
}

function averageDistance(nodes: NodeMask, distances: readonly (readonly number[])[]): number {
  const members = nodesOf(
    nodes,
    distances.map((_, index) => index),
  );
  const sum = members.reduce((total, a) => total + members.reduce((row, b) => row + (distances[a]?.[b] ?? 0), 0), 0);
  return sum / members.length ** 2;
}

/**
 * Returns the NUMA nodes that a container's resources should come from, or undefined for no preference. Throws if the
 * policy cannot be satisfied.
 *
 *   CPUs: {0} {1} {0,1}     devices: {1} {0,1}     ->  {1}
 */
export function alignedNodes(hints: readonly Hints[], rules: AlignmentRules): readonly number[] | undefined {
  const { policy, topology, distances } = rules;
  if (policy === 'none') return undefined;
  const single = policy === 'single-numa-node';
  const lists = hints
    .map((list) =>
      list === undefined || list.length === 0 ? [{ nodes: undefined, preferred: list === undefined }] : list,
    )
    .map((list) =>
      single
        ? list.filter(({ nodes, preferred }) => preferred && (nodes === undefined || countNodes(nodes) === 1))
        : list,
    );
  // The largest of the minimum node counts of all resources.
  const least = Math.max(
    0,
    ...lists.map((list) => {
      const sizes = list.flatMap(({ nodes }) => (nodes === undefined ? [] : countNodes(nodes)));
      return sizes.length === 0 ? 0 : Math.min(...sizes);
    }),
  );
  const all = 2 ** topology.length - 1;
  const rank = ({ nodes = all, preferred }: Hint): readonly number[] => {
    const size = countNodes(nodes);
    // If they cannot be aligned, prefer exactly the needed number of nodes, then fewer, then more.
    const misfit = size <= least ? least - size : topology.length + size;
    return [
      preferred ? 0 : 1,
      preferred ? size : misfit,
      distances === undefined || single ? 0 : averageDistance(nodes, distances),
      nodes,
    ];
  };
  const [best] = combinations(lists)
    .filter(({ nodes }) => nodes !== 0)
    .map((hint) => ({ hint, rank: rank(hint) }))
    .sort((a, b) => a.rank.reduce((order, value, index) => order || value - (b.rank[index] ?? 0), 0));
  if (policy !== 'best-effort' && best?.hint.preferred !== true)
    throw new PlacementError('TopologyAffinityError', 'Resources cannot be allocated with Topology locality');
  const nodes = best?.hint.nodes ?? all;
  return nodes === all ? undefined : nodesOf(nodes, topology);
}
