import { splitKey } from '../api/meta/accessors.ts';
import { findCondition } from '../api/meta/conditions.ts';
import { formatTime } from '../api/meta/time.ts';
import { errorMessage } from '../base/errors.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { keyOf } from '../client/resource.ts';
import { pods } from '../client/resources.ts';
import type { Pod, PodCondition } from '../generated/types/core-v1.ts';
import { withRetries } from './with-retries.ts';

/** Why a pod has no node. */
export interface Unscheduled {
  readonly reason: 'Unschedulable' | 'SchedulerError';
  readonly message: string;
  /** An empty name removes the nomination. If unset, the nomination stays. */
  readonly nominatedNodeName?: string | undefined;
}

interface Dependencies extends ClientDependencies {
  readonly client: ApiClient;
}

/** Writes the status of pending pods. Writes run concurrently with the next cycles, but one at a time for each pod. */
export class PodStatusWriter {
  readonly #deps: Dependencies;
  readonly #isAssumed: (key: string) => boolean;
  readonly #writing = new Map<string, Promise<void>>();
  /** Versions of pods that could not be updated. The queue's back-off replaces the quick retries for them. */
  readonly #refused = new WeakSet<Pod>();
  constructor(deps: Dependencies, isAssumed: (key: string) => boolean) {
    this.#deps = deps;
    this.#isAssumed = isAssumed;
  }

  /** Runs any write after the pod's pending ones. The result never rejects. */
  enqueue(key: string, write: () => Promise<void>): Promise<void> {
    const done = (this.#writing.get(key) ?? Promise.resolve())
      .then(write)
      .catch((err: unknown) => {
        this.#deps.logger.debug({ pod: key, cause: errorMessage(err) }, 'failed to update a pending pod');
      })
      .finally(() => {
        if (this.#writing.get(key) === done) this.#writing.delete(key);
      });
    this.#writing.set(key, done);
    return done;
  }

  pending(key: string): Promise<void> | undefined {
    return this.#writing.get(key);
  }

  async idle(): Promise<void> {
    await Promise.all(this.#writing.values());
  }

  /** Sets PodScheduled to False, unless the pod already has this condition and nomination. */
  reportUnscheduled(pod: Pod, { reason, message, nominatedNodeName }: Unscheduled): void {
    const known = findCondition(pod.status.conditions, 'PodScheduled');
    const { generation } = pod.metadata;
    const isKnown =
      known?.status === 'False' &&
      known.reason === reason &&
      known.message === message &&
      known.observedGeneration === generation;
    const keepsNomination =
      nominatedNodeName === undefined || nominatedNodeName === (pod.status.nominatedNodeName ?? '');
    if (isKnown && keepsNomination) return;
    const now = formatTime(this.#deps.clock.nowMs());
    const condition: PodCondition = {
      type: 'PodScheduled',
      observedGeneration: generation,
      status: 'False',
      reason,
      message,
      lastTransitionTime: known?.status === 'False' ? (known.lastTransitionTime ?? now) : now,
    };
    const nomination = nominatedNodeName === undefined ? {} : { nominatedNodeName: nominatedNodeName || null };
    this.#patchUnlessAssumed(pod, { conditions: [condition], ...nomination });
  }

  removeNomination(pod: Pod): void {
    this.#patchUnlessAssumed(pod, { nominatedNodeName: null });
  }

  /** Tells cluster autoscalers where an assumed pod will run, while its volumes or devices are prepared. */
  announce(pod: Pod, nodeName: string): Promise<void> {
    return this.enqueue(keyOf(pod), () => this.#patch(pod, { nominatedNodeName: nodeName }, () => true));
  }

  #patchUnlessAssumed(pod: Pod, status: object): void {
    const key = keyOf(pod);
    void this.enqueue(key, () => this.#patch(pod, status, () => !this.#isAssumed(key)));
  }

  /** Retries, because cluster autoscalers read the status, and the pod may not be tried again for minutes. */
  async #patch(pod: Pod, status: object, isNeeded: () => boolean): Promise<void> {
    const { clock, client } = this.#deps;
    const body = { metadata: { uid: pod.metadata.uid }, status };
    const patch = async (): Promise<void> => {
      if (!isNeeded()) return;
      await client.patch(pods, splitKey(keyOf(pod)), { type: 'strategic', body, subresource: 'status' });
    };
    try {
      await (this.#refused.has(pod) ? patch() : withRetries(clock, patch, { onConflict: true }));
    } catch (err) {
      this.#refused.add(pod);
      throw err;
    }
  }
}
