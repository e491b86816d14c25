import { isPodTerminal } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** Whether the pod has finished, or is being deleted and has no running container. */
export function isTerminated(pod: Pod): boolean {
  if (isPodTerminal(pod)) return true;
  if (pod.metadata.deletionTimestamp === undefined) return false;
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].every(
    ({ state }) => state?.terminated !== undefined || state?.waiting !== undefined,
  );
}
