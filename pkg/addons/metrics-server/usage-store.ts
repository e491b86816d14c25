import type { NodeSample, UsagePoint } from './resource-samples.ts';

/** Usage over a window that ended at `atMs`. */
export interface Usage {
  readonly atMs: number;
  readonly windowMs: number;
  readonly cores: number;
  readonly memoryBytes: number;
}

interface Pair {
  readonly last: NodeSample;
  readonly previous: NodeSample | undefined;
}

/** Over a shorter window, a new container's startup would look like steady load. */
const shortestMs = 5_000;

/**
 * Returns the usage between two points. A container that started after the previous point, or has none, is measured
 * from its start, unless that is longer ago than `longestMs`, because an average over hours is not current usage.
 */
export function usageBetween(previous: UsagePoint | undefined, last: UsagePoint, longestMs: number): Usage | undefined {
  const { startMs } = last;
  const restarted =
    previous === undefined ||
    last.cpuSeconds < previous.cpuSeconds ||
    (startMs !== undefined && startMs > previous.atMs);
  if (restarted && (startMs === undefined || last.atMs - startMs > longestMs)) return undefined;
  const from = restarted ? { atMs: startMs as number, cpuSeconds: 0 } : previous;
  const windowMs = last.atMs - from.atMs;
  if (windowMs <= (restarted ? shortestMs - 1 : 0)) return undefined;
  return {
    atMs: last.atMs,
    windowMs,
    cores: ((last.cpuSeconds - from.cpuSeconds) * 1000) / windowMs,
    memoryBytes: last.memoryBytes,
  };
}

/** The last two samples of every node. */
export class UsageStore {
  readonly #nodes = new Map<string, Pair>();
  /** By "namespace/name", the node whose kubelet reported the pod last. */
  readonly #nodeOfPod = new Map<string, string>();
  readonly #longestMs: number;
  /** `longestMs`: the age up to which a container without a previous sample is measured from its start. */
  constructor(longestMs: number) {
    this.#longestMs = longestMs;
  }

  /** Keeps the previous sample when the kubelet has measured nothing since. */
  add(node: string, sample: NodeSample): void {
    const known = this.#nodes.get(node);
    const previous = known?.last.node?.atMs === sample.node?.atMs ? known?.previous : known?.last;
    this.#forget(node, sample);
    this.#nodes.set(node, { last: sample, previous });
    for (const pod of sample.pods.keys()) this.#nodeOfPod.set(pod, node);
  }

  remove(node: string): void {
    this.#forget(node, undefined);
    this.#nodes.delete(node);
  }

  node(name: string): Usage | undefined {
    const pair = this.#nodes.get(name);
    if (pair?.last.node === undefined || pair.previous?.node === undefined) return undefined;
    return usageBetween(pair.previous.node, pair.last.node, this.#longestMs);
  }

  /** Returns the usage of each container of the pod "namespace/name", or undefined while any is unknown. */
  pod(key: string): ReadonlyMap<string, Usage> | undefined {
    const pair = this.#nodes.get(this.#nodeOfPod.get(key) ?? '');
    const points = pair?.last.pods.get(key);
    if (pair === undefined || points === undefined) return undefined;
    const before = pair.previous?.pods.get(key);
    const usages = new Map<string, Usage>();
    for (const [container, point] of points) {
      const usage = usageBetween(before?.get(container), point, this.#longestMs);
      if (usage === undefined) return undefined;
      usages.set(container, usage);
    }
    return usages;
  }

  /** Whether the usage of the node and all its pods is known. */
  isWhole(node: string): boolean {
    const pods = this.#nodes.get(node)?.last.pods.keys() ?? [];
    return this.node(node) !== undefined && [...pods].every((pod) => this.pod(pod) !== undefined);
  }

  /** Drops the pods of a node that the next sample does not have. */
  #forget(node: string, next: NodeSample | undefined): void {
    for (const pod of this.#nodes.get(node)?.last.pods.keys() ?? [])
      if (next?.pods.has(pod) !== true && this.#nodeOfPod.get(pod) === node) this.#nodeOfPod.delete(pod);
  }
}
