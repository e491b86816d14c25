/** A logical CPU, that is, one hardware thread. The IDs of its groups are unique on the host. */
export interface LogicalCpu {
  readonly id: number;
  /** The lowest id among the threads of its core. */
  readonly core: number;
  readonly socket: number;
  readonly numaNode: number;
  /** The group that shares the last-level cache. */
  readonly cache: number;
}

export type CpuGroup = Exclude<keyof LogicalCpu, 'id'>;

export function countGroups(cpus: readonly LogicalCpu[], group: CpuGroup): number {
  return new Set(cpus.map((cpu) => cpu[group])).size;
}
/** The number of hardware threads of a core. */
export function threadsPerCore(cpus: readonly LogicalCpu[]): number {
  return Math.floor(cpus.length / countGroups(cpus, 'core'));
}
