import { parseTime } from '../../api/meta/time.ts';
import { isPodTerminating, isSidecar, podCondition } from '../../api/pod.ts';
import { quantityToMilli } from '../../api/quantity.ts';
import { podRequests } from '../../api/resources.ts';
import type { MetricTarget } from '../../generated/types/autoscaling-v2.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { defaultTuning, type Tuning } from '../tuning.ts';
import type { MetricQuery } from './metric-proposal.ts';
import { isWithin } from './tolerance.ts';

/** One pod's usage in milli-units, over the window that ended at `atMs`. */
export interface Sample {
  readonly milli: bigint;
  readonly atMs: number;
  readonly windowMs: number;
}

export interface UsageQuery
  extends Pick<MetricQuery, 'current' | 'pods' | 'tolerance' | 'tuning' | 'nowMs' | 'features'> {
  /** Undefined unless this is a resource metric. */
  readonly resource: string | undefined;
  /** Restricts a resource to this container; undefined for all containers. */
  readonly container: string | undefined;
  readonly target: MetricTarget;
  /** By pod name. */
  readonly samples: ReadonlyMap<string, Sample>;
}

export interface ReplicaCount {
  readonly replicas: number;
  readonly averageMilli: bigint;
  /** Usage as a percentage of the requests; undefined for an AverageValue target. */
  readonly utilization: number | undefined;
}

/** Thrown when no replica count can be computed; the message appears in the autoscaler's condition. */
export class MetricUnavailable extends Error {
  override readonly name = 'MetricUnavailable';
  readonly code = 'METRIC_UNAVAILABLE';
}

/**
 * Computes the replica count that brings pod usage to the target. Pods without metrics are given values that dampen the
 * change.
 */
export function replicasFor(query: UsageQuery): ReplicaCount {
  const { current, pods, samples, tolerance } = query;
  if (pods.length === 0) throw new MetricUnavailable('no pods returned by selector while calculating replica count');
  const { ready, unready, missing, ignored } = groupPods(query);
  const usage = new Map([...samples].map(([name, { milli }]) => [name, milli]));
  for (const name of [...unready, ...ignored]) usage.delete(name);
  if (usage.size === 0)
    throw new MetricUnavailable('did not receive metrics for targeted pods (pods might be unready)');
  const { compare, assumed } = goalOf(query);
  const first = compare(usage);
  const response = (replicas: number): ReplicaCount => ({ ...first, replicas });
  const growsBesideUnready = unready.length > 0 && first.ratio > 1;
  if (!growsBesideUnready && missing.length === 0)
    return response(isWithin(tolerance, first.ratio) ? current : Math.ceil(first.ratio * ready));
  if (first.ratio !== 1) for (const name of missing) usage.set(name, first.ratio < 1 ? assumed(name) : 0n);
  if (growsBesideUnready) for (const name of unready) usage.set(name, 0n);
  const { ratio } = compare(usage);
  const replicas = Math.ceil(ratio * usage.size);
  const isReversed =
    (first.ratio < 1 && ratio > 1) ||
    (first.ratio > 1 && ratio < 1) ||
    (ratio < 1 && replicas > current) ||
    (ratio > 1 && replicas < current);
  return response(isReversed || isWithin(tolerance, ratio) ? current : replicas);
}

const nameOf = (pod: Pod): string => pod.metadata.name ?? '';

interface PodGroups {
  /** The number of pods whose samples are used. */
  readonly ready: number;
  readonly unready: readonly string[];
  readonly missing: readonly string[];
  readonly ignored: readonly string[];
}

function groupPods({ pods, samples, resource, nowMs, tuning = defaultTuning }: UsageQuery): PodGroups {
  let ready = 0;
  const unready: string[] = [];
  const missing: string[] = [];
  const ignored: string[] = [];
  for (const pod of pods) {
    const sample = samples.get(nameOf(pod));
    if (isPodTerminating(pod) || pod.status.phase === 'Failed') ignored.push(nameOf(pod));
    else if (pod.status.phase === 'Pending') unready.push(nameOf(pod));
    else if (sample === undefined) missing.push(nameOf(pod));
    else if (resource === 'cpu' && startsUp(pod, sample, nowMs, tuning)) unready.push(nameOf(pod));
    else ready++;
  }
  return { ready, unready, missing, ignored };
}

