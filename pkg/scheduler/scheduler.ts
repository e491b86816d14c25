import type { Features } from '../api/features/features.ts';
import { jsonText } from '../base/json-text.ts';
import { isPodTerminal } from '../api/pod.ts';
import { errorMessage } from '../base/errors.ts';
import type { Runnable } from '../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import type { Informer } from '../client/informer.ts';
import { keyOf } from '../client/resource.ts';
import type { Namespace, Node, Pod, Service } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';
import { ClusterCache } from './cluster-cache.ts';
import { priorityOf, unschedulableMessage, scheduleOne, type CycleResult } from './cycle.ts';
import { DeferredResizes } from './deferred-resizes.ts';
import { Explanations, type PodExplanation } from './explanations.ts';
import { type DeviceClaims, withExtraResources } from './framework/device-claims.ts';
import type { Snapshot } from './framework/framework.ts';
import { boundPodAmounts } from './framework/node-state.ts';
import { PodBinder } from './pod-binder.ts';
import { PodStatusWriter } from './pod-status-writer.ts';
import type { PodEvents } from './framework/pod-events.ts';
import { Evictions } from './evictions.ts';
import { planPreemption, type PreemptionResult } from './preemption.ts';
import { schedulerOf, type Profile } from './framework/profile.ts';
import type { QueuedPod } from './active-queue.ts';
import { keptStep, traceDecision } from './scheduling-steps.ts';
import { SchedulingQueue } from './scheduling-queue.ts';
import {
  attempts,
  attemptTimes,
  decisionTimes,
  pendingPods,
  preemptionAttempts,
  StepTimer,
  successAttempts,
  victims,
  waitingTimes,
} from './instruments.ts';
import { worthRetry } from './plugins/registry.ts';
import { planVolumes } from './plugins/volume-binding.ts';
import { VolumeBinder, type VolumeInformers } from './volume-binder.ts';
import { sameJson } from '../base/same-json.ts';

export interface SchedulerInformers extends VolumeInformers {
  readonly pods: Informer<Pod>;
  readonly nodes: Informer<Node>;
  readonly namespaces: Informer<Namespace>;
  readonly budgets: Informer<PodDisruptionBudget>;
  readonly services: Informer<Service>;
}

export interface SchedulerOptions {
  /** Pods with a schedulerName that no profile has are ignored. */
  readonly profiles: readonly Profile[];
  /** The initial and maximum back-off of a pod. */
  readonly backoffMs?: { readonly initial: number; readonly max: number };
  /** The time after which an unschedulable pod is retried without an event. */
  readonly unschedulableMaxMs?: number | undefined;
  readonly features: Features;
}

export interface SchedulerDependencies extends ClientDependencies {
  readonly client: ApiClient;
  /** Includes the informers that `claims` reads. Scheduling starts when all have synced. */
  readonly informers: SchedulerInformers;
  /** Its plugin is included in the profiles. */
  readonly claims: Pick<DeviceClaims, 'follow' | 'assume' | 'bind' | 'forget' | 'release'>;
  readonly events: Pick<PodEvents, 'record'>;
}

/**
 * Chooses a node for every pod that has none. Pods are scheduled one at a time on a snapshot; binding runs concurrently
 * with the next cycles, with the pod assumed to be on its node. All state is in the API, so a restart loses nothing.
 */
