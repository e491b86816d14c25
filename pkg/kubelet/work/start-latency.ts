import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { podStartSli, podStartTotal } from '../contracts/instruments.ts';

/** Whether every container has started at least once. */
export function hasStarted({ containerStatuses = [] }: PodStatus = {}): boolean {
  return (
    containerStatuses.length > 0 &&
    containerStatuses.every(
      ({ state, lastState }) => state?.waiting === undefined || lastState?.terminated !== undefined,
    )
  );
}

/** Records how long a pod has taken to start. Static pods have no creation time, and are not recorded. */
export function observeStart(
  { metadata }: Pod,
  { initContainerStatuses = [] }: PodStatus,
  { nowMs, pullingMs }: { readonly nowMs: number; readonly pullingMs: number },
): void {
  const totalMs = nowMs - Date.parse(metadata.creationTimestamp ?? '');
  if (Number.isNaN(totalMs)) return;
  let initMs = 0;
  for (const { state } of initContainerStatuses) {
    const { startedAt = '', finishedAt = '' } = state?.terminated ?? {};
    initMs += Date.parse(finishedAt) - Date.parse(startedAt) || 0;
  }
  podStartTotal.observeMs(Math.max(0, totalMs));
  podStartSli.observeMs(Math.max(0, totalMs - pullingMs - initMs));
}
