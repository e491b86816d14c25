import { backoffMs } from '../base/backoff.ts';
import type { Clock, Timer } from '../base/clock.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import { ActiveQueue, type QueuedPod } from './active-queue.ts';
import type { ClusterEvent } from './framework/framework.ts';
import { incomingPods } from './instruments.ts';

export interface QueueOptions {
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  /** An unschedulable pod is retried after this time even without an event. */
  readonly unschedulableMaxMs: number;
  /** Whether an event may help a pod that these plugins rejected. */
  readonly worthRetry: (event: ClusterEvent, rejectedBy: readonly string[]) => boolean;
}

/** Upstream's names of the events that requeue a pod. Some of its events are combined here. */
const eventNames: Readonly<Record<ClusterEvent, string>> = {
  'node-added': 'NodeAdd',
  'node-updated': 'NodeUpdate',
  'pod-deleted': 'AssignedPodDelete',
  'pod-added': 'AssignedPodAdd',
  'pod-updated': 'AssignedPodUpdate',
  'volume-changed': 'PersistentVolumeUpdate',
  'claim-changed': 'resource.k8s.io/ResourceClaimUpdate',
  'device-class-changed': 'resource.k8s.io/DeviceClassUpdate',
  'namespace-changed': 'NamespaceUpdate',
};
const failure = 'ScheduleAttemptFailure';

/**
 * Pending pods in three queues: `active` (highest priority first, then longest queued), `backoff` (failed recently,
 * waits for a doubling delay) and `unschedulable` (waits for an event that the plugins which rejected it subscribe to).
 *
 *   add -> active -pop-> in flight -reject-> unschedulable -event-> backoff -time-> active
 *
 * An event that arrives while a pod is in flight is remembered, so it is not lost if the pod is then rejected.
 *
 * The back-off keeps repeatedly rejected pods from delaying others. It is therefore skipped when no other pod waits,
 * unless the last attempt ended with an error.
 */
export class SchedulingQueue {
  readonly #options: QueueOptions;
  readonly #clock: Clock;
  readonly #active = new ActiveQueue();
  readonly #backoff = new Map<string, { readonly entry: QueuedPod; readonly timer: Timer }>();
  /** Pods in `#backoff` that may be retried before their back-off expires. */
  readonly #rejected = new ActiveQueue();
  readonly #unschedulable = new Map<string, QueuedPod>();
  readonly #inFlight = new Map<string, { readonly entry: QueuedPod; readonly events: ClusterEvent[] }>();
  #wake: (() => void) | undefined;
  constructor(options: QueueOptions, clock: Clock) {
    this.#options = options;
    this.#clock = clock;
  }

