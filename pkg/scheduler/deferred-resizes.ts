import { allowsResizePreemption, deferredResize, evaluationCompleted } from '../api/deferred-resize.ts';
import type { Features } from '../api/features/features.ts';
import { splitKey } from '../api/meta/accessors.ts';
import { findCondition } from '../api/meta/conditions.ts';
import { formatTime } from '../api/meta/time.ts';
import { WorkQueue } from '../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import type { Informer } from '../client/informer.ts';
import { keyOf } from '../client/resource.ts';
import { pods } from '../client/resources.ts';
import type { Pod, PodCondition } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';
import { ClusterCache } from './cluster-cache.ts';
import { priorityOf, scheduleOne, unschedulableMessage } from './cycle.ts';
import type { Evictions } from './evictions.ts';
import type { Snapshot } from './framework/framework.ts';
import type { NodeState } from './framework/node-state.ts';
import type { PodEvents } from './framework/pod-events.ts';
import { type Profile, schedulerOf } from './framework/profile.ts';
import { preemptionAttempts, victims } from './instruments.ts';
import { planPreemption, type PreemptionPlan } from './preemption.ts';

export interface DeferredResizesDependencies extends ClientDependencies {
  readonly client: ApiClient;
  readonly features: Features;
  readonly profiles: ReadonlyMap<string, Profile>;
  readonly cache: Pick<ClusterCache, 'snapshot'>;
  readonly budgets: Pick<Informer<PodDisruptionBudget>, 'list'>;
  readonly evictions: Evictions;
  readonly events: Pick<PodEvents, 'record'>;
}

type Verdict =
  | { readonly kind: 'fits' }
  | { readonly kind: 'waits'; readonly message: string }
  | { readonly kind: 'preempts'; readonly plan: PreemptionPlan };

function isDeferred({ metadata, status }: Pod): boolean {
  return metadata.deletionTimestamp === undefined && deferredResize(status?.conditions) !== undefined;
}

/** Returns a pod that counts only with the resources that it holds, as it does for its kubelet. */
function withoutDeferredResize(pod: Pod): Pod {
  const deferred = deferredResize(pod.status?.conditions);
  if (deferred === undefined) return pod;
  const conditions = pod.status.conditions?.map((each) =>
    each === deferred ? { ...each, reason: 'Infeasible' } : each,
  );
  return { ...pod, status: { ...pod.status, conditions } };
}

/**
 * Preempts pods of lower priority for a resize that the kubelet has deferred. The freed resources need no reservation,
 * because a pod already counts with the requests that it wants.
 */
export class DeferredResizes {
  readonly #deps: DeferredResizesDependencies;
  /** The names of the nodes to check. */
  readonly #queue: WorkQueue;
  /** By node name, the UIDs of the pods with a deferred resize, and the last event's message for each. */
  readonly #waiting = new Map<string, Map<string, string>>();
  constructor(deps: DeferredResizesDependencies) {
    this.#deps = deps;
    this.#queue = new WorkQueue({ name: 'deferred-resizes', clock: deps.clock, logger: deps.logger, workers: 1 });
  }

  /** Call after the cache has seen the change or the deletion of a pod. */
  podChanged(pod: Pod): void {
    const { nodeName = '' } = pod.spec;
    if (isDeferred(pod)) this.#waiting.getOrInsertComputed(nodeName, () => new Map<string, string>());
    this.nodeChanged(nodeName);
  }

