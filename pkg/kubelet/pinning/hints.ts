import type { Demand } from '../pod/device-provider.ts';

/** A set of NUMA nodes: bit 0 is the first node of the machine, whatever its id. */
export type NodeMask = number;

/** Nodes that can give a container what it wants of one resource. */
export interface Hint {
  /** Undefined: it does not matter from which nodes it comes. */
  readonly nodes: NodeMask | undefined;
  /** Whether fewer nodes would never be enough, even if nothing was in use. */
  readonly preferred: boolean;
}

/** The hints for one resource. Empty: no nodes have enough. Undefined: the resource does not care about nodes. */
export type Hints = readonly Hint[] | undefined;

export function countNodes(mask: NodeMask): number {
  let count = 0;
  for (let rest = mask; rest !== 0; rest &= rest - 1) count++;
  return count;
}
/** Nodes that the machine does not have are left out. */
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

/** Marks those hints as preferred that have no more nodes than would be enough on an unused machine. */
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