export class Scheduler implements Runnable {
  readonly name = 'scheduler';
  readonly #profiles: ReadonlyMap<string, Profile>;
  readonly #deps: SchedulerDependencies;
  readonly #features: Features;
  readonly #cache: ClusterCache;
  readonly #queue: SchedulingQueue;
  readonly #explanations = new Explanations();
  readonly #volumes: VolumeBinder;
  readonly #binder: PodBinder;
  readonly #evictions: Evictions;
  readonly #status: PodStatusWriter;
  readonly #resizes: DeferredResizes | undefined;
  /** The keys of the pods that a PreEnqueue plugin keeps out of the queue. */
  readonly #gated = new Set<string>();
  /** Index of the node where the next search starts. */
  #from = 0;
  constructor(
    { profiles, backoffMs = { initial: 1000, max: 10_000 }, unschedulableMaxMs = 300_000, features }: SchedulerOptions,
    deps: SchedulerDependencies,
  ) {
    this.#features = features;
    this.#profiles = new Map(profiles.map((profile) => [profile.schedulerName, profile]));
    this.#deps = deps;
    this.#volumes = new VolumeBinder(deps.informers, deps.client, deps);
    this.#binder = new PodBinder({ ...deps, volumes: this.#volumes });
    this.#status = new PodStatusWriter(deps, (key) => this.#cache.isAssumed(key));
    this.#evictions = new Evictions(deps.client, deps.events, deps);
    this.#cache = new ClusterCache(
      {
        namespaceLabels: (namespace) => deps.informers.namespaces.get(namespace)?.metadata.labels ?? {},
        serviceSelectors: (namespace) =>
          deps.informers.services
            .list(namespace)
            .flatMap(({ spec }) => (spec?.selector === undefined ? [] : [spec.selector])),
        volumes: this.#volumes,
      },
      features,
    );
    if (features.enabled('InPlacePodVerticalScalingSchedulerPreemption')) {
      this.#resizes = new DeferredResizes({
        ...deps,
        features,
        profiles: this.#profiles,
        cache: this.#cache,
        budgets: deps.informers.budgets,
        evictions: this.#evictions,
      });
    }
    const plugins = profiles.flatMap((profile) => profile.plugins);
    this.#queue = new SchedulingQueue(
      {
        initialBackoffMs: backoffMs.initial,
        maxBackoffMs: backoffMs.max,
        unschedulableMaxMs,
        worthRetry: (event, rejectedBy) => worthRetry(plugins, event, rejectedBy),
      },
      deps.clock,
    );
  }

  /**
   * Returns why the pod was placed where it is, or why it was not: the rejections and scores of the nodes. Undefined if
   * it was not tried recently.
   */
  explain(key: string): PodExplanation | undefined {
    return this.#explanations.get(key);
  }

  /**
   * Reports recent decisions when the dashboard starts tracing: why pods are pending, and why others got their nodes.
   */
  #reportKept(): void {
    for (const key of this.#explanations.keys()) {
      const kept = this.#explanations.get(key);
      if (kept !== undefined) this.#deps.steps?.note(keptStep(key, kept));
    }
  }

  /** Stores the result of a cycle, and reports it while the dashboard is tracing. */
  #explain(pod: Pod, { explanation }: CycleResult, message: string, snapshot: Snapshot, startMs: number): void {
    const { clock, steps } = this.#deps;
    const key = keyOf(pod);
    this.#explanations.remember(key, explanation, message, snapshot.nodes, clock.nowMs());
    if (steps?.wanted !== true) return;
    const plugins = this.#profiles.get(schedulerOf(pod))?.plugins ?? [];
    const kept = this.#explanations.get(key);
    if (kept === undefined) return;
    traceDecision(steps, clock, { pod, snapshot, plugins, tookMs: clock.monotonicMs() - startMs, explanation: kept });
  }

  /** Returns all pods that have not terminated. */
  pods(): readonly Pod[] {
    return this.#deps.informers.pods.list();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { informers } = this.#deps;
    this.#follow();
    this.#deps.steps?.onWanted(() => this.#reportKept(), signal);
    pendingPods.sizes = () => ({ ...this.#queue.sizes, gated: this.#gated.size });
    await Promise.all(
      Object.values(informers).map((informer: Pick<Informer<Pod>, 'waitForSync'>) => informer.waitForSync({ signal })),
    );
    const resizing = this.#resizes?.run(signal);
    for (;;) {
      await this.#binder.room();
      const entry = await this.#queue.pop(signal);
      if (entry === undefined) break;
      try {
        this.#decide(entry, signal);
      } catch (err) {
        this.#deps.logger.error({ pod: entry.key, err }, 'scheduling failed');
        this.#fail(entry, entry.pod, errorMessage(err));
      }
      // Let informers and bindings run between two cycles.
      await new Promise<void>((resolve) => {
        setImmediate(resolve);
      });
    }
    await Promise.allSettled([this.#binder.idle(), this.#status.idle(), resizing]);
  }

  #follow(): void {
    const { informers } = this.#deps;
    informers.nodes.onChange((event) => {
      if (event.kind === 'deleted') this.#cache.removeNode(event.object.metadata.name);
      else this.#cache.setNode(event.object);
      if (event.kind === 'added') this.#queue.event('node-added');
      else if (event.kind === 'updated' && nodeChanged(event.previous, event.object)) this.#queue.event('node-updated');
      this.#resizes?.nodeChanged(event.object.metadata.name);
    });
    informers.pods.onChange((event) => {
      if (event.kind === 'deleted') this.#podGone(event.object);
      else this.#podSeen(event.object, event.previous);
      this.#resizes?.podChanged(event.object);
    });
    informers.namespaces.onChange(({ object, previous }) => {
      // Affinity selects namespaces by their labels.
      if (sameJson(object.metadata.labels, previous?.metadata.labels)) return;
      this.#cache.namespacesChanged();
      this.#queue.event('namespace-changed');
    });
    this.#volumes.follow(() => this.#queue.event('volume-changed'));
    this.#deps.claims.follow((event) => {
      this.#queue.event(event);
      if (event === 'claim-changed') this.#recheckGated();
    });
  }

  #recheckGated(): void {
    for (const key of this.#gated) {
      const pod = this.#deps.informers.pods.get(key);
      if (pod !== undefined && !this.#holdIfGated(pod)) this.#queue.add(key, pod);
    }
  }

  /** Keeps the pod out of the queue, without a condition or an event, while a PreEnqueue plugin blocks it. */
  #holdIfGated(pod: Pod): boolean {
    const key = keyOf(pod);
    const plugins = this.#profiles.get(schedulerOf(pod))?.plugins ?? [];
    if (plugins.every(({ plugin }) => plugin.preEnqueue?.(pod) === undefined)) {
      this.#gated.delete(key);
      return false;
    }
    this.#queue.remove(key);
    this.#gated.add(key);
    return true;
  }

  #podSeen(pod: Pod, previous: Pod | undefined): void {
    this.#gated.delete(keyOf(pod));
    if (pod.metadata.deletionTimestamp !== undefined) this.#evictions.seen(pod);
    if ((pod.spec.nodeName ?? '') !== '') {
      this.#queue.remove(keyOf(pod));
      this.#cache.setPod(pod);
      if (isPodTerminal(pod)) this.#queue.event('pod-deleted');
      else if (previous === undefined || (previous.spec.nodeName ?? '') === '') this.#queue.event('pod-added');
      else if (counts(previous, pod, this.#features)) this.#queue.event('pod-updated');
      return;
    }
    if (pod.metadata.deletionTimestamp !== undefined || isPodTerminal(pod)) {
      this.#removeNomination(pod);
      return;
    }
    // Nominations of other schedulers reserve capacity too.
    if (!this.#cache.isAssumed(keyOf(pod))) this.#cache.nominations.seen(pod, previous);
    const profile = this.#profiles.get(schedulerOf(pod));
    if (profile === undefined || this.#cache.isAssumed(keyOf(pod))) return;
    if (this.#holdIfGated(pod)) return;
    if (previous === undefined) this.#queue.add(keyOf(pod), pod);
    else this.#queue.update(keyOf(pod), pod, shouldRetry(previous, pod));
  }

  #podGone(pod: Pod): void {
    this.#evictions.seen(pod);
    this.#queue.remove(keyOf(pod));
    this.#gated.delete(keyOf(pod));
    this.#explanations.forget(keyOf(pod));
    const placed = (pod.spec.nodeName ?? '') !== '' || this.#cache.isAssumed(keyOf(pod));
    this.#cache.removePod(pod);
    if (placed) this.#queue.event('pod-deleted');
    else this.#removeNomination(pod);
  }

  /** Removes the pod's nomination, which frees the reserved capacity. */
  #removeNomination(pod: Pod): void {
    if (this.#cache.nominations.remove(pod)) this.#queue.event('pod-deleted');
  }

  #decide(entry: QueuedPod, signal: AbortSignal): void {
    const { key } = entry;
    const current = this.#deps.informers.pods.get(key);
    const profile = this.#profiles.get(schedulerOf(entry.pod));
    if (
      current === undefined ||
      profile === undefined ||
      current.metadata.deletionTimestamp !== undefined ||
      (current.spec.nodeName ?? '') !== ''
    ) {
      this.#queue.done(key);
      return;
    }
    // A claim may have been deleted since the pod was queued.
    if (this.#holdIfGated(current)) return;
    const { clock } = this.#deps;
    const startMs = clock.monotonicMs();
    const record = (outcome: 'scheduled' | 'unschedulable' | 'error'): void => {
      const labels = [schedulerOf(entry.pod), outcome];
      attempts.add(labels);
      attemptTimes.observeMs(clock.monotonicMs() - startMs, labels);
    };
    const snapshot = this.#cache.snapshot();
    const steps = new StepTimer(schedulerOf(entry.pod), clock);
    const result = scheduleOne(current, snapshot, profile.plugins, this.#deps.random, {
      from: this.#from,
      percentageOfNodesToScore: profile.percentageOfNodesToScore ?? 0,
      ended: steps.ended,
    });
    decisionTimes.observeMs(clock.monotonicMs() - startMs);
    this.#from = (this.#from + result.checkedCount) % Math.max(1, snapshot.nodes.length);
    if (result.kind === 'chosen') {
      steps.skip();
      const volumes = planVolumes(current, result.nodeName, snapshot);
      this.#volumes.assume(volumes);
      const claims = this.#deps.claims.assume(current, snapshot.get(result.nodeName));
      steps.ended('Reserve', 'Success');
      this.#explain(current, result, `assigned to ${result.nodeName}`, snapshot, startMs);
      this.#cache.assume(withExtraResources(current, claims.extraResources), result.nodeName);
      if (snapshot.nominations.nodeOf(current) === result.nodeName) this.#cache.nominations.remove(current);
      else this.#removeNomination(current);
      this.#queue.done(key);
      this.#binder.start(
        {
          pod: current,
          nodeName: result.nodeName,
          volumes,
          claims,
          after: this.#status.pending(key),
          announce: this.#features.atLeast('1.35') ? () => this.#status.announce(current, result.nodeName) : undefined,
          hasFailed: entry.failures.errors > 0,
          volumesMaxMs: profile.volumesMaxMs,
        },
        (cause) => {
          record(cause === undefined ? 'scheduled' : 'error');
          if (cause === undefined) {
            waitingTimes.observeMs(clock.monotonicMs() - entry.addedMs, [String(entry.attempts + 1)]);
            successAttempts.observe(entry.attempts + 1);
            return;
          }
          this.#deps.claims.forget(claims);
          if (claims.writes.length > 0) this.#queue.event('claim-changed');
          this.#giveBack(entry, current, cause);
        },
        signal,
      );
    } else if (result.everywhere?.isForAll === true) {
      record('error');
      const { plugin, reasons } = result.everywhere;
      const message = `running "${plugin}" filter plugin: ${reasons.join(', ')}`;
      this.#explain(current, result, message, snapshot, startMs);
      this.#fail(entry, current, message);
    } else {
      record('unschedulable');
      this.#reject(current, result, snapshot, profile, steps, startMs);
    }
  }

  /** Requeues a pod that could not be bound, unless it is gone or has a node by now. */
  #giveBack(entry: QueuedPod, pod: Pod, cause: string): void {
    this.#deps.logger.warn({ pod: entry.key, cause }, 'binding failed');
    const current = this.#deps.informers.pods.get(entry.key);
    if (current === undefined || current.metadata.uid !== pod.metadata.uid) return;
    if ((current.spec.nodeName ?? '') !== '') return;
    this.#cache.forget(pod);
    this.#queue.event('pod-deleted');
    this.#fail(entry, current, cause);
  }

  /** Reports an attempt that ended with an error. The pod loses its nomination, and is retried after its back-off. */
  #fail(entry: QueuedPod, pod: Pod, message: string): void {
    this.#removeNomination(pod);
    this.#queue.failed(entry, pod);
    this.#deps.events.record(pod, { type: 'Warning', reason: 'FailedScheduling', note: message, action: 'Scheduling' });
    this.#status.reportUnscheduled(pod, { reason: 'SchedulerError', message, nominatedNodeName: '' });
  }

  #reject(
    pod: Pod,
    result: Extract<CycleResult, { readonly kind: 'none' }>,
    snapshot: Snapshot,
    profile: Profile,
    steps: StepTimer,
    startMs: number,
  ): void {
    const { events, informers } = this.#deps;
    const key = keyOf(pod);
    const { refusals } = result.explanation;
    let message = unschedulableMessage(result.nodeCount, refusals, result.everywhere);
    const preemption =
      result.nodeCount === 0 || result.prepared === undefined || profile.preempts === false
        ? undefined
        : planPreemption({
            prepared: result.prepared,
            refusals,
            budgets: informers.budgets.list(),
            leaving: this.#evictions.isLeaving,
            from: this.#from,
            candidates: profile.preemptionCandidates,
            features: this.#features,
          });
    if (preemption !== undefined) {
      preemptionAttempts.add();
      steps.ended('PostFilter', preemption.kind === 'plan' ? 'Success' : 'Unschedulable');
    }
    if (preemption?.kind === 'plan') victims.observe(preemption.plan.victims.length);
    const released = this.#deps.claims.release(pod, refusals);
    const { write: release } = released;
    // After a failure, no event would retry the pod.
    if (release !== undefined) void this.#status.enqueue(key, () => release().catch(() => this.#queue.retry(key)));
    if (preemption !== undefined && preemption.message !== '')
      message += ` ${released.message}, preemption: ${preemption.message}`;
    if (preemption?.kind === 'plan' && this.#features.atLeast('1.37')) {
      const { nodeName, victims: chosen } = preemption.plan;
      message += ` preemption: found a potential placement for pod on node ${nodeName}, preempting ${chosen.length} victims`;
    }
    this.#explain(pod, result, message, snapshot, startMs);
    this.#queue.reject(key, pod, rejectedBy(refusals));
    events.record(pod, { type: 'Warning', reason: 'FailedScheduling', note: message, action: 'Scheduling' });
    const pushedOut = this.#nominate(pod, preemption);
    this.#status.reportUnscheduled(pod, {
      reason: 'Unschedulable',
      message,
      nominatedNodeName: nominationOf(preemption),
    });
    for (const other of pushedOut) this.#status.removeNomination(other);
    if (preemption?.kind !== 'plan') return;
    const evict = this.#evictions.begin(pod, preemption.plan);
    void this.#status.enqueue(key, async () => {
      if (!(await evict())) this.#queue.retry(key);
    });
  }

  /**
   * Nominates the pod to the plan's node. Returns less important pods that were nominated there and must find another
   * node.
   */
  #nominate(pod: Pod, preemption: PreemptionResult | undefined): readonly Pod[] {
    const { nominations } = this.#cache;
    if (preemption?.kind === 'none') nominations.remove(pod);
    if (preemption?.kind !== 'plan') return [];
    const pushedOut = nominations.on(preemption.plan.nodeName).filter((other) => priorityOf(other) < priorityOf(pod));
    for (const other of pushedOut) nominations.remove(other);
    nominations.set(pod, preemption.plan.nodeName);
    return pushedOut;
  }
}

