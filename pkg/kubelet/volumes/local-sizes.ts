import type { Clock } from '../../base/clock.ts';
import type { PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { podUid } from '../contracts/labels.ts';
import type { PodEvents } from '../contracts/events.ts';
import { expandClaim } from './csi/expand-claim.ts';
import { mountStepError, type VolumeProblem } from './mount-step.ts';
import type { Mounter } from './mounts.ts';

export interface LocalSizesDeps {
  readonly nodeName: string;
  readonly objects: ClusterObjects;
  readonly mounter: Pick<Mounter, 'grow'>;
  readonly clock: Clock;
  readonly events: Pick<PodEvents, 'pod' | 'claim'>;
}

/** A local volume as used by one pod. */
export interface LocalVolume {
  readonly claim: PersistentVolumeClaim;
  /** The volume's path on the node. */
  readonly path: string;
  /** The device whose file system is mounted there. Directories and raw devices need no resizing. */
  readonly device?: string;
}

/**
 * Handles local volumes that an administrator has enlarged: grows the device's file system and writes the new size to
 * the PVC.
 */
export class LocalSizes {
  readonly #deps: LocalSizesDeps;
  readonly #volumes = new Map<string, Map<string, LocalVolume>>();
  constructor(deps: LocalSizesDeps) {
    this.#deps = deps;
  }

  async add(pod: Pod, volume: LocalVolume): Promise<void> {
    const volumes = this.#volumes.get(podUid(pod)) ?? new Map<string, LocalVolume>();
    this.#volumes.set(podUid(pod), volumes.set(volume.path, volume));
    await this.#expand(pod, volume);
  }

  /** Returns the errors. */
  async refresh(pod: Pod): Promise<readonly VolumeProblem[]> {
    const problems: VolumeProblem[] = [];
    for (const volume of this.#volumes.get(podUid(pod))?.values() ?? [])
      await this.#expand(pod, volume).catch((err: unknown) => {
        problems.push(mountStepError('NodeExpandVolume.NodeExpandVolume', nameOf(volume), err));
      });
    return problems;
  }

  forget(uid: string): void {
    this.#volumes.delete(uid);
  }

  async #expand(pod: Pod, volume: LocalVolume): Promise<void> {
    const { objects, mounter, clock, events, nodeName } = this.#deps;
    // No other node uses this volume.
    const before = { nowMs: clock.nowMs(), size: undefined };
    const { isDone } = await expandClaim(objects, volume.claim, before, async () => {
      if (volume.device !== undefined) await mounter.grow(volume.device, volume.path);
    });
    if (!isDone) return;
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${nameOf(volume)}" ${nodeName}`;
    events.pod(pod, 'Normal', 'FileSystemResizeSuccessful', message);
    events.claim(volume.claim, 'Normal', 'FileSystemResizeSuccessful', message);
  }
}

function nameOf({ claim }: LocalVolume): string {
  return claim.spec.volumeName ?? '';
}
