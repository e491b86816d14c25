/** Presents the engine's dangling images, and the unpacked layers of all its images, as entries of the build cache. */
import type { ContainerdClient, ImageRecord } from '../../images/containerd/client.ts';
import { snapshotLabel } from '../../images/containerd/link-blobs.ts';
import type { BlobStores } from '../../images/oci/blob-stores.ts';
import { chainIds } from '../../images/oci/oci.ts';
import type { CacheEntry } from './cache-limit.ts';
import { danglingName } from './image-transfer.ts';

export interface ImageEntry extends CacheEntry {
  /** A blob or a layer has none, because containerd removes it with its last user. */
  readonly drop?: () => Promise<void>;
}

type Containerd = Pick<ContainerdClient, 'images' | 'removeImages' | 'blobLabels' | 'addBlobLabels' | 'snapshotBytes'>;

const updatedMs = ({ updatedAt }: ImageRecord): number => Number(updatedAt?.seconds ?? 0) * 1000;

/** The blobs of the other images do not count: they are hard links to the cluster's. */
function danglingEntries(
  client: Containerd,
  blobs: BlobStores,
  dangling: readonly ImageRecord[],
  others: readonly ImageRecord[],
): readonly ImageEntry[] {
  const keptDigests = new Set(others.flatMap(({ target }) => blobs.blobsBelow(target).map(({ digest }) => digest)));
  return dangling.flatMap((image) => {
    const parts = blobs
      .blobsBelow(image.target)
      .filter(({ digest }) => !keptDigests.has(digest))
      .map(({ digest, size = 0 }) => ({ id: `blob ${digest}`, parents: [], bytes: size }));
    const parents = parts.map(({ id }) => id);
    const drop = (): Promise<void> => client.removeImages([image.name], { sync: false });
    return [...parts, { id: image.name, parents, bytes: 0, usedMs: updatedMs(image), drop }];
  });
}

/** The engine runs no containers. Unpacked layers only spare the next `docker build` from unpacking them again. */
async function unpackedEntries(
  client: Containerd,
  blobs: BlobStores,
  images: readonly ImageRecord[],
): Promise<readonly ImageEntry[]> {
  const entries = new Map<string, ImageEntry>();
  for (const record of images.toSorted((a, b) => updatedMs(a) - updatedMs(b))) {
    const image = blobs.image(record.target);
    if (image === undefined || (await client.blobLabels(image.config.digest))?.[snapshotLabel] === undefined) {
      continue;
    }
    const layers = chainIds(image.layers.map(({ diffId }) => diffId));
    for (const id of layers.filter((layer) => !entries.has(layer))) {
      entries.set(id, { id, parents: [], bytes: await client.snapshotBytes(id) });
    }
    const id = `unpacked ${image.config.digest}`;
    const drop = (): Promise<void> => client.addBlobLabels(image.config.digest, { [snapshotLabel]: '' });
    entries.set(id, { id, parents: [...layers, record.name], bytes: 0, usedMs: updatedMs(record), drop });
  }
  return [...entries.values()];
}

/** Returns the entries in the order in which they can be dropped. The images of `heldDigests` count as tagged. */
export async function listImageEntries(
  client: Containerd,
  blobs: BlobStores,
  heldDigests: ReadonlySet<string>,
): Promise<readonly ImageEntry[]> {
  const images = await client.images();
  const isDangling = ({ name, target }: ImageRecord): boolean =>
    name === danglingName(target.digest) && !heldDigests.has(target.digest);
  const others = images.filter((image) => !isDangling(image));
  return [
    ...(await unpackedEntries(client, blobs, images)),
    ...danglingEntries(client, blobs, images.filter(isDangling), others),
  ];
}
