import { fastBackoffMs } from '../../base/fast-timers.ts';

/** The first and the maximum delay after a crash. */
const crashBackoffFirstMs = 10_000;
export const crashBackoffMaxMs = 300_000;
/** A container that ran this long counts as healthy, regardless of the maximum delay. */
const usualHealthyMs = 600_000;

interface CrashBackoffOptions {
  readonly maxMs?: number;
  readonly healthyMs?: number;
  readonly fastTimers?: boolean | undefined;
}

interface Entry {
  readonly failures: number;
  readonly delayMs: number;
  readonly sinceMs: number;
}

/**
 * The back-off of crashed containers. The first restart is immediate, the second follows 10 s after the crash, then 20
 * s ... 300 s. It resets after a container ran for ten minutes.
 *
 *   crash at 0   -> start at once            (entry 10 s)
 *   crash at 2   -> start at 12              (entry 20 s)
 *   crash at 13  -> start at 33              (entry 40 s)
 */
export class CrashBackoff {
  readonly #entries = new Map<string, Entry>();
  readonly #fastTimers: boolean;
  readonly #maxMs: number;
  readonly #healthyMs: number;
  constructor({ maxMs = crashBackoffMaxMs, healthyMs = usualHealthyMs, fastTimers = false }: CrashBackoffOptions = {}) {
    this.#fastTimers = fastTimers;
    this.#maxMs = maxMs;
    this.#healthyMs = healthyMs;
  }

  /** Returns the remaining delay after an exit at `endedMs`, or 0 to start now. */
  remainingMs(key: string, endedMs: number, nowMs: number): number {
    const entry = this.#entries.get(key);
    if (entry === undefined || this.#expired(entry, endedMs)) return 0;
    return Math.max(0, endedMs + entry.delayMs - nowMs);
  }
  /** Returns the current delay, for messages. */
  delayMs(key: string): number {
    return this.#entries.get(key)?.delayMs ?? 0;
  }
  /** Call at each start to increase the next delay. */
  next(key: string, endedMs: number, nowMs: number): void {
    const entry = this.#entries.get(key);
    const failures = entry === undefined || this.#expired(entry, endedMs) ? 1 : entry.failures + 1;
    const delayMs = this.#fastTimers ? fastBackoffMs(failures) : crashBackoffFirstMs * 2 ** (failures - 1);
    this.#entries.set(key, { failures, delayMs: Math.min(delayMs, this.#maxMs), sinceMs: nowMs });
  }
  forget(prefix: string): void {
    for (const key of this.#entries.keys()) if (key.startsWith(prefix)) this.#entries.delete(key);
  }
  #expired(entry: Entry, endedMs: number): boolean {
    return endedMs - entry.sinceMs > this.#healthyMs;
  }
}
