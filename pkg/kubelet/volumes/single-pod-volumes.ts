import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import type { PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import { exists } from '../contracts/directory-entries.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';

/**
 * Keeps volumes with the access mode ReadWriteOncePod to one pod of this node. The scheduler does so too, but not for pods
 * that come with a `nodeName`. Which pod has a volume is written into the pod's folder, and so ends with it.
 */
export class SinglePodVolumes {
  readonly #pods: string;
  readonly #turns = new KeyedMutex();
  constructor(rootDir: string) {
    this.#pods = path.join(rootDir, 'pods');
  }

  /** Gives the volume to the pod. Throws KubeletError `volume` while another pod has it. */
  async take(pod: Pod, { metadata, spec }: PersistentVolume): Promise<void> {
    // With further modes, nobody knows which one the pod means.
    if (spec.accessModes?.length !== 1 || spec.accessModes[0] !== 'ReadWriteOncePod') return;
    const name = metadata.name ?? '';
    await this.#turns.take(name, async () => {
      const own = this.#mark(podUid(pod), name);
      if (await exists(own)) return;
      // Another kubelet may have started the pod, which keeps what it has.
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
