import { deviceId } from '../../../api/devices/device-taints.ts';
import { currentSlices } from '../../../api/devices/resource-pools.ts';
import { matchesNodeSelector } from '../../../api/selectors/node-affinity.ts';
import type { Device, ResourceSlice } from '../../../generated/types/resource-v1.ts';
import type { NodeSelector } from '../../../generated/types/core-v1.ts';
import { declares, type NodeState } from '../../framework/node-state.ts';
import { SharedCounters } from './shared-counters.ts';

/** A device that a node can use. */
export interface CandidateDevice {
  readonly driver: string;
  readonly pool: string;
  readonly device: Device;
  /** `driver/pool/device`. */
  readonly id: string;
  /** Where the device is available: a node name, a selector, or undefined for all nodes. */
  readonly availableOn: string | NodeSelector | undefined;
  /** The counters that it shares with other devices of its pool. */
  readonly counters: SharedCounters;
  readonly skipNodeOperations: ResourceSlice['spec']['skipNodeOperations'];
}

interface Pool {
  readonly key: string;
  /** Its position among all pools. */
  order: number;
  readonly slices: readonly ResourceSlice[];
  counters?: SharedCounters;
}

export interface Pools {
  /** Node-local pools, by node name. */
  readonly local: ReadonlyMap<string, readonly Pool[]>;
  readonly common: readonly Pool[];
  /** The devices that take resources of their node, such as CPUs or memory, by ID. */
  readonly withNodeResources: ReadonlyMap<string, Device>;
}

export interface NodeDevices {
  readonly candidates: readonly CandidateDevice[];
  /** Pools that are incomplete or inconsistent. Their devices are not used. */
  readonly unusable: readonly string[];
}

const nameOf = ({ metadata }: ResourceSlice): string => metadata.name ?? '';

/** Groups the slices of all nodes into pools. Slices are sorted by name, so that drivers control their order. */
export function poolsOf(slices: readonly ResourceSlice[]): Pools {
  const pools = [...currentSlices(slices)].map(([key, own]): Pool => {
    return { key, order: 0, slices: own.toSorted((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1)) };
  });
  const local = new Map<string, Pool[]>();
  const common: Pool[] = [];
  for (const [order, pool] of inOrder(pools).entries()) {
    pool.order = order;
    const names = new Set(pool.slices.map(({ spec }) => spec.nodeName ?? ''));
    const [name = ''] = names;
    if (names.size > 1 || name === '') common.push(pool);
    else local.set(name, [...(local.get(name) ?? []), pool]);
  }
  return { local, common, withNodeResources: indexNodeResources(pools) };
}

function indexNodeResources(pools: readonly Pool[]): ReadonlyMap<string, Device> {
  const devices = new Map<string, Device>();
  for (const { spec } of pools.flatMap(({ slices }) => slices)) {
    for (const device of spec.devices ?? []) {
      if (device.nodeAllocatableResources === undefined) continue;
      devices.set(deviceId({ driver: spec.driver, pool: spec.pool.name, device: device.name }), device);
    }
  }
  return devices;
}

/**
 * Orders pools by name, so that drivers can choose which come first. Devices that must be prepared before their pod is
 * bound come last, because the pod has to wait for them.
 */
function inOrder(pools: readonly Pool[]): readonly Pool[] {
  const isSlow = ({ slices }: Pool): boolean =>
    slices.some(({ spec }) => (spec.devices ?? []).some(({ bindingConditions = [] }) => bindingConditions.length > 0));
  // Sort by driver first. Its name ends at the first slash.
  const rank = new Map(pools.map((pool) => [pool, `${isSlow(pool) ? 1 : 0}${pool.key.replace('/', '\0')}`]));
  return pools.toSorted((a, b) => ((rank.get(a) ?? '') < (rank.get(b) ?? '') ? -1 : 1));
}

/** Returns the devices that can be used on one node. */
export function devicesFor(node: NodeState, { local, common }: Pools): NodeDevices {
  const candidates: CandidateDevice[] = [];
  const unusable: string[] = [];
  for (const pool of [...(local.get(node.name) ?? []), ...common].sort((a, b) => a.order - b.order)) {
    const { key, slices } = pool;
    const counters = (pool.counters ??= new SharedCounters(slices));
    const found = slices.flatMap((slice) => usable(slice, node, counters));
    if (found.length === 0) continue;
    const isComplete = slices.length === slices[0]?.spec.pool.resourceSliceCount;
    const isUnique = new Set(found.map(({ id }) => id)).size === found.length;
    if (isComplete && isUnique && counters.isValid) candidates.push(...found);
    else unusable.push(key);
  }
  return { candidates, unusable };
}

function usable({ spec }: ResourceSlice, node: NodeState, counters: SharedCounters): readonly CandidateDevice[] {
  const { driver, pool, skipNodeOperations } = spec;
  if (skipNodeOperations !== undefined && !declares(node, 'DRAOptionalNodeOperations')) return [];
  const devices = spec.devices ?? [];
  return devices.flatMap((device) => {
    const where = spec.perDeviceNodeSelection === true ? device : spec;
    if (!reaches(where, node)) return [];
    const isLocal = (where.nodeName ?? '') !== '' || device.bindsToNode === true;
    const availableOn = isLocal ? node.name : where.nodeSelector;
    const id = deviceId({ driver, pool: pool.name, device: device.name });
    return [{ driver, pool: pool.name, device, availableOn, id, counters, skipNodeOperations }];
  });
}

function reaches(
  { nodeName, nodeSelector, allNodes }: Pick<ResourceSlice['spec'], 'nodeName' | 'nodeSelector' | 'allNodes'>,
  node: NodeState,
): boolean {
  if ((nodeName ?? '') !== '') return nodeName === node.name;
  return allNodes === true || (nodeSelector !== undefined && matchesNodeSelector(nodeSelector, node.node));
}
