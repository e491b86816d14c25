import { quantityToInteger } from '../../api/quantity.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import type { NumaNode } from './numa-nodes.ts';

/** The reserved bytes of each NUMA node, by node ID. */
export type MemoryReservation = ReadonlyMap<number, number>;

/** Parses `reservedMemory`. Throws on resources other than memory, and on duplicate nodes. */
export function memoryReservation(list: readonly JsonValue[]): MemoryReservation {
  const reserved = new Map<number, number>();
  for (const item of list) {
    const { numaNode = 0, limits = {}, ...others } = isJsonObject(item) ? item : { item };
    const [unknown] = Object.keys(others);
    if (unknown !== undefined || typeof numaNode !== 'number' || !isJsonObject(limits))
      throw new Error(`expected {numaNode, limits}, got ${JSON.stringify(item)}`);
    for (const [resource, quantity] of Object.entries(limits)) {
      if (resource !== 'memory')
        throw new Error(
          `the limit type "${resource}" for NUMA node ${numaNode} is not supported by this kubelet, only memory`,
        );
      if (reserved.has(numaNode))
        throw new Error(`the reserved memory has a duplicate value for NUMA node ${numaNode} and resource "memory"`);
      const bytes = Number(quantityToInteger(String(quantity)));
      if (bytes <= 0)
        throw new Error(`reserved memory may not be zero for NUMA node ${numaNode} and resource "memory"`);
      reserved.set(numaNode, bytes);
    }
  }
  return reserved;
}

/**
 * Returns the allocatable memory of each node. Throws unless the per-node reservations add up to the total reservation,
 * because the scheduler's view would not match what containers can get.
 */
export function allocatableMemory(
  nodes: readonly NumaNode[],
  reserved: MemoryReservation,
  keptBytes: number,
): ReadonlyMap<number, number> {
  for (const id of reserved.keys())
    if (!nodes.some((node) => node.id === id))
      throw new Error(
        `the reserved memory configuration references a NUMA node ${id} that does not exist on this machine`,
      );
  const sum = [...reserved.values()].reduce((total, bytes) => total + bytes, 0);
  if (sum !== keptBytes)
    throw new Error(
      `the total amount "${sum}" of type "memory" is not equal to the value "${keptBytes}" determined by Node Allocatable feature`,
    );
  if (sum === 0) throw new Error('[memorymanager] you should specify the system reserved memory');
  return new Map(
    nodes.map(({ id, memoryBytes, hugePages }) => {
      const huge = [...hugePages.values()].reduce((total, bytes) => total + bytes, 0);
      return [id, Math.max(0, memoryBytes - huge - (reserved.get(id) ?? 0))];
    }),
  );
}
