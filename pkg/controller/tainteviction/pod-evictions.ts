import { splitKey } from '../../api/meta/accessors.ts';
import { findCondition, setCondition } from '../../api/meta/conditions.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { ReconcileResult } from '../../base/workqueue.ts';
import { hasCode } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import { keyOf } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';

/** The messages of a pod's events and DisruptionTarget condition. */
export interface EvictionTexts {
  readonly event: string;
  readonly marking: (key: string) => string;
  readonly cancelling: (key: string) => string;
  readonly condition: { readonly reason: string; readonly message: string };
}

export interface EvictionResult extends ReconcileResult {
  /** This call has deleted the pod. */
  readonly evicted: boolean;
}

/** Tracks pods with an evicting taint: when it was first seen, when they are due, and which have been deleted. */
export class PodEvictions {
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  readonly #texts: EvictionTexts;
  readonly #waiting = new Map<string, { readonly sinceMs: number; readonly dueMs: number }>();
  /** Deleted pods, by UID. A stale informer may still list them. */
  readonly #evicted = new Set<string>();

  constructor(context: ControllerContext, events: EventRecorder, texts: EvictionTexts) {
    this.#context = context;
    this.#events = events;
    this.#texts = texts;
  }

  /** Returns when the pod was first seen with its taint: now if it is new. */
  sinceMs({ metadata: { uid = '' } }: Pod): number {
    return this.#waiting.get(uid)?.sinceMs ?? this.#context.clock.nowMs();
  }

  /** Returns the pod's eviction time, or undefined if none is scheduled. */
  dueMs({ metadata: { uid = '' } }: Pod): number | undefined {
    return this.#waiting.get(uid)?.dueMs;
  }

  isWaiting({ metadata: { uid = '' } }: Pod): boolean {
    return this.#waiting.has(uid);
  }

  /** Call this when the pod no longer needs to be evicted. */
  cancel(pod: Pod): void {
    if (this.#waiting.delete(pod.metadata.uid ?? '')) this.#record(pod, this.#texts.cancelling);
  }

  /** Call this when the pod is deleted or terminates for another reason. */
  forget({ metadata: { uid = '' } }: Pod): void {
    this.#waiting.delete(uid);
    this.#evicted.delete(uid);
  }

  /** Deletes the pod if its eviction is due, at most once. */
  async evict(pod: Pod, dueMs: number, signal: AbortSignal): Promise<EvictionResult> {
    const { uid = '' } = pod.metadata;
    if (this.#evicted.has(uid) || this.#wasEvicted(pod)) return { evicted: false };
    const nowMs = this.#context.clock.nowMs();
    this.#waiting.set(uid, { sinceMs: this.sinceMs(pod), dueMs });
    if (dueMs > nowMs) return { evicted: false, requeueAfterMs: dueMs - nowMs };
    this.#record(pod, this.#texts.marking);
    await deletePod(this.#context, pod, this.#texts.condition, signal);
    this.#waiting.delete(uid);
    this.#evicted.add(uid);
    return { evicted: true };
  }

  /** Recognizes an eviction from before a restart. */
  #wasEvicted({ metadata, status }: Pod): boolean {
    const reason = findCondition(status?.conditions, 'DisruptionTarget')?.reason;
    return metadata.deletionTimestamp !== undefined && reason === this.#texts.condition.reason;
  }

  #record(pod: Pod, message: (key: string) => string): void {
    this.#events.record(pod, { type: 'Normal', reason: this.#texts.event, message: message(keyOf(pod)) });
  }
}

/** Sets the DisruptionTarget condition and deletes the pod. A pod that is already gone counts as deleted. */
async function deletePod(
  context: ControllerContext,
  pod: Pod,
  why: { readonly reason: string; readonly message: string },
  signal: AbortSignal,
): Promise<void> {
  const condition = {
    type: 'DisruptionTarget',
    observedGeneration: pod.metadata.generation,
    status: 'True' as const,
    ...why,
    lastTransitionTime: formatTime(context.clock.nowMs()),
  };
  const conditions = setCondition(pod.status.conditions, condition);
  try {
    if (conditions !== pod.status.conditions) {
      await context.client.patch(
        pods,
        splitKey(keyOf(pod)),
        {
          type: 'strategic',
          body: { metadata: { uid: pod.metadata.uid }, status: { conditions: [condition] } },
          subresource: 'status',
        },
        { signal },
      );
    }
    await context.client.delete(pods, splitKey(keyOf(pod)), { preconditions: { uid: pod.metadata.uid } }, { signal });
  } catch (err) {
    if (!hasCode(err, 'notFound')) throw err;
  }
}