  get sizes(): { readonly active: number; readonly backoff: number; readonly unschedulable: number } {
    return { active: this.#active.size, backoff: this.#backoff.size, unschedulable: this.#unschedulable.size };
  }

  add(key: string, pod: Pod): void {
    this.remove(key);
    const nowMs = this.#clock.monotonicMs();
    const failures = { errors: 0, rejections: 0 };
    const entry = { key, pod, attempts: 0, failures, addedMs: nowMs, queuedMs: nowMs, rejectedBy: [] };
    this.#activate(entry, 'UnschedulablePodAdd');
  }

  /** Updates a waiting pod. A changed spec makes an unschedulable pod retry; a status change alone does not. */
  update(key: string, pod: Pod, specChanged: boolean): void {
    const active = this.#active.get(key);
    if (active !== undefined) this.#active.set({ ...active, pod });
    const waiting = this.#backoff.get(key);
    if (waiting !== undefined) this.#backoff.set(key, { ...waiting, entry: { ...waiting.entry, pod } });
    const rejected = this.#unschedulable.get(key);
    if (rejected !== undefined) {
      this.#unschedulable.set(key, { ...rejected, pod });
      if (specChanged) this.#release(key, 'UnschedulablePodUpdate');
    }
    if (active === undefined && waiting === undefined && rejected === undefined && !this.#inFlight.has(key))
      this.add(key, pod);
  }

  remove(key: string): void {
    this.#active.delete(key);
    this.#endBackoff(key);
    this.#unschedulable.delete(key);
    this.#inFlight.delete(key);
  }

  /** Retries the unschedulable pods that the event may help. */
  event(event: ClusterEvent): void {
    for (const { events } of this.#inFlight.values()) events.push(event);
    for (const [key, entry] of this.#unschedulable)
      if (this.#options.worthRetry(event, entry.rejectedBy)) this.#release(key, eventNames[event]);
  }

  /** Returns the next pod, or undefined if the signal aborts first. The pod is in flight until `reject` or `done`. */
  async pop(signal: AbortSignal): Promise<QueuedPod | undefined> {
    while (!signal.aborted) {
      this.#releaseOld();
      const first = this.#active.take() ?? this.#takeRejected();
      if (first !== undefined) {
        this.#inFlight.set(first.key, { entry: first, events: [] });
        return first;
      }
      await this.#wait(signal);
    }
    return undefined;
  }

  async #wait(signal: AbortSignal): Promise<void> {
    await new Promise<void>((resolve) => {
      const wake = (): void => {
        timer.cancel();
        signal.removeEventListener('abort', wake);
        resolve();
      };
      const timer = this.#clock.after(5000, wake);
      this.#wake = wake;
      signal.addEventListener('abort', wake, { once: true });
    });
    this.#wake = undefined;
  }

  done(key: string): void {
    this.#inFlight.delete(key);
  }

  /** Call when no node fits, or with an empty `rejectedBy` after an error: the pod is tried again later. */
  reject(key: string, pod: Pod, rejectedBy: readonly string[]): void {
    const flight = this.#inFlight.get(key);
    if (flight === undefined) return;
    this.#inFlight.delete(key);
    this.#hold(flight.entry, pod, rejectedBy);
    if (rejectedBy.length === 0 || flight.events.some((event) => this.#options.worthRetry(event, rejectedBy)))
      this.#release(key, failure);
    else incomingPods.add(['unschedulable', failure]);
  }

  /** Call when an attempt has ended with an error: it is tried again after its back-off. */
  failed(entry: QueuedPod, pod: Pod): void {
    this.remove(entry.key);
    this.#hold(entry, pod, []);
    this.#release(entry.key, failure);
  }

  /** Call when making room for an unschedulable pod has failed: it is retried after its back-off, without an event. */
  retry(key: string): void {
    const held = this.#unschedulable.get(key);
    if (held === undefined) return;
    this.#unschedulable.set(key, { ...held, rejectedBy: [] });
    this.#release(key, 'ForceActivate');
  }

  /** The pod goes behind the others of its priority, so that it cannot starve them. */
  #hold(entry: QueuedPod, pod: Pod, rejectedBy: readonly string[]): void {
    const { errors, rejections } = entry.failures;
    const failures =
      rejectedBy.length === 0 ? { errors: errors + 1, rejections } : { errors: 0, rejections: rejections + 1 };
    const queuedMs = this.#clock.monotonicMs();
    this.#unschedulable.set(entry.key, { ...entry, pod, attempts: entry.attempts + 1, failures, queuedMs, rejectedBy });
  }

  #activate(entry: QueuedPod, event: string): void {
    incomingPods.add(['active', event]);
    this.#active.set(entry);
    this.#wake?.();
  }

  #release(key: string, event: string): void {
    const held = this.#unschedulable.get(key);
    if (held === undefined) return;
    this.#unschedulable.delete(key);
    const { initialBackoffMs: baseMs, maxBackoffMs: maxMs } = this.#options;
    const { errors, rejections } = held.failures;
    const dueMs = held.queuedMs + backoffMs({ baseMs, factor: 2, maxMs, jitter: 0 }, errors > 0 ? errors : rejections);
    const delayMs = dueMs - this.#clock.monotonicMs();
    if (delayMs <= 0) {
      this.#activate(held, event);
      return;
    }
    const timer = this.#clock.after(delayMs, () => {
      const entry = this.#endBackoff(key);
      if (entry !== undefined) this.#activate(entry, 'BackoffComplete');
    });
    this.#backoff.set(key, { entry: held, timer });
    incomingPods.add(['backoff', event]);
    if (held.rejectedBy.length === 0) return;
    this.#rejected.set(held);
    this.#wake?.();
  }

  #takeRejected(): QueuedPod | undefined {
    const next = this.#rejected.take();
    if (next === undefined) return undefined;
    incomingPods.add(['active', 'PopFromBackoffQ']);
    return this.#endBackoff(next.key);
  }

  #endBackoff(key: string): QueuedPod | undefined {
    const waiting = this.#backoff.get(key);
    waiting?.timer.cancel();
    this.#backoff.delete(key);
    this.#rejected.delete(key);
    return waiting?.entry;
  }

  #releaseOld(): void {
    const limitMs = this.#clock.monotonicMs() - this.#options.unschedulableMaxMs;
    for (const [key, { queuedMs }] of this.#unschedulable)
      if (queuedMs < limitMs) this.#release(key, 'UnschedulableTimeout');
  }
}
