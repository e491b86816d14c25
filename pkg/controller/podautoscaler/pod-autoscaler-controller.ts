import { isConditionTrue } from '../../api/meta/conditions.ts';
import { formatTime } from '../../api/meta/time.ts';
import { errorMessage } from '../../base/errors.ts';
import { keyOf, type Resource } from '../../client/resource.ts';
import { pods } from '../../client/resources.ts';
import { hasCode } from '../../client/client-error.ts';
import type { Scale } from '../../generated/types/autoscaling-v1.ts';
import type { HorizontalPodAutoscaler, HorizontalPodAutoscalerStatus } from '../../generated/types/autoscaling-v2.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop, forgetDeleted } from '../loop.ts';
import { equalStatus, withoutEmptyFields } from '../equal-status.ts';
import { OwnWrites } from '../own-writes.ts';
import { scalePath } from '../served-kind.ts';
import type { MetricProposal, MetricQuery } from './metric-proposal.ts';
import { proposalOf } from './metrics.ts';
import { PodSelectors } from './pod-selectors.ts';
import { limitReplicas, withChange, withProposal, type ScalingHistory } from './scaling-rules.ts';
import { TargetKinds } from './target-kind.ts';
import { toleranceOf } from './tolerance.ts';

export const autoscalers: Resource<HorizontalPodAutoscaler> = {
  group: 'autoscaling',
  version: 'v2',
  plural: 'horizontalpodautoscalers',
  kind: 'HorizontalPodAutoscaler',
  namespaced: true,
};
const scaleAttemptsMax = 5;

type Condition = NonNullable<HorizontalPodAutoscalerStatus['conditions']>[number];

/** One sync of one autoscaler. Conditions are collected here until the status is written. */
class AutoscalerSync {
  readonly #context: ControllerContext;
  readonly autoscaler: HorizontalPodAutoscaler;
  /** The server's response to the last status update, if there was one. */
  written: HorizontalPodAutoscaler | undefined;
  readonly #observed: { readonly observedGeneration?: number };
  #conditions: readonly Condition[];
  constructor(context: ControllerContext, autoscaler: HorizontalPodAutoscaler) {
    this.#context = context;
    this.autoscaler = autoscaler;
    const { generation = 0 } = autoscaler.metadata;
    this.#observed = context.features.enabled('HPAGeneration') ? { observedGeneration: generation } : {};
    this.#conditions = autoscaler.status.conditions ?? [];
  }

