/**
 * BuildKit asks for the digest of every base image in every build. That keeps the cluster's images current, but other
 * registries are slow, limit their requests, and may be unreachable. So their tags are pinned after the first pull.
 */
import { digestOfName, imageName, isPulledImage, topDigest } from '../images/oci/layout-index.ts';
import { hostnameOf, isLoopback } from '../images/outbound/host-proxy.ts';
import { allImages, userImages, type ImagePlaces } from '../images/store/cluster-images.ts';
import type { ImageDigests } from './build-cache.ts';
import { engineBlobs } from './engine/engine-blobs.ts';
import type { EngineStore } from './store/engine-store.ts';

/** Returns the pins that still apply: the cluster does not serve the name, and the cache still has the image. */
export function validPins(
  pins: ImageDigests,
  store: EngineStore,
  places: ImagePlaces,
  isOffline: boolean,
): ImageDigests {
  const clusterImages = allImages(places);
  const servedNames = new Set((isOffline ? clusterImages : userImages(places)).map(imageName));
  const blobs = engineBlobs(store);
  const isValid = (name: string, digest: string): boolean => {
    const isBuiltIn = clusterImages.some((image) => imageName(image) === name && image.digest === digest);
    if (isBuiltIn || servedNames.has(name) || isLoopback(hostnameOf(new URL(`http://${name}`)))) {
      return false;
    }
    return blobs.find({ digest }) !== undefined;
  };
  return Object.fromEntries(Object.entries(pins).filter(([name, digest]) => isValid(name, digest)));
}

/** Returns the tags that `docker pull` has delivered. As in Docker, builds use those images unless they have --pull. */
export function pulledTags(places: ImagePlaces): ImageDigests {
  const rows = userImages(places).filter((row) => isPulledImage(row) && digestOfName(imageName(row)) === undefined);
  return Object.fromEntries(rows.map((row) => [imageName(row), topDigest(row)]));
}

/** Returns the source policy with which BuildKit uses these digests. */
export function sourcePolicy(pins: ImageDigests): string {
  const rules = Object.entries(pins).map(([name, digest]) => ({
    action: 'CONVERT',
    selector: { identifier: `docker-image://${name}` },
    updates: { identifier: `docker-image://${name}@${digest}` },
  }));
  return JSON.stringify({ rules });
}