/** Returns the node that preemption has chosen, an empty name if it found none, or undefined if nothing changes. */
function nominationOf(preemption: PreemptionResult | undefined): string | undefined {
  if (preemption?.kind === 'plan') return preemption.plan.nodeName;
  return preemption?.kind === 'none' ? '' : undefined;
}

function rejectedBy(refusals: ReadonlyMap<number, { readonly plugin: string }>): readonly string[] {
  const names = [...new Set([...refusals.values()].map((rejection) => rejection.plugin))];
  // If there is no node, retry when one is added: that is the event NodeName subscribes to.
  return names.length > 0 ? names : ['NodeName'];
}

function nodeChanged(before: Node, after: Node): boolean {
  const view = (node: Node): string =>
    jsonText([
      node.spec.unschedulable,
      node.spec.taints,
      node.metadata.labels,
      node.status.allocatable,
      node.status.declaredFeatures,
    ]);
  return view(before) !== view(after);
}

/**
 * Whether a change of a scheduled pod may help unscheduled pods: its labels, its requests or its deletion. Other
 * changes of its status do not.
 */
function counts(before: Pod, after: Pod, features: Features): boolean {
  if (
    before.metadata.deletionTimestamp !== after.metadata.deletionTimestamp ||
    !sameJson(before.metadata.labels, after.metadata.labels) ||
    // A resize frees capacity once the kubelet has applied it.
    !sameJson(boundPodAmounts(before, features).requested, boundPodAmounts(after, features).requested)
  )
    return true;
  return specChanged(before, after);
}

/** Whether an unscheduled pod should be retried now: it changed, got its claims or lost its nomination. */
function shouldRetry(before: Pod, after: Pod): boolean {
  const lost = (before.status?.nominatedNodeName ?? '') !== '' && (after.status?.nominatedNodeName ?? '') === '';
  const hasClaims = !sameJson(before.status?.resourceClaimStatuses, after.status?.resourceClaimStatuses);
  return lost || hasClaims || specChanged(before, after) || !sameJson(before.metadata.labels, after.metadata.labels);
}

/** The generation increases with every change of the spec; comparing it avoids most deep comparisons. */
function specChanged(before: Pod, after: Pod): boolean {
  const [old, now] = [before.metadata.generation, after.metadata.generation];
  return (old === undefined || old !== now) && !sameJson(before.spec, after.spec);
}
