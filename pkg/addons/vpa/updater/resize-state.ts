import { parseTime } from '../../../api/meta/time.ts';
import { podCondition } from '../../../api/pod.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';

const deferredMaxMs = 5 * 60_000;
const runningMaxMs = 3_600_000;

/** Returns the state of the last in-place resize. A failed one must be applied by recreating the pod. */
export function resizeStateOf(pod: Pod, nowMs: number): 'none' | 'waiting' | 'failed' {
  const [pending, running] = [podCondition(pod, 'PodResizePending'), podCondition(pod, 'PodResizeInProgress')];
  const condition = pending?.status === 'True' ? pending : running;
  if (condition?.status !== 'True') return 'none';
  if (condition.reason === 'Infeasible' || condition.reason === 'Error') return 'failed';
  const sinceMs = parseTime(condition.lastTransitionTime) ?? nowMs;
  return nowMs - sinceMs > (condition === pending ? deferredMaxMs : runningMaxMs) ? 'failed' : 'waiting';
}
