import { quantityToNumber } from '../../api/quantity.ts';
import { errorText } from '../contracts/error-text.ts';
import { podUid } from '../contracts/labels.ts';
import type { PodAllocations } from '../placement/pod-allocations.ts';
import { podAmountsOf, resizedVolumes } from '../pod/allocated-resources.ts';
import { memoryVolumeBytes } from '../volumes/empty-dir.ts';
import type { Mounter } from '../volumes/mounts.ts';
import type { ContainerInputs } from './create-container.ts';

export interface ResizeVolumesDeps {
  readonly allocations: Pick<PodAllocations, 'held' | 'holdVolume'>;
  readonly mounter: Pick<Mounter, 'resizeTmpfs'>;
}

/** No limit counts as infinite. */
const sizeOf = (limit = '0'): number => quantityToNumber(limit) || Infinity;

/**
 * Applies the allocated size limits to the volumes in memory that shrink, or to those that grow. Their files count
 * toward the memory limits of the pod, so volumes shrink before those limits change, and grow afterwards.
 */
export async function resizeVolumes(
  { allocations, mounter }: ResizeVolumesDeps,
  { pod, volumes, facts }: Pick<ContainerInputs, 'pod' | 'volumes' | 'facts'>,
  direction: 'shrink' | 'grow',
): Promise<void> {
  const uid = podUid(pod);
  const held = allocations.held(uid);
  const granted = podAmountsOf(pod);
  for (const name of resizedVolumes(granted, held)) {
    const sizeLimit = granted.volumes?.[name] ?? '0';
    const shrinks = sizeOf(sizeLimit) < sizeOf(held.volumes?.[name]);
    if (shrinks !== (direction === 'shrink')) continue;
    const directory = volumes.get(name);
    try {
      // A volume that no container uses is not mounted.
      if (directory !== undefined)
        await mounter.resizeTmpfs(directory, memoryVolumeBytes(pod, { sizeLimit }, facts([])) ?? 0);
    } catch (cause) {
      const hint = shrinks ? ', which may be less than its files need' : '';
      throw new Error(`failed to resize volume "${name}" to ${sizeLimit}${hint}: ${errorText(cause)}`, { cause });
    }
    await allocations.holdVolume(uid, name, sizeLimit);
  }
}
