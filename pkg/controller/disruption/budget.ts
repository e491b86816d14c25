import { scaledValue } from '../../api/intstr.ts';
import { findCondition, setCondition } from '../../api/meta/conditions.ts';
import { parseTime } from '../../api/meta/time.ts';
import { isPodReady, isPodTerminating } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { IntOrString } from '../../generated/types/intstr.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import type {
  PodDisruptionBudget,
  PodDisruptionBudgetSpec,
  PodDisruptionBudgetStatus,
} from '../../generated/types/policy-v1.ts';
import { equalStatus } from '../equal-status.ts';
import { selectorText } from '../selector-text.ts';

/** A granted eviction counts as failed when its pod is not being deleted after this time. */
const evictionMaxMs = 120_000;
const conditionType = 'DisruptionAllowed';

/**
 * Returns whether the budget depends on the desired replicas of the pods' controllers, not only on the number of
 * existing pods.
 */
export function needsScale({ maxUnavailable, minAvailable }: PodDisruptionBudgetSpec): boolean {
  return maxUnavailable !== undefined || typeof minAvailable === 'string';
}

/**
 * Computes the expected and desired healthy pod counts. `expectedPods` is the total scale of the pods' controllers, or
 * the pod count if the PDB does not need the scale. A PDB without minAvailable and maxUnavailable expects no pods and
 * allows no disruption.
 */
export function expectation(
  { maxUnavailable, minAvailable }: PodDisruptionBudgetSpec,
  expectedPods: number,
): { readonly expectedPods: number; readonly desiredHealthy: number } {
  const share = (value: IntOrString): number => scaledValue(value, expectedPods, 'up') ?? 0;
  if (maxUnavailable !== undefined)
    return { expectedPods, desiredHealthy: Math.max(0, expectedPods - share(maxUnavailable)) };
  return minAvailable === undefined
    ? { expectedPods: 0, desiredHealthy: 0 }
    : { expectedPods, desiredHealthy: share(minAvailable) };
}

export interface PendingEvictions {
  /** Evictions that were granted but not yet followed by a deletion, by pod name with their time. */
  readonly disruptedPods: Readonly<Record<string, string>>;
  /** Evicted pods that were not deleted in time. */
  readonly overdue: readonly Pod[];
  /** The time until the next entry of `disruptedPods` expires. */
  readonly recheckMs: number | undefined;
}

export function evictionsOf(budget: PodDisruptionBudget, pods: readonly Pod[], nowMs: number): PendingEvictions {
  const disruptedPods: Record<string, string> = {};
  const overdue: Pod[] = [];
  const leftMs: number[] = [];
  for (const pod of pods) {
    const name = pod.metadata.name ?? '';
    const at = budget.status?.disruptedPods?.[name];
    if (at === undefined || isPodTerminating(pod)) continue;
    const left = (parseTime(at) ?? 0) + evictionMaxMs - nowMs;
    if (left < 0) overdue.push(pod);
    else {
      disruptedPods[name] = at;
      leftMs.push(left);
    }
  }
  return { disruptedPods, overdue, recheckMs: leftMs.length === 0 ? undefined : Math.min(...leftMs) };
}

export function healthyCount(pods: readonly Pod[], disrupted: Readonly<Record<string, string>>, nowMs: number): number {
  const leaves = ({ metadata: { name = '' } }: Pod): boolean => {
    const grantedMs = parseTime(disrupted[name]);
    return grantedMs !== undefined && grantedMs + evictionMaxMs > nowMs;
  };
  return pods.filter((pod) => !isPodTerminating(pod) && !leaves(pod) && isPodReady(pod)).length;
}

/** Pods without a controller are not part of any scale, so a percentage cannot account for them. */
export function unmanagedMessage(selector: LabelSelector): string {
  return (
    `Pods selected by this PodDisruptionBudget (selector: ${selectorText(selector)}) were found to be unmanaged. As a result, the status of the PDB cannot be calculated correctly, which may result in undefined behavior. ` +
    'To account for these pods please set ".spec.minAvailable" field of the PDB to an integer value.'
  );
}

export interface Counts {
  readonly expectedPods: number;
  readonly desiredHealthy: number;
  readonly currentHealthy: number;
  readonly disruptedPods: Readonly<Record<string, string>>;
}

/**
 * Returns the status for these counts. A condition keeps its transition time unless its status changes, and its message
 * unless its reason or a count changes.
 */
export function budgetStatus(
  { metadata: { generation = 0 }, status: before }: PodDisruptionBudget,
  { expectedPods, desiredHealthy, currentHealthy, disruptedPods }: Counts,
  now: string,
): PodDisruptionBudgetStatus {
  const allowed = expectedPods > 0 ? Math.max(0, currentHealthy - desiredHealthy) : 0;
  const counts = {
    currentHealthy,
    desiredHealthy,
    expectedPods,
    disruptionsAllowed: allowed,
    disruptedPods,
    observedGeneration: generation,
  };
  const conditions = before?.conditions;
  const status = allowed > 0 ? 'True' : 'False';
  const reason = allowed > 0 ? 'SufficientPods' : 'InsufficientPods';
  const condition = findCondition(conditions, conditionType);
  const isCurrent = condition?.status === status && condition.reason === reason;
  if (isCurrent && equalStatus({ ...counts, conditions }, before)) return before ?? counts;
  return { ...counts, conditions: withCondition(conditions, { status, reason, message: '' }, generation, now) };
}

/** Returns the fail-safe status after a failed computation: it keeps the counts and allows no disruption. */
export function failedStatus({ status }: PodDisruptionBudget, message: string, now: string): PodDisruptionBudgetStatus {
  const { currentHealthy = 0, desiredHealthy = 0, expectedPods = 0, observedGeneration = 0 } = status ?? {};
  const failure = { status: 'False', reason: 'SyncFailed', message } as const;
  return {
    ...status,
    currentHealthy,
    desiredHealthy,
    expectedPods,
    disruptionsAllowed: 0,
    conditions: withCondition(status?.conditions, failure, observedGeneration, now),
  };
}

function withCondition(
  conditions: PodDisruptionBudgetStatus['conditions'],
  next: { readonly status: 'True' | 'False'; readonly reason: string; readonly message: string },
  observedGeneration: number,
  now: string,
): PodDisruptionBudgetStatus['conditions'] {
  return setCondition(conditions, { type: conditionType, ...next, observedGeneration, lastTransitionTime: now });
}
