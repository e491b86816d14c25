/** Decides which pods a checkpoint shuts down, and which volumes it copies. It does no I/O. */
import { isPodActive, isPodTerminal } from '../../../api/pod.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { CheckpointPlan } from '../../../cluster/checkpoint/contracts.ts';
import type { StoreEntries } from '../../../cluster/checkpoint/stored/object-store.ts';
import { isRestarted, podsByUid, uidsOf } from './plan-pods.ts';
import { isAddOn, isNodePlugin } from './pod-roles.ts';
import { listVolumeDirectories, requireVolumesOnNodes } from './volume-directories.ts';

function hasEmptyDir({ spec }: Pod): boolean {
  return (spec.volumes ?? []).some(({ emptyDir }) => emptyDir !== undefined);
}

export function planCheckpoint(entries: StoreEntries, restartPods: boolean): CheckpointPlan {
  requireVolumesOnNodes(entries, restartPods);
  const volumes = listVolumeDirectories(entries, restartPods);
  const userPods = [...podsByUid(entries).values()].filter((pod) => !isAddOn(pod));
  const activePods = userPods.filter(isPodActive);
  const restarted = activePods.filter((pod) => isRestarted(pod, entries, restartPods));
  // A pod may need its CSI driver and its network until it has exited.
  const groups = [restarted.filter((pod) => !isNodePlugin(pod)), restarted.filter(isNodePlugin)];
  const writers = new Set([
    ...volumes.flatMap(({ pods, isExcluded }) => (isExcluded === true ? [] : pods)),
    ...uidsOf(activePods.filter(hasEmptyDir)),
  ]);
  for (const uid of uidsOf(restarted)) writers.delete(uid);
  return {
    volumes,
    podsToShutDown: groups.filter((group) => group.length > 0).map(uidsOf),
    podsToPause: [...writers],
    activePods: uidsOf(activePods),
    finishedPods: uidsOf(userPods.filter(isPodTerminal)),
  };
}
