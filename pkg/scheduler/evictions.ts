import { formatTime } from '../api/meta/time.ts';
import { errorMessage } from '../base/errors.ts';
import { UntilRollback } from '../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { hasCode } from '../client/client-error.ts';
import { keyOf } from '../client/resource.ts';
import { pods as podResource } from '../client/resources.ts';
import type { Pod, PodCondition } from '../generated/types/core-v1.ts';
import type { PodEvents } from './framework/pod-events.ts';
import type { PreemptionPlan } from './preemption.ts';
import { schedulerOf } from './framework/profile.ts';
import { splitKey } from '../api/meta/accessors.ts';

/** Deletes the victims of preemption, each only once, even if several pods preempt it. */
export class Evictions {
  readonly #client: ApiClient;
  readonly #events: Pick<PodEvents, 'record'>;
  readonly #deps: ClientDependencies;
  /** Uids of pods whose deletion was requested but not yet observed. */
  readonly #leaving = new UntilRollback(() => new Set<string>());
  constructor(client: ApiClient, events: Pick<PodEvents, 'record'>, deps: ClientDependencies) {
    this.#client = client;
    this.#events = events;
    this.#deps = deps;
  }

  readonly isLeaving = (pod: Pod): boolean =>
    pod.metadata.deletionTimestamp !== undefined || this.#leaving.value.has(pod.metadata.uid ?? '');

  /** Call when the pod is observed as deleted or terminating. */
  seen(pod: Pod): void {
    this.#leaving.value.delete(pod.metadata.uid ?? '');
  }

  /**
   * Marks the victims as leaving and returns a function that deletes them. It resolves to false if some could not be
   * deleted.
   */
  begin(pod: Pod, { victims, nodeName }: PreemptionPlan): () => Promise<boolean> {
    const fresh = victims.filter((victim) => !this.isLeaving(victim));
    for (const { metadata } of fresh) this.#leaving.value.add(metadata.uid ?? '');
    return async () => {
      const gone = await Promise.all(
        fresh.map((victim) =>
          this.#delete(victim, pod, nodeName).then(
            () => true,
            (err: unknown) => this.#failed(victim, err),
          ),
        ),
      );
      return gone.every(Boolean);
    };
  }

  #failed(victim: Pod, err: unknown): boolean {
    this.seen(victim);
    if (hasCode(err, 'notFound')) return true;
    this.#deps.logger.warn({ victim: keyOf(victim), cause: errorMessage(err) }, 'failed to evict a preemption victim');
    return false;
  }

  async #delete(victim: Pod, pod: Pod, nodeName: string): Promise<void> {
    const key = splitKey(keyOf(victim));
    const message = `${schedulerOf(pod)}: preempting to accommodate a higher priority pod`;
    const condition: PodCondition = {
      type: 'DisruptionTarget',
      observedGeneration: victim.metadata.generation,
      status: 'True',
      reason: 'PreemptionByScheduler',
      message,
      lastTransitionTime: formatTime(this.#deps.clock.nowMs()),
    };
    await this.#client.patch(podResource, key, {
      type: 'strategic',
      body: { metadata: { uid: victim.metadata.uid }, status: { conditions: [condition] } },
      subresource: 'status',
    });
    await this.#client.delete(podResource, key, { preconditions: { uid: victim.metadata.uid } });
    this.#events.record(victim, {
      type: 'Normal',
      reason: 'Preempted',
      note: `Preempted by pod ${pod.metadata.uid} on node ${nodeName}`,
      action: 'Preempting',
      related: pod,
    });
  }
}
