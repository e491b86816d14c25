import { rm } from 'node:fs/promises';
import { removePath } from '../../host/removal.ts';
import {
  clusterBlobStores,
  droppedNamesFile,
  imagesIfPresent,
  loadedImages,
  savedImages,
  type ImagePlaces,
} from '../store/cluster-images.ts';
import { imageName, replacedAnnotation, topDigest } from '../oci/layout-index.ts';
import { keepReplacedBuild } from '../retention/replaced-builds.ts';
import { removeUnusedFiles, setLoadedImages } from './set-loaded-images.ts';

/**
 * Gives a cluster the images of its saved file, at a restore or a reset, while no node is running. Loaded images stay
 * unless the file has another image under their name.
 */
export async function adoptSavedImages(places: ImagePlaces): Promise<void> {
  await rm(droppedNamesFile(places.saved), { force: true });
  await removePath(places.replaced);
  const stores = clusterBlobStores(places);
  for (const row of imagesIfPresent(places.saved)) {
    const id = row.annotations?.[replacedAnnotation];
    if (id !== undefined) await keepReplacedBuild(places.replaced, { id, digestNames: [imageName(row)] }, stores);
  }
  const savedDigests = new Map(savedImages(places.saved).map((row) => [imageName(row), row.digest]));
  const outdated = loadedImages(places.layout).filter((row) => {
    const digest = savedDigests.get(imageName(row));
    return digest !== undefined && digest !== topDigest(row) && digest !== row.digest;
  });
  if (outdated.length === 0) return;
  await setLoadedImages(places.layout, outdated.map(imageName), [], stores);
  await removeUnusedFiles(places.layout, outdated);
}
