/** Images leave the engine as an OCI layout of hard links, so a load reads only what the cluster lacks. */
import { statSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import type { LoadedImage } from '../../images/load-images.ts';
import { blobsOfImage, BlobStores, targetOfImage, type StoredImage } from '../../images/oci/blob-stores.ts';
import { namedRow } from '../../images/oci/image-archives.ts';
import { encodeIndex, markPulled } from '../../images/oci/layout-index.ts';
import { linkOrCopy, OciLayout } from '../../images/oci/oci-layout.ts';
import { blobFile } from '../../images/oci/oci.ts';
import { clusterBlobStores, imagePlaces } from '../../images/store/cluster-images.ts';
import { BuildCache } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';
import type { EngineStore } from '../store/engine-store.ts';
import { pathInToolbox } from '../../host/toolbox.ts';

export interface ImageForEngine extends StoredImage {
  readonly isPulled?: boolean;
}

export function engineBlobs(store: EngineStore): BlobStores {
  return new BlobStores([store.blobs]);
}

/** Creates a layout for a command of the toolbox. It has all blobs of the engine, and no index yet. */
export async function createEngineLayout(store: EngineStore, layout: string): Promise<void> {
  await mkdir(layout, { recursive: true });
  await symlink(pathInToolbox(path.dirname(store.blobs)), path.join(layout, 'blobs'));
}

/** Prefers the cluster's files, because the store may be on another file system. */
async function linkImageBlobs(
  image: StoredImage,
  target: string,
  engine: BlobStores,
  cluster: BlobStores,
): Promise<void> {
  await mkdir(target, { recursive: true });
  for (const blob of blobsOfImage(image)) {
    const file = blobFile(target, blob.digest);
    const engineFile = engine.require(blob, image.name);
    // Another command may remove the cluster's file at any time.
    await linkOrCopy(cluster.find(blob) ?? engineFile, file).catch(() => linkOrCopy(engineFile, file));
  }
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
    if (engineFile === undefined || clusterFile === undefined) {
      continue;
    }
    const inEngine = statSync(engineFile);
    const inCluster = statSync(clusterFile);
    if (inEngine.dev === inCluster.dev && inEngine.ino !== inCluster.ino) {
      await linkOrCopy(clusterFile, engineFile);
    }
  }
}

/** Loads images of the engine on all nodes. `load` needs neither the engine nor its store. */
export async function loadEngineImages(
  stateDirectory: string,
  store: EngineStore,
  images: readonly ImageForEngine[],
  load: LoadLayout,
): Promise<readonly LoadedImage[]> {
  const cache = new BuildCache(stateDirectory);
  const engine = engineBlobs(store);
  const cluster = clusterBlobStores(imagePlaces(stateDirectory));
  const loaded = await cache.withDirectory(async (layout) => {
    const manifests = images.map((image) => {
      const row = namedRow(image.name, targetOfImage(image));
      return image.isPulled === true ? markPulled(row) : row;
    });
    for (const image of images) {
      await linkImageBlobs(image, new OciLayout(layout).blobs, engine, cluster);
    }
    await writeFile(path.join(layout, 'index.json'), encodeIndex(manifests));
    return load(layout);
  });
  // Another command may have replaced the image already.
  await dropSecondCopies(images, engine, cluster).catch(ignoreErrno('ENOENT'));
  return loaded;
}
