import type { Node, PodCondition } from '../generated/types/core-v1.ts';

/** The scheduler adds this condition when a deferred resize fits on its node. The kubelet removes it. */
export const evaluationCompleted = 'SchedulerEvaluationCompleted';

/** Returns the condition of a resize that waits until other pods release resources. */
export function deferredResize(conditions: readonly PodCondition[] | undefined): PodCondition | undefined {
  return conditions?.find(({ type, reason }) => type === 'PodResizePending' && reason === 'Deferred');
}

export function allowsResizePreemption(node: Node | undefined): boolean {
  return (node?.spec.podPreemptionPolicy?.disableResizePreemption ?? []).length === 0;
}
