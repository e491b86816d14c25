import type { ContainerStats } from '../../cri/client/messages.ts';
import type { CgroupUsage, MemoryUsage } from '../cgroups/cgroup-usage.ts';
import type { Pressures } from '../host/pressure.ts';
import type { SwapUsage } from '../cgroups/swap-usage.ts';
import { addDisk, type DiskAmount } from '../observed/pod-meter.ts';
import { type PodRuntimeState, runningContainers } from '../pod/runtime-state.ts';
import { containerNameLabel, podNameLabel, podNamespaceLabel, podUidLabel } from '../contracts/labels.ts';
import type { DiskUse } from '../host/host-info.ts';
import type { NetworkCounters } from '../host/network-counters.ts';
import type { ClaimUsage, FileSystemUsage, MountedVolume, OwnVolumeUsage } from '../volumes/volume-usage.ts';
import { metric } from './usage-metric.ts';

interface Usage {
  readonly time: string;
  readonly usageNanoCores?: number;
  readonly usageCoreNanoSeconds?: number;
}

export interface Summary {
  readonly node: object;
  readonly pods: readonly object[];
}

type DiskSpace = Pick<DiskUse, 'availableBytes' | 'capacityBytes' | 'freeInodes' | 'inodes'>;

export interface NodeUsage {
  readonly nodeName: string;
  readonly startMs: number;
  readonly nowMs: number;
  readonly memory: Omit<MemoryUsage, 'memoryBytes'> & { readonly totalBytes: number; readonly usageBytes: number };
  /** Memory that is reserved for huge pages, and therefore not available. */
  readonly hugePagesBytes?: number;
  readonly disk: DiskSpace;
  readonly pressures: Pressures;
  readonly cpuNs: number;
  readonly networks: readonly NetworkCounters[];
  readonly processIds: { readonly available: number; readonly capacity: number };
}

/** The usage of a pod's cgroup, including its sandbox and exited containers. */
export interface PodUsage extends CgroupUsage {
  readonly uid: string;
  readonly namespace: string;
  readonly name: string;
  readonly startTime: string | undefined;
  /** The path of its cgroup. */
  readonly cgroup: string;
  /** The pod's interfaces. Empty with hostNetwork. */
  readonly networks: readonly NetworkCounters[];
}

/** Stores the last sample of each container to compute rates. */
export class CpuRates {
  readonly #last = new Map<string, { readonly atNs: number; readonly cpuNs: number; readonly rate: number }>();
  /** Returns the CPU usage in nanocores since the previous sample, or else since `startMs`. */
  rate(id: string, atNs: number, cpuNs: number, startMs: number): number {
    const last = this.#last.get(id) ?? { atNs: startMs * 1e6, cpuNs: 0, rate: 0 };
    const elapsedNs = atNs - last.atNs;
    const rate = elapsedNs > 0 ? Math.max(0, Math.round(((cpuNs - last.cpuNs) * 1e9) / elapsedNs)) : last.rate;
    if (elapsedNs > 0 || !this.#last.has(id)) this.#last.set(id, { atNs, cpuNs, rate });
    return rate;
  }
  keep(ids: ReadonlySet<string>): void {
    for (const id of this.#last.keys()) if (!ids.has(id)) this.#last.delete(id);
  }
}

function iso(ms: number): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, 'Z');
}

/**
 * Filters the stats of running containers. Runtimes also list exited ones without values, and metrics-server drops a
 * whole pod if one container has none.
 */
export function statsOfRunning(
  stats: readonly ContainerStats[],
  states: readonly PodRuntimeState[],
): readonly ContainerStats[] {
  const running = new Set(states.flatMap((state) => runningContainers(state).map(({ id }) => id)));
  return stats.filter(({ containerId }) => running.has(containerId));
}

export interface UsageInputs {
  /** Stats of running containers. */
  readonly stats: readonly ContainerStats[];
  readonly pods: readonly PodUsage[];
  readonly node: NodeUsage;
  /** Keyed by pod UID, container ID or `node`. Empty on a host without swap. */
  readonly swap: ReadonlyMap<string, SwapUsage>;
}

