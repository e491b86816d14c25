import { isComponentImage } from './built-in-images.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import { clusterBlobStores, userImages, type ImagePlaces } from './cluster-images.ts';
import { namedRow } from '../oci/image-archives.ts';
import type { ImageUser } from '../retention/image-users.ts';
import {
  builtImages,
  digestName,
  digestOfName,
  imageName,
  isPulledImage,
  markPulled,
  registryDigestOf,
  replacedAnnotation,
  topDigest,
  withAnnotation,
  withRegistryDigest,
  type LayoutImage,
} from '../oci/layout-index.ts';
import { isPinned, readReplacedBuilds } from '../retention/replaced-builds.ts';

/**
 * Returns a predicate for the images that every installation builds, as opposed to those that the user loaded. `layout`
 * contains both.
 */
export function isBuiltImage(layout: string): (image: LayoutImage) => boolean {
  const digests = new Map(builtImages(layout).map((image) => [imageName(image), image.digest]));
  const isBuilt = (name: string, digest: string): boolean => isComponentImage(name) || digests.get(name) === digest;
  const builtDigests = new Set(digests.values());
  // Each pull also adds a digest reference.
  return (image) =>
    isBuilt(imageName(image), image.digest) || (imageName(image).includes('@') && builtDigests.has(image.digest));
}

/** Records how an image relates to its registry, so that a later push wins in a restored cluster too. */
function withOrigin(image: LayoutImage, userRow: LayoutImage | undefined): LayoutImage {
  if (userRow !== undefined && isPulledImage(userRow)) return markPulled(image);
  const isLoaded = userRow !== undefined && [topDigest(userRow), userRow.digest].includes(image.digest);
  return withRegistryDigest(image, isLoaded ? registryDigestOf(userRow) : image.digest);
}

export interface SavedImages {
  readonly images: readonly LayoutImage[];
  /** The names of the images that a restored cluster will have to pull again. */
  readonly incomplete: readonly string[];
}

/**
 * Returns the images for a saved cluster: those that the user has loaded or restored, and those that the nodes have
 * pulled. A restored pod gets the current build of its tag, so a replaced build is included only if `users` name its
 * digest or ID. Without `users`, they all are.
 */
export function imagesToSave(
  places: ImagePlaces,
  onNodes: readonly LayoutImage[],
  stores: BlobStores,
  users: readonly ImageUser[] | undefined,
): SavedImages {
  const isBuilt = isBuiltImage(places.layout);
  const pulled = onNodes.filter((image) => !isBuilt(image));
  const ofUser = userImages(places).map((row) =>
    namedRow(imageName(row), topDigest(row) === row.digest ? row : { digest: topDigest(row) }),
  );
  // Later entries win, because pods run with the images that the nodes have.
  const candidates = [...ofUser, ...pulled].filter((image) => stores.isComplete(image));
  const images = new Map(candidates.map((image) => [imageName(image), image]));
  const incomplete = new Set([...ofUser, ...pulled].map(imageName).filter((name) => !images.has(name)));
  const tags = [...images.values()].filter((image) => digestOfName(imageName(image)) === undefined);
  const currentNames = new Set([
    ...ofUser.map(imageName),
    ...tags.map((image) => digestName(imageName(image), image.digest)),
  ]);
  for (const build of readReplacedBuilds(places.replaced)) {
    for (const name of build.digestNames.filter((each) => !currentNames.has(each))) {
      const image = images.get(name);
      if (image !== undefined && (users === undefined || isPinned(build, users))) {
        images.set(name, withAnnotation(image, replacedAnnotation, build.id));
      } else {
        images.delete(name);
        incomplete.delete(name);
      }
    }
  }
  const userRows = new Map(userImages(places).map((row) => [imageName(row), row]));
  const rows = [...images].map(([name, image]) => withOrigin(image, userRows.get(name)));
  return { images: rows, incomplete: [...incomplete] };
}

/** The names that the manifest of a saved cluster lists. */
export interface SavedImageNames extends Pick<SavedImages, 'incomplete'> {
  readonly builtImages: readonly string[];
  readonly ownImages: ReadonlySet<string>;
}

/** Writes the images of a saved cluster to a new OCI layout. */
export async function saveImages(
  layout: string,
  places: ImagePlaces,
  onNodes: readonly LayoutImage[],
  users: readonly ImageUser[] | undefined,
): Promise<SavedImageNames> {
  const stores = clusterBlobStores(places);
  const { images, incomplete } = imagesToSave(places, onNodes, stores, users);
  await stores.writeLayout(layout, images);
  const ownImages = new Set(images.map(imageName));
  const builtNames = new Set(onNodes.filter(isBuiltImage(places.layout)).map(imageName));
  return { builtImages: [...builtNames.difference(ownImages)].sort(), ownImages, incomplete };
}
