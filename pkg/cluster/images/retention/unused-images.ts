/** Finds what `coxswain image prune` removes. */
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { listImages, type ListedImage } from '../list-images.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import { digestName, fullImageName, isImageId } from '../oci/layout-index.ts';
import { formatBytes } from '../oci/oci.ts';
import { isComponentImage } from '../store/built-in-images.ts';
import { clusterBlobStores, loadedImages, type ImagePlaces } from '../store/cluster-images.ts';
import { listCheckpointUsers } from './checkpoint-images.ts';
import type { ImageUser } from './image-users.ts';

export interface PrunedImages {
  readonly names: readonly string[];
  /** The size of the blobs that only these images have had. Their unpacked copies are freed too. */
  readonly bytes: number;
}

/** A few unused images are probably the base images of the next build. */
const adviceImagesMin = 5;
const adviceBytesMin = 200_000_000;

/** No pod names the image of its sandbox. */
const isSandboxImage = (name: string): boolean => /\/pause[:@]/.test(name);

/** Returns the images that no user names by tag, digest or ID. A replaced build has its own collector. */
export function unusedImages(images: readonly ListedImage[], users: readonly ImageUser[]): readonly ListedImage[] {
  const references = [...new Set(users.map(({ image }) => image))];
  const usedNames = new Set(references.map(fullImageName));
  const usedIds = references.filter(isImageId).map((id) => `sha256:${id.replace(/^sha256:/, '')}`);
  const isNeeded = ({ name, id, digest, source }: ListedImage): boolean => {
    if (source === 'built-in' || source === 'replaced' || isComponentImage(name) || isSandboxImage(name)) {
      return true;
    }
    const isPinned = digest !== undefined && usedNames.has(digestName(name, digest));
    return isPinned || usedNames.has(name) || usedIds.some((prefix) => id.startsWith(prefix));
  };
  // Nodes can have different images under one name, and a removal takes them all.
  const neededNames = new Set(images.filter(isNeeded).map(({ name }) => name));
  return images.filter(({ name }) => !neededNames.has(name));
}

/** A prune can remove the name of an image that a checkpoint has. Its data stays, so that a rollback can return it. */
export function withoutCheckpointed(images: readonly ListedImage[], places: ImagePlaces): readonly ListedImage[] {
  const references = new Set(listCheckpointUsers(places).map(({ image }) => image));
  return images.filter(({ id }) => !references.has(id));
}

/** Returns the size of the blobs that only `removed` have. Those of a restored image stay for `coxswain reset`. */
export function freedBytes(
  images: readonly ListedImage[],
  removed: readonly ListedImage[],
  stores: BlobStores,
): number {
  const blobSizes = ({ id, digest, bytes }: ListedImage): readonly (readonly [string, number])[] => {
    if (digest === undefined || stores.find({ digest }) === undefined) {
      return [[id, bytes]];
    }
    return stores.blobsBelow({ digest }).map((blob) => [blob.digest, blob.size ?? 0]);
  };
  const freed = new Map(removed.flatMap(blobSizes));
  const remaining = images.filter((image) => image.source === 'restored' || !removed.includes(image));
  for (const [digest] of remaining.flatMap(blobSizes)) {
    freed.delete(digest);
  }
  return [...freed.values()].reduce((sum, bytes) => sum + bytes, 0);
}

/** Returns a sentence if a prune would free much space. It lists the users only if that is possible. */
export async function pruneAdvice(
  places: ImagePlaces,
  listUsers: () => Promise<readonly ImageUser[]>,
): Promise<Advice | undefined> {
  if (loadedImages(places.layout).length < adviceImagesMin) {
    return undefined;
  }
  const images = listImages(places, new Map());
  const adviceFor = (users: readonly ImageUser[]): Advice | undefined => {
    const unused = withoutCheckpointed(unusedImages(images, users), places);
    const bytes = freedBytes(images, unused, clusterBlobStores(places));
    if (unused.length < adviceImagesMin || bytes < adviceBytesMin) {
      return undefined;
    }
    return advice`${unused.length} unused images take ${formatBytes(bytes)}. To remove them, run ${coxswain('image prune')}.`;
  };
  return adviceFor([]) && adviceFor(await listUsers());
}
