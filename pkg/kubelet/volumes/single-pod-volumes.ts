import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { exists } from '../contracts/directory-entries.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';

/**
 * Enforces ReadWriteOncePod on this node. The scheduler does too, but not for pods created with a `nodeName`. The
 * holder is recorded in the pod's directory, so the record is removed with the pod.
 */
export class SinglePodVolumes {
  readonly #pods: string;
  readonly #turns = new KeyedMutex();
  constructor(rootDir: string) {
    this.#pods = path.join(rootDir, 'pods');
  }

  /** Acquires the volume for the pod. Throws KubeletError `volume` while another pod holds it. */
  async take(pod: Pod, { metadata, spec }: PersistentVolume): Promise<void> {
    // With several access modes, it is unclear which one the pod uses.
    if (spec.accessModes?.length !== 1 || spec.accessModes[0] !== 'ReadWriteOncePod') return;
    const name = metadata.name ?? '';
    await this.#turns.take(name, async () => {
      const own = this.#mark(podUid(pod), name);
      if (await exists(own)) return;
      // A pod that a previous kubelet started keeps its volume.
      if (!isRunning(pod) && (await this.#isTaken(name)))
        throw new KubeletError(
          'volume',
          'volume uses the ReadWriteOncePod access mode and is already in use by another pod',
        );
      await mkdir(own, { recursive: true });
    });
  }

  async #isTaken(name: string): Promise<boolean> {
    for (const uid of await readdir(this.#pods)) if (await exists(this.#mark(uid, name))) return true;
    return false;
  }

  #mark(uid: string, name: string): string {
    return path.join(this.#pods, uid, 'single-pod-volumes', name);
  }
}

function isRunning({ status }: Pod): boolean {
  return status?.containerStatuses?.some(({ state }) => state?.running !== undefined) === true;
}