  set(type: string, status: 'True' | 'False', reason: string, message: string): void {
    const before = this.#conditions.find((condition) => condition.type === type);
    const next = {
      type,
      status,
      lastTransitionTime:
        before?.status === status ? before.lastTransitionTime : formatTime(this.#context.clock.nowMs()),
      reason,
      message,
      ...this.#observed,
    };
    this.#conditions =
      before === undefined
        ? [...this.#conditions, next]
        : this.#conditions.map((condition) => (condition === before ? next : condition));
  }

  /** Whether this controller, and not a user, scaled the target to zero. */
  get isScaledToZero(): boolean {
    return this.#context.features.enabled('HPAScaleToZero') && isConditionTrue(this.#conditions, 'ScaledToZero');
  }

  /** Records whether the target has zero replicas because of this controller. */
  setScaledToZero(isZero: boolean): void {
    if (!this.#context.features.enabled('HPAScaleToZero')) this.removeScaledToZeroIfDisabled();
    else if (isZero) this.set('ScaledToZero', 'True', 'ScaledToZero', 'the HPA controller scaled the workload to zero');
    else this.set('ScaledToZero', 'False', 'NotScaledToZero', 'the HPA controller did not scale the workload to zero');
  }

  removeScaledToZeroIfDisabled(): void {
    if (this.#context.features.enabled('HPAScaleToZero')) return;
    this.#conditions = this.#conditions.filter(({ type }) => type !== 'ScaledToZero');
  }

  recordEvent(type: 'Normal' | 'Warning', reason: string, message: string): void {
    this.#context.recorder('horizontal-pod-autoscaler').record(this.autoscaler, { type, reason, message });
  }

  async write(status: Partial<HorizontalPodAutoscalerStatus>, signal: AbortSignal): Promise<void> {
    // A sync that could not read the target changes only the conditions.
    const observed = status.currentReplicas === undefined ? {} : this.#observed;
    const stored = this.written ?? this.autoscaler;
    const next = withoutEmptyFields({ ...stored.status, ...status, ...observed, conditions: this.#conditions }, [
      'desiredReplicas',
    ]);
    if (equalStatus(next, stored.status)) return;
    this.written = await this.#context.client.update(
      autoscalers,
      { ...stored, status: next },
      { subresource: 'status', signal },
    );
  }
}

/** Only these metrics have a value while the target has no pods. */
function hasObjectOrExternalMetric({ spec }: HorizontalPodAutoscaler): boolean {
  return (spec.metrics ?? []).some(({ type }) => type === 'Object' || type === 'External');
}

/** Scales the target of an autoscaler by pod, object and external metrics. */
export class PodAutoscaler {
  readonly selectors: PodSelectors;
  readonly #context: ControllerContext;
  readonly #history = new Map<string, ScalingHistory>();
  readonly #pods;
  readonly #kinds: TargetKinds;
  constructor(context: ControllerContext) {
    this.#kinds = new TargetKinds(context.client, context.clock);
    this.#context = context;
    this.selectors = new PodSelectors(context.features);
    this.#pods = context.informers.informer(pods);
  }

  forget(key: string): void {
    this.#history.delete(key);
    this.selectors.forget(key);
  }

  #historyOf(autoscaler: HorizontalPodAutoscaler): ScalingHistory {
    return this.#history.get(keyOf(autoscaler)) ?? { proposals: [], changes: [] };
  }

  /** Returns the updated autoscaler if its status changed. */
  async sync(autoscaler: HorizontalPodAutoscaler, signal: AbortSignal): Promise<HorizontalPodAutoscaler | undefined> {
    const sync = new AutoscalerSync(this.#context, autoscaler);
    let path: string;
    let scale: Scale;
    try {
      path = await this.#scalePath(autoscaler, signal);
      scale = await this.#context.client.raw<Scale>('GET', path, undefined, { signal });
    } catch (err) {
      if (signal.aborted) throw err;
      sync.recordEvent('Warning', 'FailedGetScale', errorMessage(err));
      sync.set(
        'AbleToScale',
        'False',
        'FailedGetScale',
        `the HPA controller was unable to get the target's current scale: ${errorMessage(err)}`,
      );
      await sync.write({}, signal);
      return sync.written;
    }
    sync.set(
      'AbleToScale',
      'True',
      'SucceededGetScale',
      "the HPA controller was able to get the target's current scale",
    );
    const key = keyOf(autoscaler);
    // A new autoscaler records the current replica count as a recommendation, so that it does not scale down
    // immediately.
    if (!this.#history.has(key)) {
      const found = { replicas: scale.spec.replicas ?? 0, atMs: this.#context.clock.nowMs() };
      this.#history.set(key, { proposals: [found], changes: [] });
    }
    await this.#scaleByMetrics(sync, path, scale, signal);
    return sync.written;
  }

  /** Returns the path of the target's scale subresource. */
  async #scalePath({ metadata, spec }: HorizontalPodAutoscaler, signal: AbortSignal): Promise<string> {
    const kind = await this.#kinds.find(spec.scaleTargetRef, signal);
    return scalePath(kind, metadata.namespace ?? '', spec.scaleTargetRef.name);
  }

  async #scaleByMetrics(sync: AutoscalerSync, path: string, scale: Scale, signal: AbortSignal): Promise<void> {
    const { minReplicas = 1, maxReplicas } = sync.autoscaler.spec;
    const current = scale.spec.replicas ?? 0;
    // The condition is left over if the scaling to zero failed, or the status update after scaling up again.
    if (current > 0 && sync.isScaledToZero) sync.setScaledToZero(false);
    if (current === 0 && !(sync.isScaledToZero && (minReplicas !== 0 || hasObjectOrExternalMetric(sync.autoscaler)))) {
      sync.removeScaledToZeroIfDisabled();
      sync.set(
        'ScalingActive',
        'False',
        'ScalingDisabled',
        'scaling is disabled since the replica count of the target is zero',
      );
      return sync.write({ currentReplicas: 0, desiredReplicas: 0, currentMetrics: [] }, signal);
    }
    if (current > maxReplicas)
      return this.#rescale(
        sync,
        path,
        scale,
        { to: maxReplicas, reason: 'Current number of replicas above Spec.MaxReplicas', metrics: [] },
        signal,
      );
    if (current !== 0 && current < minReplicas)
      return this.#rescale(
        sync,
        path,
        scale,
        { to: minReplicas, reason: 'Current number of replicas below Spec.MinReplicas', metrics: [] },
        signal,
      );
    const { metadata } = sync.autoscaler;
    const inNamespace = this.#pods.list(metadata.namespace ?? '');
    const selected = this.selectors.select(keyOf(sync.autoscaler), scale.status.selector ?? '', inNamespace);
    if ('event' in selected) {
      const { event, message, condition } = selected;
      sync.recordEvent('Warning', event, message);
      sync.set('ScalingActive', 'False', condition.reason, condition.message);
      await sync.write({ currentReplicas: current, currentMetrics: [] }, signal);
      sync.recordEvent('Warning', 'FailedComputeMetricsReplicas', message);
      return undefined;
    }
    const proposals = await this.#computeProposals(sync, scale, selected, signal);
    const metrics = proposals.map((proposal) => (proposal.kind === 'replicas' ? proposal.status : { type: '' }));
    const failed = proposals.filter((proposal) => proposal.kind === 'failed');
    const best = proposals
      .filter((proposal) => proposal.kind === 'replicas')
      .reduce(
        (highest, proposal) => (highest.replicas === 0 || proposal.replicas > highest.replicas ? proposal : highest),
        { replicas: 0, name: '' },
      );
    const [first] = failed;
    // With missing metrics the target must not be scaled down.
    if (failed.length === proposals.length || (first !== undefined && best.replicas < current)) {
      if (first !== undefined)
        sync.set(
          'ScalingActive',
          'False',
          first.reason,
          `the HPA was unable to compute the replica count: ${first.cause}`,
        );
      await sync.write({ currentReplicas: current, currentMetrics: metrics }, signal);
      sync.recordEvent(
        'Warning',
        'FailedComputeMetricsReplicas',
        `invalid metrics (${failed.length} invalid out of ${proposals.length}), first error is: ${first?.message ?? ''}`,
      );
      return undefined;
    }
    sync.set(
      'ScalingActive',
      'True',
      'ValidMetricFound',
      `the HPA was able to successfully calculate a replica count from ${best.name}`,
    );
    // minReplicas may have been raised while the target had no replicas.
    const to = Math.max(current === 0 ? minReplicas : 0, this.#limit(sync, current, best.replicas));
    if (to === current)
      return sync.write({ currentReplicas: current, desiredReplicas: current, currentMetrics: metrics }, signal);
    const otherwise = current === 0 ? 'Current number of replicas below Spec.MinReplicas' : 'All metrics below target';
    const reason = best.replicas > current ? `${best.name} above target` : otherwise;
    return this.#rescale(sync, path, scale, { to, reason, metrics }, signal);
  }

  async #computeProposals(
    sync: AutoscalerSync,
    { spec, status }: Scale,
    selected: readonly Pod[],
    signal: AbortSignal,
  ): Promise<readonly MetricProposal[]> {
    const { client, clock, features } = this.#context;
    const { autoscaler } = sync;
    const query: MetricQuery = {
      namespace: autoscaler.metadata.namespace ?? '',
      current: spec.replicas ?? 0,
      present: status.replicas,
      selector: status.selector ?? '',
      pods: selected,
      tolerance: toleranceOf(autoscaler.spec, this.#context.tuning.autoscalerTolerance),
      tuning: this.#context.tuning,
      nowMs: clock.nowMs(),
      features,
    };
    const proposals: MetricProposal[] = [];
    for (const metric of autoscaler.spec.metrics ?? []) {
      const proposal = await proposalOf(client, metric, query, signal);
      if (proposal.kind === 'failed') sync.recordEvent('Warning', proposal.reason, proposal.cause);
      proposals.push(proposal);
    }
    return proposals;
  }

  #limit(sync: AutoscalerSync, current: number, proposed: number): number {
    const { autoscaler } = sync;
    const nowMs = this.#context.clock.nowMs();
    const history = this.#historyOf(autoscaler);
    const windowMs = this.#context.tuning.autoscalerDownWindowMs;
    const { replicas, stabilized, limited } = limitReplicas(autoscaler, current, proposed, history, nowMs, windowMs);
    this.#history.set(keyOf(autoscaler), withProposal(autoscaler, history, proposed, nowMs, windowMs));
    sync.set('AbleToScale', 'True', stabilized.reason, stabilized.message);
    sync.set('ScalingLimited', limited.status, limited.reason, limited.message);
    return replicas;
  }

