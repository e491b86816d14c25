import type { Store } from '../../../pkg/client/reflector.ts';
import type { Pod } from '../../../pkg/generated/types/core-v1.ts';

export interface StartupLatency {
  readonly count: number;
  readonly p50Seconds: number;
  readonly p99Seconds: number;
}

/** Tracks the time from the first event of each pod until it is running. */
export class PodTimes implements Store<Pod> {
  readonly #nowMs: () => number;
  /** The time of the first event, for pods that have not started. */
  readonly #pending = new Map<string, number>();
  /** By name, with the oldest first. */
  readonly running = new Set<string>();
  #startsMs: number[] = [];
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  trim(pod: Pod): Pod {
    return pod;
  }

  upsert(pod: Pod): void {
    const { name = '', deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) return this.remove(pod);
    if (this.running.has(name)) return;
    const sinceMs = this.#pending.get(name) ?? this.#nowMs();
    if (pod.status?.phase !== 'Running') {
      this.#pending.set(name, sinceMs);
      return;
    }
    this.#pending.delete(name);
    this.running.add(name);
    this.#startsMs.push(this.#nowMs() - sinceMs);
  }

  replace(all: readonly Pod[]): void {
    const names = new Set(all.map(({ metadata }) => metadata.name));
    for (const name of [...this.running, ...this.#pending.keys()]) if (!names.has(name)) this.#forget(name);
    for (const pod of all) this.upsert(pod);
  }

  remove({ metadata: { name = '' } }: Pod): void {
    this.#forget(name);
  }

  #forget(name: string): void {
    this.#pending.delete(name);
    this.running.delete(name);
  }

  /** Returns the latency since the last call. A pod that is still pending counts with its wait so far. */
  take(): StartupLatency {
    const waitsMs = [...this.#pending.values()].map((sinceMs) => this.#nowMs() - sinceMs);
    const sorted = [...this.#startsMs, ...waitsMs].sort((a, b) => a - b);
    const count = this.#startsMs.length;
    this.#startsMs = [];
    const secondsAt = (share: number): number => (sorted[Math.floor(sorted.length * share)] ?? NaN) / 1000;
    return { count, p50Seconds: secondsAt(0.5), p99Seconds: secondsAt(0.99) };
  }
}
