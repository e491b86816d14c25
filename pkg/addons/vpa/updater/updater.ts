import { isPodActive } from '../../../api/pod.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import type { EventRecorder } from '../../../client/event-recorder.ts';
import { keyOf } from '../../../client/resource.ts';
import { pods as podResource } from '../../../client/resources.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { quantitiesOf } from '../amounts.ts';
import { recommendedResources, type ContainerBounds, type ContainerResources } from '../pod-resources.ts';
import { updateModeOf } from '../policy.ts';
import type { VerticalPodAutoscaler } from '../types.ts';
import { groupPods, ReplicaGroup, wantedReplicas } from './replica-group.ts';
import { resizeStateOf } from './resize-state.ts';
import { byUrgency, urgencyOf } from './urgency.ts';

export interface UpdaterDependencies extends ServiceDependencies {
  readonly client: ApiClient;
  readonly events: EventRecorder;
  /** Whether the webhook applies recommendations to new pods. Without it, eviction would loop forever. */
  readonly isAdmitting: () => boolean;
}

interface Task {
  readonly pod: Pod;
  readonly wanted: readonly ContainerResources[];
  readonly how: 'resize' | 'evict';
}

const actingModes = new Set(['Auto', 'Recreate', 'InPlaceOrRecreate']);
const minReplicasDefault = 2;

/** Applies recommendations to running pods: in place if the mode and the node allow it, otherwise by eviction. */
export class Updater {
  readonly #deps: UpdaterDependencies;
  constructor(deps: UpdaterDependencies) {
    this.#deps = deps;
  }

  async update(
    autoscaler: VerticalPodAutoscaler,
    pods: readonly Pod[],
    bounds: ContainerBounds,
    signal: AbortSignal,
  ): Promise<void> {
    if (!actingModes.has(updateModeOf(autoscaler)) || autoscaler.status?.recommendation === undefined) return;
    const minReplicas = autoscaler.spec.updatePolicy?.minReplicas ?? minReplicasDefault;
    for (const live of groupPods(pods.filter(isPodActive))) {
      const tasks = this.#tasksOf(autoscaler, live, bounds);
      if (tasks.length === 0) continue;
      if (live.length < minReplicas) {
        this.#deps.logger.info(
          { autoscaler: keyOf(autoscaler), replicas: live.length, minReplicas },
          'too few replicas to replace one: set minReplicas in the update policy to allow it',
        );
        continue;
      }
      if (!this.#deps.isAdmitting()) {
        this.#deps.logger.warn(
          { autoscaler: keyOf(autoscaler) },
          'not evicting pods: the admission webhook is not registered for this process',
        );
        return;
      }
      const group = new ReplicaGroup(live, await wantedReplicas(this.#deps.client, live, signal));
      for (const task of tasks)
        if (group.canSpare(task.pod) && (await this.#change(autoscaler, task, signal))) group.take(task.pod);
    }
  }

  #tasksOf(autoscaler: VerticalPodAutoscaler, pods: readonly Pod[], bounds: ContainerBounds): readonly Task[] {
    const nowMs = this.#deps.clock.nowMs();
    const inPlace = updateModeOf(autoscaler) === 'InPlaceOrRecreate';
    const failed: Task[] = [];
    const urgent = pods.flatMap((pod) => {
      const wanted = recommendedResources(pod, autoscaler, bounds);
      const state = inPlace ? resizeStateOf(pod, nowMs) : 'none';
      if (state === 'failed') failed.push({ pod, wanted, how: 'evict' });
      const urgency = state === 'none' ? urgencyOf(pod, autoscaler, wanted, nowMs) : undefined;
      // An unscheduled pod has nothing to resize. The next round checks it again.
      if (urgency === undefined || (inPlace && pod.status.phase === 'Pending')) return [];
      return [{ urgency, task: { pod, wanted, how: inPlace ? 'resize' : 'evict' } satisfies Task }];
    });
    return [...failed, ...urgent.sort((a, b) => byUrgency(a.urgency, b.urgency)).map(({ task }) => task)];
  }

  /** Returns whether the pod was resized or evicted. */
  async #change(autoscaler: VerticalPodAutoscaler, { pod, wanted, how }: Task, signal: AbortSignal): Promise<boolean> {
    if (how === 'resize') {
      const outcome = await this.#resize(pod, wanted, signal);
      if (outcome !== 'refused') return outcome === 'resized';
    }
    const { namespace = '', name = '' } = pod.metadata;
    const { client, events, logger } = this.#deps;
    try {
      await client.createSubresource(
        podResource,
        { namespace, name },
        'eviction',
        { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { namespace, name } },
        { signal },
      );
    } catch (err) {
      signal.throwIfAborted();
      // Usually a PodDisruptionBudget. The next round retries.
      logger.info({ pod: keyOf(pod), cause: errorMessage(err) }, 'failed to evict pod');
      return false;
    }
    const type = 'Normal';
    events.record(pod, {
      type,
      reason: 'EvictedByVPA',
      message: 'Pod was evicted by VPA Updater to apply resource recommendation.',
    });
    events.record(autoscaler, {
      type,
      reason: 'EvictedPod',
      message: `VPA Updater evicted Pod ${name} to apply resource recommendation.`,
    });
    return true;
  }

  /**
   * The API server rejects some resizes, such as those that would change the QoS class. Other failures may be
   * transient.
   */
  async #resize(
    pod: Pod,
    wanted: readonly ContainerResources[],
    signal: AbortSignal,
  ): Promise<'resized' | 'refused' | 'failed'> {
    const { namespace = '', name = '' } = pod.metadata;
    const containers = wanted.map((row) => ({
      name: row.name,
      resources: { requests: quantitiesOf(row.requests), limits: quantitiesOf(row.limits) },
    }));
    try {
      await this.#deps.client.patch(
        podResource,
        { namespace, name },
        { type: 'strategic', body: { spec: { containers } }, subresource: 'resize' },
        { signal },
      );
    } catch (err) {
      signal.throwIfAborted();
      const isRejected = hasCode(err, 'invalid') || hasCode(err, 'forbidden');
      this.#deps.logger.info(
        { pod: keyOf(pod), cause: errorMessage(err) },
        isRejected ? 'cannot resize pod in place; evicting it' : 'failed to resize pod',
      );
      return isRejected ? 'refused' : 'failed';
    }
    this.#deps.events.record(pod, {
      type: 'Normal',
      reason: 'InPlaceResizedByVPA',
      message: 'Pod was resized in place by VPA Updater.',
    });
    return 'resized';
  }
}
