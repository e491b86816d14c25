import type { BackoffOptions } from '../base/backoff.ts';
import type { Runnable } from '../base/lifecycle.ts';
import { traceWork } from '../base/tracing/step-scope.ts';
import { WorkQueue, type ReconcileResult } from '../base/workqueue.ts';
import { isNamespaceTerminating } from '../client/client-error.ts';
import type { Informer } from '../client/informer.ts';
import { keyOf, type ApiObject } from '../client/resource.ts';
import type { ControllerContext } from './contracts.ts';
import { reconcileStep, type OwnerLookup } from './reconcile-step.ts';

export interface LoopOptions {
  readonly name: string;
  readonly workers?: number;
  /** The longest back-off after a failed reconcile. Defaults to upstream's 1,000 seconds. */
  readonly retryMaxMs?: number;
  /** These informers must sync before the first reconcile. The queue's keys refer to objects of the first one. */
  readonly waitFor: readonly (OwnerLookup & {
    waitForSync(options: { readonly signal?: AbortSignal }): Promise<void>;
  })[];
  readonly reconcile: (key: string, signal: AbortSignal) => Promise<ReconcileResult | void>;
}

const defaultWorkers = 5;

/** The back-off of upstream's default rate limiter. */
export const retryBackoff: BackoffOptions = { baseMs: 5, factor: 2, maxMs: 1_000_000, jitter: 0 };

/**
 * The work queue of one controller and the workers that process it. Keys may be added at any time, also before `run`.
 */
export class ControllerLoop implements Runnable {
  readonly name: string;
  readonly queue: WorkQueue;
  readonly #options: LoopOptions;
  readonly #context: ControllerContext;
  constructor(context: ControllerContext, options: LoopOptions) {
    this.name = options.name;
    this.#options = options;
    this.#context = context;
    this.queue = new WorkQueue({
      name: options.name,
      clock: context.clock,
      logger: context.logger,
      workers: context.workers ?? options.workers ?? defaultWorkers,
      backoff: { ...retryBackoff, maxMs: options.retryMaxMs ?? retryBackoff.maxMs },
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      await Promise.all(this.#options.waitFor.map((informer) => informer.waitForSync({ signal })));
    } catch (err) {
      if (signal.aborted) return;
      throw err;
    }
    await this.queue.run((key, untilEnd) => this.#reconcile(key, untilEnd), signal);
  }

  /** A write rejected by a terminating namespace is no longer needed, and a retry would fail too. */
  async #reconcile(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    try {
      return await (this.#context.steps?.wanted === true
        ? this.#traced(key, signal)
        : this.#options.reconcile(key, signal));
    } catch (err) {
      if (!isNamespaceTerminating(err)) throw err;
    }
  }

  /** While a dashboard is connected, a reconcile that writes something is recorded as a step. */
  #traced(key: string, signal: AbortSignal): Promise<ReconcileResult | void> {
    const { reconcile, name, waitFor } = this.#options;
    const { steps, clock } = this.#context;
    const [owners] = waitFor;
    const owner = owners?.get?.(key);
    return traceWork(
      steps,
      clock,
      () => reconcile(key, signal),
      ({ wrote }) => (wrote.length === 0 ? undefined : reconcileStep(name, key, owners?.resource, owner)),
    );
  }
}

/**
 * Calls `forget` with the key of every deleted object. Call this before the key is enqueued: an object with the same
 * name may already exist, and must not inherit its predecessor's state.
 */
export function forgetDeleted<T extends ApiObject>(informer: Informer<T>, forget: (key: string) => void): void {
  informer.onChange(({ kind, object }) => {
    if (kind === 'deleted') forget(keyOf(object));
  });
}

/** Enqueues the key of every object that is added, updated or deleted. */
export function enqueueChanges<T extends ApiObject>(
  informer: Informer<T>,
  queue: WorkQueue,
  keyFor: (object: T) => string | undefined,
): void {
  informer.onChange(({ object, previous }) => {
    const key = keyFor(object);
    if (key !== undefined) queue.add(key);
    const before = previous === undefined ? undefined : keyFor(previous);
    if (before !== undefined && before !== key) queue.add(before);
  });
}
