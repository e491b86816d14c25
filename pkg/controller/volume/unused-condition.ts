import { isControlledBy } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { volumeClaimKeys } from '../../api/volumes.ts';
import { keyOf } from '../../client/resource.ts';
import type { PersistentVolumeClaim, PersistentVolumeClaimCondition, Pod } from '../../generated/types/core-v1.ts';
import { isTerminated } from './is-terminated.ts';

/** Unlike for deletion protection, an unscheduled pod counts and a terminated pod does not. */
export function references(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if (isTerminated(pod) || !volumeClaimKeys(pod).includes(keyOf(claim))) return false;
  const isNamed = pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name);
  return isNamed === true || isControlledBy(claim, pod);
}

export function unusedCondition(isUsed: boolean, nowMs: number): PersistentVolumeClaimCondition {
  const state = isUsed
    ? { status: 'False', reason: 'PodUsingPVC', message: 'A pod is currently referencing this PVC' }
    : { status: 'True', reason: 'NoPodsUsingPVC', message: 'No pods are currently referencing this PVC' };
  return { type: 'Unused', lastTransitionTime: formatTime(nowMs), ...state };
}
