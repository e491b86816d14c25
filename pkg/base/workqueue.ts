import { backoffMs, type BackoffOptions } from './backoff.ts';
import type { Clock, Timer } from './clock.ts';
import { Counter, Histogram, exponentialBounds, published } from './metrics/instruments.ts';
import type { Logger } from './log.ts';
import { errorMessage } from './errors.ts';
import { aborted } from './signals.ts';
import { onRollback } from './rollbacks.ts';

/** The result of a reconcile: done, or run again after a delay. */
export interface ReconcileResult {
  readonly requeueAfterMs?: number | undefined;
}

export type Reconcile = (key: string, signal: AbortSignal) => Promise<ReconcileResult | void>;

export interface WorkQueueOptions {
  readonly name: string;
  readonly clock: Clock;
  readonly logger: Logger;
  /** The number of keys reconciled concurrently. One key never runs twice at the same time. */
  readonly workers: number;
  readonly backoff?: BackoffOptions;
}

const labels = ['name'];
const bounds = exponentialBounds(1e-8, 10, 12);
const adds = published(new Counter('workqueue_adds_total', 'Total number of adds handled by the workqueue.', labels));
const depth = published(new Counter('workqueue_depth', 'Current depth of the workqueue.', labels, 'gauge'));
const retries = published(
  new Counter('workqueue_retries_total', 'Total number of retries handled by the workqueue.', labels),
);
const waited = published(
  new Histogram(
    'workqueue_queue_duration_seconds',
    'Time in seconds that an item stays in the workqueue before it is processed.',
    labels,
    bounds,
  ),
);
const worked = published(
  new Histogram(
    'workqueue_work_duration_seconds',
    'Time in seconds that processing an item from the workqueue takes.',
    labels,
    bounds,
  ),
);

const defaultBackoff: BackoffOptions = { baseMs: 5, factor: 2, maxMs: 60_000, jitter: 0 };

/**
 * Level-triggered work by key. Adding a queued key does nothing; adding a running key makes it run once more
 * afterwards. A reconcile that throws is retried with exponential back-off per key; one that returns resets the
 * back-off, as does a rollback of the cluster.
 *
 *   add(a) add(a) add(b)        -> queue [a b]
 *   worker takes a; add(a)      -> a is dirty: queued again only when this run of it has ended
 */
export class WorkQueue {
  readonly #options: WorkQueueOptions;
  /** Key -> when it was added. */
  readonly #queued = new Map<string, number>();
  readonly #running = new Set<string>();
  readonly #dirty = new Set<string>();
  readonly #failures = new Map<string, number>();
  readonly #delayed = new Map<string, { timer: Timer; dueMs: number }>();
  #reconcile: Reconcile | undefined;
  #signal: AbortSignal | undefined;
  #idle: (() => void) | undefined;
  readonly #name: readonly [string];
  constructor(options: WorkQueueOptions) {
    this.#options = options;
    this.#name = [options.name];
    depth.set(this.#name, 0);
  }

  get length(): number {
    return this.#queued.size;
  }

  add(key: string): void {
    if (this.#signal?.aborted) return;
    if (this.#running.has(key)) {
      this.#dirty.add(key);
      return;
    }
    this.#enqueue(key);
    this.#pump();
  }

  #enqueue(key: string): void {
    if (this.#queued.has(key)) return;
    this.#queued.set(key, this.#options.clock.monotonicMs());
    adds.add(this.#name);
    depth.set(this.#name, this.#queued.size);
  }

  /** Adds the key after a delay. If the key is already delayed, the earlier time wins. */
  addAfter(key: string, delayMs: number): void {
    if (this.#signal?.aborted) return;
    if (delayMs <= 0) {
      this.add(key);
      return;
    }
    const dueMs = this.#options.clock.monotonicMs() + delayMs;
    const waiting = this.#delayed.get(key);
    if (waiting !== undefined && waiting.dueMs <= dueMs) return;
    waiting?.timer.cancel();
    const timer = this.#options.clock.after(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { timer, dueMs });
  }

  /** Reconciles keys until the signal aborts; resolves when the last reconcile has ended. */
  async run(reconcile: Reconcile, signal: AbortSignal): Promise<void> {
    this.#reconcile = reconcile;
    this.#signal = signal;
    onRollback(() => this.#endBackoff(), signal);
    this.#pump();
    if (!signal.aborted) await aborted(signal);
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    this.#queued.clear();
    if (this.#running.size > 0)
      await new Promise<void>((resolve) => {
        this.#idle = resolve;
      });
  }

  #endBackoff(): void {
    const failedKeys = [...this.#failures.keys()];
    this.#failures.clear();
    for (const key of failedKeys) this.add(key);
  }

  #pump(): void {
    if (this.#reconcile === undefined || this.#signal === undefined || this.#signal.aborted) return;
    for (const [key, addedMs] of this.#queued) {
      if (this.#running.size >= this.#options.workers) return;
      this.#queued.delete(key);
      depth.set(this.#name, this.#queued.size);
      waited.observeMs(this.#options.clock.monotonicMs() - addedMs, this.#name);
      this.#running.add(key);
      void this.#work(key, this.#reconcile, this.#signal);
    }
  }

  async #work(key: string, reconcile: Reconcile, signal: AbortSignal): Promise<void> {
    const startMs = this.#options.clock.monotonicMs();
    try {
      const result = await reconcile(key, signal);
      this.#failures.delete(key);
      if (result?.requeueAfterMs !== undefined) this.addAfter(key, result.requeueAfterMs);
    } catch (err) {
      if (!signal.aborted) this.#retry(key, err);
    }
    worked.observeMs(this.#options.clock.monotonicMs() - startMs, this.#name);
    this.#running.delete(key);
    if (this.#dirty.delete(key) && !signal.aborted) this.#enqueue(key);
    this.#pump();
    if (this.#running.size === 0) this.#idle?.();
  }

  #retry(key: string, err: unknown): void {
    const failures = (this.#failures.get(key) ?? 0) + 1;
    this.#failures.set(key, failures);
    retries.add(this.#name);
    const fields = { queue: this.#options.name, key, failures, cause: errorMessage(err) };
    if (isWarned(failures)) this.#options.logger.warn(fields, 'reconcile keeps failing');
    else this.#options.logger.debug(fields, 'reconcile failed; will retry');
    this.addAfter(key, backoffMs(this.#options.backoff ?? defaultBackoff, failures));
  }
}

/**
 * Returns true for the 5th, 10th, 20th, 40th ... consecutive failure, because a key may be retried many times a second.
 */
function isWarned(failures: number): boolean {
  return failures >= 5 && Number.isInteger(Math.log2(failures / 5));
}
