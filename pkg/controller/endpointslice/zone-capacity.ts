import { isZeroQuantity, quantityToMilli } from '../../api/quantity.ts';
import { sameTyped } from '../../base/same-json.ts';
import type { Node } from '../../generated/types/core-v1.ts';

/** Each zone's fraction of the cluster's allocatable CPU. The fractions sum to 1. */
export type ZoneShares = ReadonlyMap<string, number>;

/** Why endpoints get no zone hints, with upstream's message. */
export interface HintsDisabled {
  readonly refusal: string;
}

interface NodeCapacity {
  readonly zone: string;
  readonly cpu: string | number;
}

export const zoneLabel = 'topology.kubernetes.io/zone';
const controlPlaneLabels = ['node-role.kubernetes.io/control-plane', 'node-role.kubernetes.io/master'];

/** Returns the node's zone and CPU, or undefined for control plane nodes and nodes that are not ready. */
function nodeCapacity({ metadata: { labels = {} }, status }: Node): NodeCapacity | undefined {
  const isReady = status?.conditions?.find(({ type }) => type === 'Ready')?.status === 'True';
  if (!isReady || controlPlaneLabels.some((label) => labels[label] !== undefined)) return undefined;
  return { zone: labels[zoneLabel] ?? '', cpu: status?.allocatable?.cpu ?? '0' };
}

/** Returns whether the shares of zones may have changed; heartbeats do not change them. */
export function capacityChanged(node: Node, previous: Node | undefined): boolean {
  return previous === undefined || !sameTyped(nodeCapacity(node), nodeCapacity(previous));
}

/**
 * A single node without a zone or CPU disables hints, because the shares of all zones would be wrong. Upstream gives
 * the same reason when there is only one zone.
 */
export function zoneShares(nodes: readonly Node[]): ZoneShares | HintsDisabled {
  const capacities = nodes.flatMap((node) => nodeCapacity(node) ?? []);
  const isComplete = capacities.every(({ zone, cpu }) => zone !== '' && !isZeroQuantity(cpu));
  const milli = new Map<string, number>();
  for (const { zone, cpu } of capacities) milli.set(zone, (milli.get(zone) ?? 0) + Number(quantityToMilli(cpu)));
  if (!isComplete || milli.size < 2)
    return { refusal: 'Insufficient Node information: allocatable CPU or zone not specified on one or more nodes' };
  const total = [...milli.values()].reduce((sum, value) => sum + value, 0);
  return new Map([...milli].map(([zone, value]) => [zone, value / total]));
}
