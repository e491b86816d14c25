import { type Clock, sleep } from '../../base/clock.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { Image } from '../../cri/client/messages.ts';
import type { ContainerRuntime } from '../../kubelet/contracts/container-runtime.ts';
import { findImage, pullError } from './images/find-image.ts';
import { imageId } from './prepare-container.ts';

/** Pulls take long enough for ContainerCreating to be visible. */
const pullMs = 300;

/** Simulates a node's image store and the registry, as far as the kubelet's image puller needs them. */
export function createImageRegistry(
  clock: Clock,
  isKnownOnly: boolean,
): Pick<ContainerRuntime, 'imageStatus' | 'pullImage'> {
  const present = new Map<string, Image>();
  return {
    imageStatus: (name) => Promise.resolve(present.get(name)),
    pullImage: async ({ image }, _auth, _sandbox, options) => {
      await sleep(clock, pullMs, options?.signal === undefined ? {} : { signal: options.signal });
      const fault = pullError(image, isKnownOnly);
      if (fault !== undefined) throw fault;
      const full = normalizeImage(image) ?? image;
      const id = `sha256:${imageId(full)}`;
      const sizeBytes = (findImage(image)?.memoryMi ?? 20) * 7_340_032 + 1_048_576;
      present.set(full, { id, tags: [full], digests: [], sizeBytes, uid: 0, username: '', pinned: false });
      return id;
    },
  };
}