/** File system usage of containers. */
export interface StorageUsage {
  /** Log sizes by container ID. */
  readonly logs: ReadonlyMap<string, DiskAmount>;
  readonly logDisk: DiskSpace;
  /** The disk of images and writable layers. */
  readonly imageDisk: DiskSpace;
  readonly images: DiskAmount;
}

/** The usage of a system container, or of all pods together. */
export interface SystemUsage extends CgroupUsage {
  readonly name: 'kubelet' | 'runtime' | 'pods';
  readonly memoryLimitBytes?: number | undefined;
  readonly pressures: Pressures;
  readonly swap: SwapUsage | undefined;
}

export interface SummaryInputs extends UsageInputs {
  readonly claims: readonly ClaimUsage[];
  readonly ownVolumes: readonly OwnVolumeUsage[];
  readonly storage: StorageUsage;
  readonly system: readonly SystemUsage[];
  /** Keyed by pod UID or container ID. */
  readonly pressures: ReadonlyMap<string, Pressures>;
  /** Keyed by pod UID or container ID. 0 means no limit. */
  readonly memoryLimits: ReadonlyMap<string, number>;
  /** Process counts by pod UID. */
  readonly processes: ReadonlyMap<string, number>;
}

/** Returns the /stats/summary of this node. `startedMs`: when each container started. */
export function statsSummary(inputs: SummaryInputs, rates: CpuRates, startedMs: ReadonlyMap<string, number>): Summary {
  const { stats, pods, node, swap, storage, system } = inputs;
  rates.keep(
    new Set([
      ...stats.map(({ containerId }) => containerId),
      ...pods.map(({ uid }) => uid),
      ...system.map(({ name }) => name),
      'node',
    ]),
  );
  const time = iso(node.nowMs);
  const cpu: CpuOf = (id, atNs, cpuNs, startMs = node.startMs) => ({
    time,
    usageNanoCores: rates.rate(id, atNs, cpuNs, startMs),
    usageCoreNanoSeconds: cpuNs,
  });
  const { totalBytes, usageBytes: memoryBytes, ...memory } = node.memory;
  const imageFs = fsRow(time, storage.imageDisk, storage.images);
  return {
    node: {
      nodeName: node.nodeName,
      startTime: iso(node.startMs),
      systemContainers: system.map(({ name, ...used }) => ({
        name,
        // The kernel does not record when a cgroup was created, so use the node's start time.
        startTime: iso(node.startMs),
        ...withPressure(used.pressures, time, {
          cpu: cpu(name, node.nowMs * 1e6, used.cpuNs),
          memory: memoryRow(used, time, used.memoryLimitBytes),
        }),
        ...swapRow(used.swap, time),
      })),
      ...withPressure(node.pressures, time, {
        cpu: cpu('node', node.nowMs * 1e6, node.cpuNs),
        memory: memoryRow({ ...memory, memoryBytes }, time, totalBytes - (node.hugePagesBytes ?? 0)),
      }),
      fs: fsRow(time, node.disk),
      runtime: { imageFs, containerFs: imageFs },
      ...swapRow(swap.get('node'), time),
      ...networkRow(node.networks, time),
      rlimit: { time, maxpid: node.processIds.capacity, curproc: node.processIds.capacity - node.processIds.available },
    },
    pods: pods.map((pod) => podRow(pod, inputs, time, cpu, startedMs)),
  };
}

type CpuOf = (id: string, atNs: number, cpuNs: number, startMs?: number) => Usage;

