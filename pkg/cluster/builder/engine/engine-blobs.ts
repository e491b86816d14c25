/** Images leave the engine as an OCI layout over its content store, so a load reads only what the cluster lacks. */
import { realpathSync, statSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import type { LoadedImage } from '../../images/load-images.ts';
import { BlobStores, targetOfImage, type StoredImage } from '../../images/oci/blob-stores.ts';
import { namedRow } from '../../images/oci/image-archives.ts';
import { markPulled } from '../../images/oci/layout-index.ts';
import { linkOrCopy } from '../../images/oci/oci-layout.ts';
import { clusterBlobStores, contentStore, imagePlaces } from '../../images/store/cluster-images.ts';
import { BuildCache, cacheParts } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';

export interface EngineImage extends StoredImage {
  readonly isPulled?: boolean;
}

export const engineContainerdRoot = (cache: BuildCache): string => cache.pathOf(cacheParts.engine, 'containerd');

export function engineBlobs(cache: BuildCache): BlobStores {
  return new BlobStores([path.join(engineContainerdRoot(cache), contentStore)]);
}

/** Creates a layout that has all blobs of the engine, and no index yet. */
export async function createEngineLayout(cache: BuildCache, layout: string): Promise<void> {
  const blobs = realpathSync(path.join(engineContainerdRoot(cache), path.dirname(contentStore)));
  await mkdir(layout, { recursive: true });
  // A relative link also works in the toolbox.
  await symlink(path.relative(realpathSync(layout), blobs), path.join(layout, 'blobs'));
}

/** Replaces the engine's layers with hard links to the cluster's. */
async function dropSecondCopies(
  images: readonly StoredImage[],
  engine: BlobStores,
  cluster: BlobStores,
): Promise<void> {
  for (const { descriptor } of images.flatMap(({ layers }) => layers)) {
    const engineFile = engine.find(descriptor);
    const clusterFile = cluster.find(descriptor);
    if (engineFile && clusterFile && statSync(engineFile).ino !== statSync(clusterFile).ino) {
      await linkOrCopy(clusterFile, engineFile);
    }
  }
}

/** Loads images of the engine on all nodes. */
export async function loadEngineImages(
  stateDirectory: string,
  images: readonly EngineImage[],
  load: LoadLayout,
): Promise<readonly LoadedImage[]> {
  const cache = new BuildCache(stateDirectory);
  const loaded = await cache.withDirectory(async (layout) => {
    const manifests = images.map((image) => {
      const row = namedRow(image.name, targetOfImage(image));
      return image.isPulled === true ? markPulled(row) : row;
    });
    await createEngineLayout(cache, layout);
    await writeFile(path.join(layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }));
    return load(layout);
  });
  // Another command may have replaced the image already.
  await dropSecondCopies(images, engineBlobs(cache), clusterBlobStores(imagePlaces(stateDirectory))).catch(
    ignoreErrno('ENOENT'),
  );
  return loaded;
}
