import { isPodActive } from '../../../api/pod.ts';
import { formatTime, parseTime } from '../../../api/meta/time.ts';
import { quantityToNumber } from '../../../api/quantity.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { ServiceDependencies } from '../../../base/lifecycle.ts';
import { sameJson } from '../../../base/same-json.ts';
import { UntilRollback } from '../../../base/rollbacks.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { hasCode } from '../../../client/client-error.ts';
import { keyOf } from '../../../client/resource.ts';
import { tryAll } from '../../../client/try-each.ts';
import type { ContainerStatus, Pod } from '../../../generated/types/core-v1.ts';
import type { PodMetrics } from '../../../generated/types/metrics-v1beta1.ts';
import type { ConditionLike } from '../../../api/meta/conditions.ts';
import { amountsOf, quantitiesOf, type Amounts } from '../amounts.ts';
import type { Owners } from '../owners.ts';
import { capToPolicy, controlledResources, policyOf, unsupportedIn } from '../policy.ts';
import {
  verticalPodAutoscalers,
  type AutoscalerStatus,
  type ContainerRecommendation,
  type VerticalPodAutoscaler,
} from '../types.ts';
import { estimate } from './estimate.ts';
import { History } from './history.ts';
import { memoryRulesOf } from './memory-rules.ts';

export interface RecommenderDependencies extends ServiceDependencies {
  readonly client: ApiClient;
  readonly owners: Owners;
}

interface Measured {
  readonly pods: ReadonlyMap<string, PodMetrics>;
  /** Why there are no metrics. */
  readonly fault?: string;
}

interface Finding {
  readonly type: string;
  readonly reason?: string;
  readonly message?: string;
}

/** Collects pod usage from metrics.k8s.io and writes a recommendation to each autoscaler. */
export class Recommender {
  readonly #deps: RecommenderDependencies;
  readonly #histories = new UntilRollback(() => new Map<string, { readonly uid: string; readonly history: History }>());
  constructor(deps: RecommenderDependencies) {
    this.#deps = deps;
  }

  forget(key: string): void {
    this.#histories.value.delete(key);
  }

  /**
   * Samples every container in a namespace, with one request for all of its autoscalers. Returns whether every
   * autoscaler that has pods also has a recommendation.
   */
  async recommend(
    namespace: string,
    autoscalers: readonly { readonly autoscaler: VerticalPodAutoscaler; readonly pods: readonly Pod[] }[],
    signal: AbortSignal,
  ): Promise<boolean> {
    let isComplete = true;
    const measured = await this.#measure(namespace, signal);
    for (const { autoscaler, pods } of autoscalers) {
      const { recommenders = [] } = autoscaler.spec;
      if (recommenders.some(({ name }) => name !== 'default')) continue;
      const active = pods.filter(isPodActive);
      try {
        const history = await this.#historyOf(autoscaler, signal);
        this.#learn(autoscaler, history, active, measured);
        await tryAll(
          () => this.#writeStatus(autoscaler, history, { pods: active, measured }, signal),
          () => history.save(autoscaler, { signal }),
        );
        isComplete &&= active.length === 0 || history.isMeasured;
      } catch (err) {
        // A retry of the whole round would sample and evict the pods of the other autoscalers too often.
        signal.throwIfAborted();
        this.#deps.logger.warn({ autoscaler: keyOf(autoscaler), cause: errorMessage(err) }, 'failed to recommend');
        isComplete = false;
      }
    }
    return isComplete;
  }

