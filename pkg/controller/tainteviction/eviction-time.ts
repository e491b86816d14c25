import { parseTime } from '../../api/meta/time.ts';
import { podCondition } from '../../api/pod.ts';
import { findToleration, findUntoleratedTaint } from '../../api/tolerations.ts';
import type { Pod, Taint, Toleration } from '../../generated/types/core-v1.ts';

/**
 * Returns when a pod must be evicted from a node with these taints, possibly in the past, or undefined for never.
 * `waitingMs` is an eviction that is already scheduled. It is kept while all taints are tolerated for some time, so
 * that a node going from not ready to unreachable does not restart the toleration period.
 */
export function evictionMs(
  pod: Pod,
  taints: readonly Taint[] | undefined,
  waitingMs: number | undefined,
  nowMs: number,
): number | undefined {
  const { tolerations } = pod.spec;
  const arrivedMs = arrivalMs(pod);
  // Counted from when the taint was added, so that a restart of this process does not extend the toleration.
  const untilMs = toleratedUntilMs(tolerations, taints, ({ timeAdded }) =>
    Math.max(parseTime(timeAdded) ?? nowMs, arrivedMs),
  );
  if (untilMs === undefined || waitingMs === undefined) return untilMs;
  return findUntoleratedTaint(taints, tolerations, ['NoExecute']) === undefined ? waitingMs : untilMs;
}

/** A pod that arrived after the taint also gets its full toleration period. */
function arrivalMs(pod: Pod): number {
  return parseTime(podCondition(pod, 'PodScheduled')?.lastTransitionTime ?? pod.metadata.creationTimestamp) ?? 0;
}

/**
 * Returns when the first NoExecute taint stops being tolerated, possibly in the past, or undefined for never.
 * tolerationSeconds count from `sinceMs`.
 */
export function toleratedUntilMs(
  tolerations: readonly Toleration[] | undefined,
  taints: readonly Taint[] | undefined,
  sinceMs: (taint: Taint) => number,
): number | undefined {
  const evicting = (taints ?? []).filter(({ effect }) => effect === 'NoExecute');
  const dues = evicting.map((taint) => {
    const toleration = findToleration(tolerations, taint);
    if (toleration === undefined) return 0;
    if (toleration.tolerationSeconds === undefined) return Infinity;
    return sinceMs(taint) + Math.max(0, Number(toleration.tolerationSeconds)) * 1000;
  });
  const due = Math.min(Infinity, ...dues);
  return due === Infinity ? undefined : due;
}
