import { finishAll } from '../../host/in-parallel.ts';
import { targetOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { digestName } from '../oci/layout-index.ts';
import type { ContainerdClient } from './client.ts';
import { linkBlobs } from './link-blobs.ts';
import { shareLayers, type LayerSharing } from './share-layers.ts';

/** Gives the targets an image's blobs and unpacked layers. They do not list the image until it gets its names. */
export async function installContent(image: StoredImage, stores: BlobStores, sharing: LayerSharing): Promise<void> {
  await finishAll(sharing.targets.map((root) => linkBlobs(root, image, stores)));
  await shareLayers(image, sharing);
}

/** Names an image as a pull does: by its ID, its digest and its tag. The tag comes last, because pods wait for it. */
export async function nameImage(client: ContainerdClient, image: StoredImage): Promise<void> {
  const target = targetOfImage(image);
  const id = image.config.digest;
  if ((await client.imageTarget(id)) === undefined) await client.setImage(id, target);
  for (const name of new Set([digestName(image.name, target.digest), image.name])) {
    await client.setImage(name, target);
  }
}