  async #measure(namespace: string, signal: AbortSignal): Promise<Measured> {
    const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${encodeURIComponent(namespace)}/pods`;
    try {
      const { items } = await this.#deps.client.raw<{ readonly items: readonly PodMetrics[] }>('GET', path, undefined, {
        signal,
      });
      return { pods: new Map(items.map((item) => [item.metadata.name ?? '', item])) };
    } catch (err) {
      signal.throwIfAborted();
      const fault = hasCode(err, 'notFound')
        ? 'The API metrics.k8s.io is not served: install metrics-server'
        : errorMessage(err);
      this.#deps.logger.warn({ namespace, cause: fault }, 'failed to get pod metrics; retrying in the next round');
      return { pods: new Map(), fault };
    }
  }

  async #historyOf(autoscaler: VerticalPodAutoscaler, signal: AbortSignal): Promise<History> {
    const key = keyOf(autoscaler);
    const { uid = '' } = autoscaler.metadata;
    const known = this.#histories.value.get(key);
    if (known?.uid === uid) return known.history;
    const history = await History.load(autoscaler, this.#deps, { signal });
    this.#histories.value.set(key, { uid, history });
    return history;
  }

  #learn(autoscaler: VerticalPodAutoscaler, history: History, pods: readonly Pod[], measured: Measured): void {
    for (const { metadata, spec, status } of pods) {
      const pod = { uid: metadata.uid ?? '', startMs: parseTime(status.startTime) ?? 0 };
      const metrics = measured.pods.get(metadata.name ?? '');
      const atMs = parseTime(metrics?.timestamp);
      for (const { name, resources } of spec.containers) {
        const rules = memoryRulesOf(policyOf(autoscaler, name));
        const killedMs = killedForMemoryMs(status.containerStatuses?.find((row) => row.name === name));
        if (killedMs !== undefined) {
          const requestedBytes = amountsOf(resources?.requests).memory ?? 0;
          history.usageOf(name).addOutOfMemory(pod, { atMs: killedMs, requestedBytes }, rules);
        }
        const usage = metrics?.containers.find((row) => row.name === name)?.usage;
        if (usage === undefined || atMs === undefined) continue;
        const [cores, bytes] = [quantityToNumber(usage['cpu'] ?? '0'), quantityToNumber(usage['memory'] ?? '0')];
        history.usageOf(name).addSample(pod, { atMs, cores, bytes }, rules);
      }
    }
    const uids = new Set(pods.map(({ metadata }) => metadata.uid ?? ''));
    for (const [name, usage] of history.containers) {
      usage.keepPods(uids);
      if (usage.isExpired(this.#deps.clock.nowMs(), memoryRulesOf(policyOf(autoscaler, name))))
        history.containers.delete(name);
    }
  }

  async #writeStatus(
    autoscaler: VerticalPodAutoscaler,
    history: History,
    { pods, measured }: { readonly pods: readonly Pod[]; readonly measured: Measured },
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name = '', generation } = autoscaler.metadata;
    const recommended = recommendationsFor(autoscaler, history, pods);
    const before = autoscaler.status ?? {};
    const recommendation = history.isMeasured ? { containerRecommendations: recommended } : before.recommendation;
    const provided = (recommendation?.containerRecommendations ?? []).length > 0;
    const noPods = { reason: 'NoPodsMatched', message: 'No pods match this VPA object' };
    const fault = await this.#faultOf(autoscaler, pods.length, signal);
    const findings: readonly Finding[] = [
      ...(fault === undefined ? [] : [{ type: 'ConfigUnsupported', message: fault }]),
      ...(pods.length === 0 ? [{ type: 'NoPodsMatched', ...noPods }] : []),
      ...(provided ? [{ type: 'RecommendationProvided' }] : []),
    ];
    const missing =
      pods.length === 0 ? noPods : measured.fault === undefined ? {} : { reason: 'NoMetrics', message: measured.fault };
    const status: AutoscalerStatus = {
      conditions: [
        ...findings.map((finding) => this.#condition(before, 'True', finding)),
        ...(provided ? [] : [this.#condition(before, 'False', { type: 'RecommendationProvided', ...missing })]),
      ],
      ...(generation !== undefined && { observedGeneration: generation }),
      ...(recommendation !== undefined && { recommendation }),
    };
    if (sameJson(status, before)) return;
    await this.#deps.client.patch(
      verticalPodAutoscalers,
      { namespace, name },
      { type: 'merge', body: { status }, subresource: 'status' },
      { signal },
    );
  }

  /** Checks whether the target exists, but only if it has no pods. */
  async #faultOf(autoscaler: VerticalPodAutoscaler, pods: number, signal: AbortSignal): Promise<string | undefined> {
    const unsupported = unsupportedIn(autoscaler);
    if (unsupported !== undefined) return `${unsupported.field}: ${unsupported.why}`;
    const { targetRef } = autoscaler.spec;
    if (targetRef === undefined) return 'Cannot read targetRef. Reason: targetRef not defined';
    return pods > 0 ? undefined : this.#deps.owners.faultOf(targetRef, autoscaler.metadata.namespace ?? '', { signal });
  }

  #condition(before: AutoscalerStatus, status: 'True' | 'False', finding: Finding): ConditionLike {
    const old = before.conditions?.find(({ type }) => type === finding.type);
    const lastTransitionTime =
      old?.status === status && old.lastTransitionTime !== undefined
        ? old.lastTransitionTime
        : formatTime(this.#deps.clock.nowMs());
    return { ...finding, status, lastTransitionTime };
  }
}

function killedForMemoryMs(status: ContainerStatus | undefined): number | undefined {
  const ended = [status?.state?.terminated, status?.lastState?.terminated].find((row) => row?.reason === 'OOMKilled');
  return parseTime(ended?.finishedAt);
}

/** A container that the pods no longer have gets no share of the pod minimum. Without pods, all containers count. */
function recommendationsFor(
  autoscaler: VerticalPodAutoscaler,
  history: History,
  pods: readonly Pod[],
): readonly ContainerRecommendation[] {
  const present = new Set(pods.flatMap(({ spec }) => spec.containers.map(({ name }) => name)));
  const rows = [...history.containers]
    .filter(([name]) => pods.length === 0 || present.has(name))
    .map(([name, usage]) => ({ name, usage, policy: policyOf(autoscaler, name) }))
    .filter(({ usage, policy }) => usage.samples > 0 && policy.mode !== 'Off')
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return rows.map(({ name, usage, policy }) => {
    const { lowerBound, target, upperBound } = estimate(usage, rows.length);
    const wanted = controlledResources(policy);
    const only = ({ cpu, memory }: Amounts): Amounts => ({
      ...(cpu !== undefined && wanted.includes('cpu') && { cpu }),
      ...(memory !== undefined && wanted.includes('memory') && { memory }),
    });
    const capped = (amounts: Amounts): Readonly<Record<string, string>> =>
      quantitiesOf(capToPolicy(only(amounts), policy));
    return {
      containerName: name,
      lowerBound: capped(lowerBound),
      target: capped(target),
      uncappedTarget: quantitiesOf(only(target)),
      upperBound: capped(upperBound),
    };
  });
}
