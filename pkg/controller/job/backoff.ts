import { parseTime } from '../../api/meta/time.ts';
import { containerStatus, isSidecar, podCondition } from '../../api/pod.ts';
import { fastBackoffMs } from '../../base/fast-timers.ts';
import type { ContainerStatus, Pod } from '../../generated/types/core-v1.ts';

const baseMs = 10_000;
const maxMs = 600_000;

/** The consecutive failures of a Job since its last success. They determine the back-off for its next pod. */
export interface FailureStreak {
  readonly count: number;
  readonly lastMs: number;
}

export const noFailures: FailureStreak = { count: 0, lastMs: 0 };

/** Updates the streak with newly finished pods. */
export function continueStreak(
  before: FailureStreak,
  succeeded: readonly Pod[],
  failed: readonly Pod[],
): FailureStreak {
  const failures = failed.map(finishedMs);
  const lastSuccessMs = succeeded.length === 0 ? undefined : Math.max(...succeeded.map(finishedMs));
  const counting = failures.filter((at) => lastSuccessMs === undefined || at > lastSuccessMs);
  if (counting.length === 0) return lastSuccessMs === undefined ? before : noFailures;
  return {
    count: (lastSuccessMs === undefined ? before.count : 0) + counting.length,
    lastMs: Math.max(...counting),
  };
}

/** Returns how long the next pod must still wait. */
export function backoffLeftMs({ count, lastMs }: FailureStreak, nowMs: number, fastTimers = false): number {
  if (count === 0) return 0;
  const delayMs = fastTimers ? fastBackoffMs(count) : baseMs * 2 ** (count - 1);
  return Math.max(0, lastMs + Math.min(maxMs, delayMs) - nowMs);
}

/** Returns when the last container exited. If one has not, or none is known, returns an estimate for the pod. */
export function finishedMs(pod: Pod): number {
  const sidecars = (pod.spec.initContainers ?? []).filter(isSidecar);
  const { containerStatuses = [], initContainerStatuses } = pod.status ?? {};
  const beside = sidecars.flatMap(({ name }) => containerStatus(initContainerStatuses, name) ?? []);
  const endMs = latestEndMs(beside, latestEndMs(containerStatuses, undefined));
  if (endMs !== undefined) return endMs;
  const ready = podCondition(pod, 'Ready');
  const unreadySince = ready?.status === 'False' ? parseTime(ready.lastTransitionTime) : undefined;
  if (unreadySince !== undefined) return unreadySince;
  const { deletionTimestamp, deletionGracePeriodSeconds = 0, creationTimestamp } = pod.metadata;
  const goneMs = parseTime(deletionTimestamp);
  if (goneMs !== undefined) return goneMs - Number(deletionGracePeriodSeconds) * 1000;
  return parseTime(creationTimestamp) ?? 0;
}

/** Returns undefined if a container has not terminated. */
function latestEndMs(statuses: readonly ContainerStatus[], beforeMs: number | undefined): number | undefined {
  let latestMs = beforeMs;
  for (const { state } of statuses) {
    const at = parseTime(state?.terminated?.finishedAt);
    if (at === undefined) return undefined;
    latestMs = Math.max(latestMs ?? at, at);
  }
  return latestMs;
}