function startsUp(pod: Pod, { atMs, windowMs }: Sample, nowMs: number, tuning: Tuning): boolean {
  const condition = podCondition(pod, 'Ready');
  const startMs = parseTime(pod.status.startTime);
  if (condition === undefined || startMs === undefined) return true;
  const isUnready = condition.status === 'False';
  const sinceMs = parseTime(condition.lastTransitionTime) ?? 0;
  return startMs + tuning.autoscalerStartupMs > nowMs
    ? isUnready || atMs < sinceMs + windowMs
    : isUnready && startMs + tuning.autoscalerFirstReadinessMs > sinceMs;
}

interface Goal {
  readonly compare: (usage: ReadonlyMap<string, bigint>) => Omit<ReplicaCount, 'replicas'> & { readonly ratio: number };
  /** The value assumed for a pod without a sample when the others are below the target. */
  readonly assumed: (name: string) => bigint;
}

function goalOf(query: UsageQuery): Goal {
  const { averageValue, averageUtilization = 100 } = query.target;
  const sum = (values: Iterable<bigint>): bigint => [...values].reduce((total, value) => total + value, 0n);
  if (averageValue !== undefined) {
    const targetMilli = quantityToMilli(averageValue);
    return {
      compare: (usage) => {
        const averageMilli = sum(usage.values()) / BigInt(usage.size);
        return { ratio: Number(averageMilli) / Number(targetMilli), averageMilli, utilization: undefined };
      },
      assumed: () => targetMilli,
    };
  }
  const requests = new Map(query.pods.map((pod) => [nameOf(pod), requestOf(pod, query)]));
  return {
    compare: (usage) => {
      const known = [...usage].filter(([name]) => requests.has(name));
      const used = sum(known.map(([, milli]) => milli));
      const requested = sum(known.map(([name]) => requests.get(name) ?? 0n));
      if (requested === 0n) throw new MetricUnavailable('no metrics returned matched known pods');
      const utilization = Number((used * 100n) / requested);
      return { ratio: utilization / averageUtilization, averageMilli: used / BigInt(known.length), utilization };
    },
    assumed: (name) => ((requests.get(name) ?? 0n) * BigInt(Math.max(100, averageUtilization))) / 100n,
  };
}

/** Pod-level requests take precedence over container requests, except for a ContainerResource metric. */
function requestOf(pod: Pod, { resource = '', container, features }: UsageQuery): bigint {
  if (container === undefined && hasOwnRequests(pod)) {
    const own = podRequests(pod, { excludeOverhead: features.atLeast('1.38') })[resource];
    if (own === undefined)
      throw new MetricUnavailable(`missing pod-level request for ${resource} in Pod ${nameOf(pod)}`);
    return quantityToMilli(own);
  }
  const running = [...pod.spec.containers, ...(pod.spec.initContainers ?? []).filter(isSidecar)];
  const measured = running.filter(({ name }) => (container ?? name) === name);
  if (container !== undefined && measured.length === 0)
    throw new MetricUnavailable(`container ${container} not found in Pod ${nameOf(pod)}`);
  return measured.reduce((sum, { name, resources }) => {
    const request = resources?.requests?.[resource];
    if (request === undefined)
      throw new MetricUnavailable(`missing request for ${resource} in container ${name} of Pod ${nameOf(pod)}`);
    return sum + quantityToMilli(request);
  }, 0n);
}

function hasOwnRequests({ spec }: Pod): boolean {
  return Object.keys(spec.resources?.requests ?? {}).some(
    (name) => name === 'cpu' || name === 'memory' || name.startsWith('hugepages-'),
  );
}
