/** A processor as the kernel counts them: one hardware thread. The ids of its groups are unique on the machine. */
export interface Processor {
  readonly id: number;
  /** The lowest id among the threads of its core. */
  readonly core: number;
  readonly socket: number;
  readonly numaNode: number;
  /** The group that shares the last-level cache. */
  readonly cache: number;
}

export type ProcessorGroup = Exclude<keyof Processor, 'id'>;

export function countGroups(processors: readonly Processor[], group: ProcessorGroup): number {
  return new Set(processors.map((processor) => processor[group])).size;
}
/** The number of hardware threads of a core. */
export function threadsPerCore(processors: readonly Processor[]): number {
  return Math.floor(processors.length / countGroups(processors, 'core'));
}
