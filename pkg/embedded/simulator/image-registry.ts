import { type Clock, sleep } from '../../base/clock.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { Image } from '../../cri/client/messages.ts';
import type { ContainerRuntime } from '../../kubelet/contracts/container-runtime.ts';
import { findImage, pullFault } from './images/find-image.ts';
import { imageId } from './prepare-container.ts';

/** Long enough to be seen. */
const pullMs = 300;

/** The images of one node, and the registry that they come from: the part of a runtime that a puller needs. */
export function createImageRegistry(
  clock: Clock,
  isKnownOnly: boolean,
): Pick<ContainerRuntime, 'imageStatus' | 'pullImage'> {
  const present = new Map<string, Image>();
  return {
    imageStatus: (name) => Promise.resolve(present.get(name)),
    pullImage: async ({ image }, _auth, _sandbox, options) => {
      await sleep(clock, pullMs, options?.signal === undefined ? {} : { signal: options.signal });
      const fault = pullFault(image, isKnownOnly);
      if (fault !== undefined) throw fault;
      const full = normalizeImage(image) ?? image;
      const id = `sha256:${imageId(full)}`;
      const sizeBytes = (findImage(image)?.memoryMi ?? 20) * 7_340_032 + 1_048_576;
      present.set(full, { id, tags: [full], digests: [], sizeBytes, uid: 0, username: '', pinned: false });
      return id;
    },
  };
}
