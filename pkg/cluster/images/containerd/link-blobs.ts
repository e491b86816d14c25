/** Gives containerd the blobs of an image as hard links, so that it neither reads nor copies them. */
import { statSync } from 'node:fs';
import { syncDirectory } from '../../../base/files/replace-file.ts';
import { blobsOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { contentStore } from '../store/cluster-images.ts';
import { linkOrCopy } from '../oci/oci-layout.ts';
import { blobFile, chainIds, type Descriptor } from '../oci/oci.ts';
import { snapshotter, type Labels } from './client.ts';
import { pathBelowRoot, type ContainerdRoot } from './root.ts';

/** containerd's garbage collector removes a file that it finds before the file is registered. */
const attemptsMax = 5;
const referencePrefix = 'containerd.io/gc.ref';
/** The label through which an image's configuration keeps its unpacked layers. */
export const snapshotLabel = `${referencePrefix}.snapshot.${snapshotter}`;

/** Returns the labels through which each blob keeps its children from being collected, by digest. */
function referenceLabels(image: StoredImage, stores: BlobStores, keepsSnapshots: boolean): ReadonlyMap<string, Labels> {
  const { indexes, manifest, config, layers } = image;
  const labels = new Map<string, Labels>();
  for (const [depth, index] of indexes.entries()) {
    const child = indexes[depth + 1] ?? manifest;
    const position = stores.manifest(index.digest)?.manifests?.findIndex(({ digest }) => digest === child.digest);
    labels.set(index.digest, { [`${referencePrefix}.content.m.${position ?? 0}`]: child.digest });
  }
  const ofManifest: Record<string, string> = { [`${referencePrefix}.content.config`]: config.digest };
  for (const [position, { descriptor }] of layers.entries()) {
    ofManifest[`${referencePrefix}.content.l.${position}`] = descriptor.digest;
  }
  labels.set(manifest.digest, ofManifest);
  const topLayer = chainIds(layers.map(({ diffId }) => diffId)).at(-1);
  if (keepsSnapshots && topLayer !== undefined) {
    labels.set(config.digest, { [snapshotLabel]: topLayer });
  }
  return labels;
}

async function addBlob(root: ContainerdRoot, blob: Descriptor, source: string, labels: Labels): Promise<void> {
  const { client } = root;
  const directory = pathBelowRoot(root, contentStore);
  const file = blobFile(directory, blob.digest);
  for (let attempt = 1; ; attempt++) {
    const presentLabels = await client.blobLabels(blob.digest);
    if (statSync(file, { throwIfNoEntry: false })?.size !== blob.size) {
      await linkOrCopy(source, file);
      await syncDirectory(directory);
    }
    if (presentLabels !== undefined) {
      const lacksLabels = Object.entries(labels).some(([name, value]) => presentLabels[name] !== value);
      if (lacksLabels) await client.addBlobLabels(blob.digest, labels);
      return;
    }
    try {
      return await client.registerBlob(blob, labels);
    } catch (err) {
      if (attempt === attemptsMax) throw err;
    }
  }
}

/** Adds the blobs that a containerd lacks. Its client's lease then keeps all blobs of the image. */
export async function linkBlobs(
  root: ContainerdRoot,
  image: StoredImage,
  stores: BlobStores,
  { keepsSnapshots = true }: { readonly keepsSnapshots?: boolean } = {},
): Promise<void> {
  const labels = referenceLabels(image, stores, keepsSnapshots);
  const blobs = blobsOfImage(image);
  await root.client.keep('content', blobs[0]?.digest ?? '');
  for (const blob of blobs) {
    await addBlob(root, blob, stores.require(blob, image.name), labels.get(blob.digest) ?? {});
  }
}
