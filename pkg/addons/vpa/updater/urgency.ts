import { parseTime } from '../../../api/meta/time.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { resourceNames } from '../amounts.ts';
import { requestsOf, type ContainerResources } from '../pod-resources.ts';
import { policyOf } from '../policy.ts';
import type { EvictionRequirement, VerticalPodAutoscaler } from '../types.ts';

/** How urgently a pod needs its resources updated. */
export interface Urgency {
  readonly scaleUp: boolean;
  /** The relative change of the request, summed over CPU and memory. */
  readonly change: number;
}

const longLivedMs = 12 * 3_600_000;
const smallChange = 0.1;
const quickKillMs = 600_000;

/** Whether a container was OOM-killed soon after it started. */
function isKilledQuickly({ status }: Pod, autoscaler: VerticalPodAutoscaler): boolean {
  const seconds = autoscaler.spec.updatePolicy?.evictAfterOOMSeconds;
  const withinMs = seconds === undefined ? quickKillMs : seconds * 1000;
  return (status.containerStatuses ?? []).some(({ name, lastState }) => {
    const ended = lastState?.terminated;
    if (ended?.reason !== 'OOMKilled' || policyOf(autoscaler, name).mode === 'Off') return false;
    return (parseTime(ended.finishedAt) ?? 0) - (parseTime(ended.startedAt) ?? 0) < withinMs;
  });
}

function isAllowed(
  { spec }: Pod,
  wanted: readonly ContainerResources[],
  requirements: readonly EvictionRequirement[],
): boolean {
  if (requirements.length === 0) return true;
  return wanted.some(({ index, requests }) => {
    const container = spec.containers[index];
    const present = container === undefined ? {} : requestsOf(container);
    if (present.cpu === undefined || present.memory === undefined) return true;
    return requirements.every(({ resources, changeRequirement }) =>
      resourceNames
        .filter((name) => resources.includes(name))
        .some((name) => {
          const change = (requests[name] ?? 0) - (present[name] ?? 0);
          return changeRequirement === 'TargetHigherThanRequests' ? change > 0 : change < 0;
        }),
    );
  });
}

/**
 * Returns undefined if the pod needs no update: its requests are within the bounds, and it is either new or close to
 * the target.
 */
export function urgencyOf(
  pod: Pod,
  autoscaler: VerticalPodAutoscaler,
  wanted: readonly ContainerResources[],
  nowMs: number,
): Urgency | undefined {
  let [scaleUp, outside, change] = [false, false, 0];
  for (const name of resourceNames) {
    let [requested, recommended] = [0, 0];
    for (const { index, requests, lowerBound, upperBound } of wanted) {
      const container = pod.spec.containers[index];
      const amount = requests[name];
      if (container === undefined || amount === undefined) continue;
      const request = requestsOf(container)[name];
      recommended += amount;
      requested += request ?? 0;
      scaleUp ||= amount > (request ?? 0);
      outside ||=
        request === undefined || request < (lowerBound[name] ?? 0) || request > (upperBound[name] ?? Infinity);
    }
    if (recommended > 0) change += Math.abs(requested - recommended) / Math.max(requested, 1);
  }
  const killed = isKilledQuickly(pod, autoscaler);
  if (change === 0 || !isAllowed(pod, wanted, autoscaler.spec.updatePolicy?.evictionRequirements ?? []))
    return undefined;
  const startMs = parseTime(pod.status.startTime) ?? nowMs;
  const isOverdue = nowMs - startMs >= longLivedMs && change >= smallChange;
  return outside || killed || isOverdue ? { scaleUp, change } : undefined;
}

/** Sorts the most urgent first: pods that need more resources, then those with the largest change. */
export function byUrgency(a: Urgency, b: Urgency): number {
  return Number(b.scaleUp) - Number(a.scaleUp) || b.change - a.change;
}