  async #rescale(
    sync: AutoscalerSync,
    path: string,
    scale: Scale,
    {
      to,
      reason,
      metrics,
    }: {
      readonly to: number;
      readonly reason: string;
      readonly metrics: HorizontalPodAutoscalerStatus['currentMetrics'];
    },
    signal: AbortSignal,
  ): Promise<void> {
    const currentReplicas = scale.spec.replicas ?? 0;
    const isScalingToZero = to === 0 && hasObjectOrExternalMetric(sync.autoscaler);
    if (isScalingToZero) {
      // Without the condition, zero replicas mean that a user has paused the autoscaler. So it is stored first.
      sync.setScaledToZero(true);
      await sync.write({}, signal);
    }
    try {
      await writeScale(this.#context.client, path, scale, to, signal);
    } catch (err) {
      if (signal.aborted) throw err;
      sync.recordEvent('Warning', 'FailedRescale', `New size: ${to}; reason: ${reason}; error: ${errorMessage(err)}`);
      sync.set(
        'AbleToScale',
        'False',
        'FailedUpdateScale',
        `the HPA controller was unable to update the target scale: ${errorMessage(err)}`,
      );
      return sync.write({ currentReplicas, currentMetrics: metrics }, signal);
    }
    const nowMs = this.#context.clock.nowMs();
    const { autoscaler } = sync;
    const history = withChange(autoscaler, this.#historyOf(autoscaler), to - currentReplicas, nowMs);
    this.#history.set(keyOf(autoscaler), history);
    sync.set(
      'AbleToScale',
      'True',
      'SucceededRescale',
      `the HPA controller was able to update the target scale to ${to}`,
    );
    sync.setScaledToZero(isScalingToZero);
    sync.recordEvent('Normal', 'SuccessfulRescale', `New size: ${to}; reason: ${reason}`);
    return sync.write(
      { currentReplicas, desiredReplicas: to, currentMetrics: metrics, lastScaleTime: formatTime(nowMs) },
      signal,
    );
  }
}

/** The Scale has the resourceVersion of its workload, which changes with every status update. */
async function writeScale(
  client: ControllerContext['client'],
  path: string,
  read: Scale,
  replicas: number,
  signal: AbortSignal,
): Promise<void> {
  for (let attempt = 1, scale = read; ; attempt++) {
    try {
      await client.raw('PUT', path, { ...scale, spec: { ...scale.spec, replicas } }, { signal });
      return;
    } catch (err) {
      if (!hasCode(err, 'conflict') || attempt === scaleAttemptsMax) throw err;
    }
    scale = await client.raw<Scale>('GET', path, undefined, { signal });
  }
}

/** Syncs every autoscaler each 15 seconds. From 1.37 on, a new or changed autoscaler is also synced immediately. */
export const podAutoscalerController: ControllerFactory = (context) => {
  const informer = context.informers.informer(autoscalers);
  const { features } = context;
  const periodMs = context.tuning.autoscalerPeriodMs;
  const podAutoscaler = new PodAutoscaler(context);
  const ownWrites = new OwnWrites(context.clock);
  const forget = (key: string): void => {
    podAutoscaler.forget(key);
    ownWrites.forget(key);
  };
  const loop = new ControllerLoop(context, {
    name: 'horizontal-pod-autoscaler-controller',
    waitFor: [informer, context.informers.informer(pods)],
    reconcile: async (key, signal) => {
      const autoscaler = informer.get(key);
      if (autoscaler === undefined) return forget(key);
      // A stale status may lack the ScaledToZero condition.
      if (!ownWrites.areSeen(key)) return { requeueAfterMs: periodMs };
      const written = await podAutoscaler.sync(autoscaler, signal).catch((err: unknown) => {
        if (signal.aborted) throw err;
        context.logger.debug(
          { autoscaler: key, cause: errorMessage(err) },
          'autoscaler sync failed; it is retried in the next period',
        );
      });
      if (written !== undefined && features.enabled('StaleControllerConsistencyHPA'))
        ownWrites.note(key, informer, written);
      return { requeueAfterMs: periodMs };
    },
  });
  forgetDeleted(informer, forget);
  informer.onChange(({ kind, object, previous }) => {
    if (kind === 'added') loop.queue.addAfter(keyOf(object), features.atLeast('1.37') ? 0 : periodMs);
    const isSpecChanged = kind === 'updated' && object.metadata.generation !== previous?.metadata.generation;
    if (isSpecChanged && features.enabled('HPAGeneration')) loop.queue.add(keyOf(object));
  });
  return loop;
};