  nodeChanged(name: string): void {
    if (this.#waiting.has(name)) this.#queue.add(name);
  }

  /** Call when the cache is complete. */
  run(signal: AbortSignal): Promise<void> {
    return this.#queue.run((nodeName) => this.#checkNode(nodeName), signal);
  }

  async #checkNode(nodeName: string): Promise<Record<string, never>> {
    const snapshot = this.#deps.cache.snapshot();
    const node = snapshot.get(nodeName);
    // Its pods can be known before the node.
    if (node === undefined) return {};
    const deferred = node.pods.filter(isDeferred).sort((left, right) => priorityOf(right) - priorityOf(left));
    const reported = this.#waiting.get(nodeName);
    const messages = new Map<string, string>();
    if (deferred.length === 0) this.#waiting.delete(nodeName);
    else this.#waiting.set(nodeName, messages);
    // All decisions come before the first write, while the snapshot is valid.
    const writes: Promise<void>[] = [];
    for (const pod of deferred) {
      const profile = this.#deps.profiles.get(schedulerOf(pod));
      if (profile === undefined || this.#deps.evictions.isLeaving(pod)) continue;
      const verdict = this.#decide(pod, node, profile, snapshot);
      if (verdict.kind === 'fits') {
        writes.push(this.#reportFit(pod));
      } else if (verdict.kind === 'preempts') {
        writes.push(this.#preempt(pod, verdict.plan));
      } else {
        const { uid = '' } = pod.metadata;
        messages.set(uid, verdict.message);
        if (reported?.get(uid) !== verdict.message) this.#reportWait(pod, verdict.message);
      }
    }
    await Promise.all(writes);
    return {};
  }

  /** Schedules the pod in a cluster that has only its node and its neighbors. Only resources matter. */
  #decide(pod: Pod, { node, name, pods: neighbors }: NodeState, profile: Profile, snapshot: Snapshot): Verdict {
    const { features, random, budgets, evictions } = this.#deps;
    if (!allowsResizePreemption(node)) {
      return { kind: 'waits', message: '0/1 nodes are available: 1 node had resize preemption disabled.' };
    }
    const { namespaceLabels, serviceSelectors, volumes } = snapshot;
    const cluster = new ClusterCache({ namespaceLabels, serviceSelectors, volumes }, features);
    cluster.setNode(node);
    for (const neighbor of neighbors) {
      if (neighbor !== pod) cluster.setPod(withoutDeferredResize(neighbor));
    }
    // A nominated pod waits for its earlier victims.
    cluster.nominations.set(pod, name);
    const plugins = profile.plugins.filter(({ plugin }) => plugin.name === 'NodeResourcesFit');
    const result = scheduleOne(pod, cluster.snapshot(), plugins, random);
    if (result.kind === 'chosen') return { kind: 'fits' };
    const { refusals } = result.explanation;
    const message = unschedulableMessage(1, refusals);
    if (result.prepared === undefined || profile.preempts === false) return { kind: 'waits', message };
    const preemption = planPreemption({
      prepared: result.prepared,
      refusals,
      budgets: budgets.list(),
      leaving: evictions.isLeaving,
      features,
    });
    if (preemption.kind === 'plan') return { kind: 'preempts', plan: preemption.plan };
    return { kind: 'waits', message: `${message} preemption: ${preemption.message}` };
  }

  async #preempt(pod: Pod, plan: PreemptionPlan): Promise<void> {
    preemptionAttempts.add();
    victims.observe(plan.victims.length);
    const evict = this.#deps.evictions.begin(pod, plan);
    if (!(await evict())) throw new Error(`failed to preempt pods for the resize of ${keyOf(pod)}`);
  }

  #reportWait(pod: Pod, note: string): void {
    this.#deps.events.record(pod, { type: 'Warning', reason: 'FailedScheduling', note, action: 'Scheduling' });
  }

  async #reportFit(pod: Pod): Promise<void> {
    if (findCondition(pod.status.conditions, evaluationCompleted) !== undefined) return;
    const { uid, generation } = pod.metadata;
    const condition: PodCondition = {
      type: evaluationCompleted,
      observedGeneration: generation,
      status: 'True',
      reason: 'DeferredPodResize',
      lastTransitionTime: formatTime(this.#deps.clock.nowMs()),
    };
    const body = { metadata: { uid }, status: { conditions: [condition] } };
    await this.#deps.client.patch(pods, splitKey(keyOf(pod)), { type: 'strategic', body, subresource: 'status' });
  }
}