function podRow(
  { uid, namespace, name, startTime, networks, ...used }: PodUsage,
  { stats, claims, ownVolumes, node, swap, storage, pressures, memoryLimits, processes }: SummaryInputs,
  time: string,
  cpu: CpuOf,
  startedMs: ReadonlyMap<string, number>,
): object {
  const containers = stats.filter(({ labels }) => labels[podUidLabel] === uid);
  const own = ownVolumes.filter((volume) => volume.uid === uid);
  const volumes = [
    ...own.map((volume) => volumeRow(volume, time)),
    ...claims
      .filter((claim) => claim.uid === uid)
      .map((claim) => ({ ...volumeRow(claim, time), pvcRef: { name: claim.claim, namespace } })),
  ];
  const onDisk = addDisk(
    ...own
      .filter(({ isOnDisk }) => isOnDisk)
      .map(({ usedBytes, inodesUsed }) => ({ bytes: usedBytes, inodes: inodesUsed })),
    ...containers.flatMap((row) => [layerOf(row), storage.logs.get(row.containerId)]),
  );
  return {
    podRef: { name, namespace, uid },
    startTime: startTime ?? time,
    containers: containers.map((row) => {
      const ms = startedMs.get(row.containerId);
      return {
        name: row.labels[containerNameLabel] ?? row.name,
        ...withPressure(pressures.get(row.containerId), time, {
          cpu: cpu(row.containerId, row.timestampNs, row.cpuNs ?? 0, ms),
          memory: memoryRow(memoryOf(row), time, memoryLimits.get(row.containerId)),
        }),
        ...swapRow(swap.get(row.containerId), time),
        ...filesRow(row, time, storage),
        ...(ms === undefined ? {} : { startTime: iso(ms) }),
      };
    }),
    ...withPressure(pressures.get(uid), time, {
      cpu: cpu(uid, node.nowMs * 1e6, used.cpuNs, Date.parse(startTime ?? time)),
      memory: memoryRow(used, time, memoryLimits.get(uid)),
    }),
    ...swapRow(swap.get(uid), time),
    ...networkRow(networks, time),
    ...(volumes.length === 0 ? {} : { volume: volumes }),
    'ephemeral-storage': fsRow(time, node.disk, onDisk),
    process_stats: { process_count: processes.get(uid) ?? 0 },
  };
}

/** Adds pressure stall information, if the kernel provides it. */
function withPressure<Row extends { readonly cpu: object; readonly memory: object }>(
  pressures: Pressures | undefined,
  time: string,
  row: Row,
): Row & { readonly io?: object } {
  const of = (resource: keyof Pressures): object =>
    pressures?.[resource] === undefined ? {} : { psi: pressures[resource] };
  return {
    ...row,
    cpu: { ...row.cpu, ...of('cpu') },
    memory: { ...row.memory, ...of('memory') },
    ...(pressures?.io === undefined ? {} : { io: { time, ...of('io') } }),
  };
}

/** `limitBytes`: 0 without a limit. */
function memoryRow(used: MemoryUsage, time: string, limitBytes = 0): object {
  const { memoryBytes, workingSetBytes, rssBytes, pageFaults, majorPageFaults } = used;
  return {
    time,
    ...(limitBytes === 0 ? {} : { availableBytes: Math.max(0, limitBytes - workingSetBytes) }),
    usageBytes: memoryBytes,
    workingSetBytes,
    rssBytes,
    pageFaults,
    majorPageFaults,
  };
}

/** Fills in fields that the runtime omits, because clients expect them. */
function memoryOf(row: ContainerStats): MemoryUsage {
  return {
    memoryBytes: row.usageBytes ?? 0,
    workingSetBytes: row.workingSetBytes ?? 0,
    rssBytes: row.rssBytes ?? 0,
    pageFaults: row.pageFaults ?? 0,
    majorPageFaults: row.majorPageFaults ?? 0,
  };
}

const noSwap: SwapUsage = { usedBytes: 0, limitBytes: 0 };

function swapRow({ usedBytes, limitBytes }: SwapUsage = noSwap, time: string): { readonly swap: object } {
  const available = limitBytes === undefined ? {} : { swapAvailableBytes: Math.max(0, limitBytes - usedBytes) };
  return { swap: { time, ...available, swapUsageBytes: usedBytes } };
}

/** `used` is the usage of part of the file system. It defaults to the total usage. */
function fsRow(time: string, disk: DiskSpace, used?: DiskAmount): object {
  return {
    time,
    availableBytes: disk.availableBytes,
    capacityBytes: disk.capacityBytes,
    usedBytes: used?.bytes ?? disk.capacityBytes - disk.availableBytes,
    inodes: disk.inodes,
    inodesFree: disk.freeInodes,
    inodesUsed: used?.inodes ?? disk.inodes - disk.freeInodes,
  };
}

function layerOf(row: ContainerStats): DiskAmount {
  return { bytes: row.writableLayerBytes ?? 0, inodes: row.writableLayerInodes ?? 0 };
}

