import { commonCpus, type CpuList, cpuList } from './cpu-list.ts';
import type { LogicalCpu } from './cpu.ts';
import { takeCpus } from './take-cpus.ts';

/** Yields all combinations of `size` items, in order. */
function* combinations<T>(items: readonly T[], size: number): Generator<readonly T[]> {
  if (size === 0) yield [];
  for (const [index, item] of size === 0 ? [] : items.entries())
    for (const others of combinations(items.slice(index + 1), size - 1)) yield [item, ...others];
}

/**
 * Spreads CPUs evenly over the fewest NUMA nodes that have enough. The remainder comes from the nodes with the most
 * free CPUs, in units of `portion`. Ties go to the choice that leaves free CPUs most evenly distributed.
 */
export function spreadCpus(
  topology: readonly LogicalCpu[],
  available: CpuList,
  count: number,
  portion: number,
): CpuList {
  const nodes = cpuList(topology.map(({ numaNode }) => numaNode))
    .map((node) => topology.filter(({ numaNode }) => numaNode === node).map(({ id }) => id))
    .map((ids) => commonCpus(cpuList(ids), available));
  if (available.length < count || count % portion !== 0) return takeCpus(topology, available, count);
  for (let size = 1; size <= Math.min(nodes.length, count / portion); size++) {
    const shares = [...combinations(nodes, size)]
      .flatMap((chosen) => evenShares(chosen, count, portion) ?? [])
      .map((share) => ({ share, left: nodes.map((node) => node.length - (share.get(node) ?? 0)) }))
      .sort((a, b) => squares(a.left) - squares(b.left));
    if (shares[0] !== undefined)
      return cpuList([...shares[0].share].flatMap(([node, part]) => takeCpus(topology, node, part)));
  }
  return takeCpus(topology, available, count);
}

/** The total is constant, so the lowest sum of squares is the most even distribution. */
const squares = (left: readonly number[]): number => left.reduce((sum, each) => sum + each * each, 0);

function evenShares(
  nodes: readonly CpuList[],
  count: number,
  portion: number,
): ReadonlyMap<CpuList, number> | undefined {
  const base = Math.floor(count / nodes.length / portion) * portion;
  const shares = new Map(nodes.map((node) => [node, base]));
  if (nodes.some((node) => node.length < base)) return undefined;
  const left = (node: CpuList): number => node.length - (shares.get(node) ?? 0);
  for (let rest = count - base * nodes.length; rest > 0; rest -= portion) {
    const [most] = [...nodes].sort((a, b) => left(b) - left(a));
    if (most === undefined || left(most) < portion) return undefined;
    shares.set(most, (shares.get(most) ?? 0) + portion);
  }
  return shares;
}
