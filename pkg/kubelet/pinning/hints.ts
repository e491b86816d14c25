import type { Demand } from '../pod/device-provider.ts';

/** A set of NUMA nodes as a bit mask. Bit 0 is the host's first node, regardless of its ID. */
export type NodeMask = number;

/** NUMA nodes that can satisfy a container's request for one resource. */
export interface Hint {
  /** Undefined means no preference. */
  readonly nodes: NodeMask | undefined;
  /** Whether this is the minimum number of nodes, even on an idle host. */
  readonly preferred: boolean;
}

/** The hints for one resource. Empty means that no set of nodes has enough. Undefined means no NUMA preference. */
export type Hints = readonly Hint[] | undefined;

export function countNodes(mask: NodeMask): number {
  let count = 0;
  for (let rest = mask; rest !== 0; rest &= rest - 1) count++;
  return count;
}
/** Ignores nodes that the host does not have. */
export function nodeMaskOf(ids: readonly number[], topology: readonly number[]): NodeMask {
  return topology.reduce((mask, id, index) => (ids.includes(id) ? mask | (1 << index) : mask), 0);
}
export function nodesOf(mask: NodeMask, topology: readonly number[]): readonly number[] {
  return topology.filter((_, index) => (mask & (1 << index)) !== 0);
}
/** All sets of these nodes except the empty one. */
export function* subsets(mask: NodeMask): Generator<NodeMask> {
  for (let part = mask; part !== 0; part = (part - 1) & mask) yield part;
}

/** Marks hints as preferred if they use no more nodes than an idle host would need. */
export function preferNarrow(masks: readonly NodeMask[], enough: number): readonly Hint[] {
  return masks.map((nodes) => ({ nodes, preferred: countNodes(nodes) === enough }));
}

export function hintsFor({ count, all, free, reusable }: Demand, topology: readonly number[]): readonly Hint[] {
  const [allMasks, freeMasks, reusableMasks] = [all, free, reusable].map((things) =>
    things.map((ids) => nodeMaskOf(ids, topology)),
  ) as [NodeMask[], NodeMask[], NodeMask[]];
  const on = (things: readonly NodeMask[], nodes: NodeMask): number =>
    things.filter((thing) => (thing & nodes) !== 0).length;
  const candidates = [...subsets(allMasks.reduce((union, mask) => union | mask, 0))];
  const enough = Math.min(...candidates.filter((nodes) => on(allMasks, nodes) >= count).map(countNodes));
  const known = reusableMasks.filter((mask) => mask !== 0);
  const possible = candidates.filter(
    (nodes) => on(known, nodes) === known.length && known.length + on(freeMasks, nodes) >= count,
  );
  return preferNarrow(possible, enough);
}