function filesRow(row: ContainerStats, time: string, { logs, logDisk, imageDisk }: StorageUsage): object {
  const log = logs.get(row.containerId);
  return {
    rootfs: fsRow(time, imageDisk, layerOf(row)),
    ...(log === undefined ? {} : { logs: fsRow(time, logDisk, log) }),
  };
}

/** The first interface, which CNI plugins name eth0, is also reported as the default. */
function networkRow(networks: readonly NetworkCounters[], time: string): { readonly network?: object } {
  const interfaces = networks.map(({ name, rxBytes, rxErrors, txBytes, txErrors }) => ({
    name,
    rxBytes,
    rxErrors,
    txBytes,
    txErrors,
  }));
  const main = interfaces.find(({ name }) => name === 'eth0') ?? interfaces[0];
  return main === undefined ? {} : { network: { time, ...main, interfaces } };
}

function volumeRow(used: MountedVolume & FileSystemUsage, time: string): object {
  const { volume: name, capacityBytes, availableBytes, usedBytes, inodes, inodesFree, inodesUsed } = used;
  return { time, capacityBytes, availableBytes, usedBytes, inodes, inodesFree, inodesUsed, name };
}

/**
 * Renders /metrics/resource, which metrics-server scrapes. `startedMs` holds container start times, so that the usage
 * of a new container is known from its first sample.
 */
export function resourceMetrics(
  { stats, pods, node, swap }: UsageInputs,
  startedMs: ReadonlyMap<string, number>,
): string {
  const stamp = Math.round(node.nowMs);
  const of = (row: ContainerStats): string =>
    `{container="${row.labels[containerNameLabel] ?? row.name}",namespace="${row.labels[podNamespaceLabel] ?? ''}",pod="${row.labels[podNameLabel] ?? ''}"}`;
  const containers = (value: (row: ContainerStats) => number | undefined): readonly string[] =>
    stats.flatMap((row) => {
      const found = value(row);
      return found === undefined ? [] : [`${of(row)} ${found} ${Math.round(row.timestampNs / 1e6)}`];
    });
  const swapOf = (id: string): SwapUsage => swap.get(id) ?? noSwap;
  const podSamples = (value: (pod: PodUsage) => number): readonly string[] =>
    pods.map((pod) => `{namespace="${pod.namespace}",pod="${pod.name}"} ${value(pod)} ${stamp}`);
  const starts = stats.flatMap((row) => {
    const ms = startedMs.get(row.containerId);
    return ms === undefined ? [] : [`${of(row)} ${ms / 1000}`];
  });
  return [
    ...metric('node_cpu_usage_seconds_total', 'counter', [` ${node.cpuNs / 1e9} ${stamp}`]),
    ...metric('node_memory_working_set_bytes', 'gauge', [` ${node.memory.workingSetBytes} ${stamp}`]),
    ...metric('node_swap_usage_bytes', 'gauge', [` ${swapOf('node').usedBytes} ${stamp}`]),
    ...metric(
      'container_cpu_usage_seconds_total',
      'counter',
      containers(({ cpuNs = 0 }) => cpuNs / 1e9),
    ),
    ...metric(
      'container_memory_working_set_bytes',
      'gauge',
      containers(({ workingSetBytes = 0 }) => workingSetBytes),
    ),
    ...metric(
      'container_swap_usage_bytes',
      'gauge',
      containers(({ containerId }) => swapOf(containerId).usedBytes),
    ),
    ...metric(
      'container_swap_limit_bytes',
      'gauge',
      containers(({ containerId }) => swapOf(containerId).limitBytes),
    ),
    ...metric('container_start_time_seconds', 'gauge', starts),
    ...metric(
      'pod_cpu_usage_seconds_total',
      'counter',
      podSamples(({ cpuNs }) => cpuNs / 1e9),
    ),
    ...metric(
      'pod_memory_working_set_bytes',
      'gauge',
      podSamples(({ workingSetBytes }) => workingSetBytes),
    ),
    ...metric(
      'pod_swap_usage_bytes',
      'gauge',
      podSamples(({ uid }) => swapOf(uid).usedBytes),
    ),
    ...scrapeError(0),
  ].join('\n');
}

/** The final metric of the response. With value 1 it is the only one, and means that usage could not be read. */
export function scrapeError(value: 0 | 1): readonly string[] {
  return [...metric('resource_scrape_error', 'gauge', [` ${value}`]), ''];
}
