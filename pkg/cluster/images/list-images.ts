import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { withoutTag } from '../../cri/client/image-name.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { listDirectory } from '../host/proc.ts';
import { blobsOfImage } from './oci/blob-stores.ts';
import { builtInIdsOnNode, isComponentImage } from './store/built-in-images.ts';
import { allImages, clusterBlobStores, loadedImages, savedImages, type ImagePlaces } from './store/cluster-images.ts';
import {
  digestName,
  digestOfName,
  fullImageName,
  imageName,
  isImageId,
  isPulledImage,
  topDigest,
  type LayoutImage,
} from './oci/layout-index.ts';
import type { NodeImage } from './node-images/node-runtime.ts';
import { readReplacedBuilds } from './retention/replaced-builds.ts';

/** `replaced` is a build that has lost its tag, and goes when no pod needs it. */
export type ImageSourceKind = 'loaded' | 'restored' | 'pulled' | 'replaced' | 'built-in';

/** One name of an image. */
export interface ListedImage {
  /** The full name with a tag. An image without a tag has a digest instead, or only its ID. */
  readonly name: string;
  readonly id: string;
  /** Pods can name the image by this digest. */
  readonly digest: string | undefined;
  /** The size of its blobs, which may be compressed, and may be shared with other images. */
  readonly bytes: number;
  readonly source: ImageSourceKind;
  /** The nodes that have the image under this name. */
  readonly nodes: readonly string[];
}

/** Returns the names under which a node's image is listed. A digest is left out if its repository has a tag. */
function visibleNames({ id, tags, digestNames }: NodeImage): readonly string[] {
  const taggedRepositories = new Set(tags.map(withoutTag));
  const names = [...tags, ...digestNames.filter((name) => !taggedRepositories.has(withoutTag(name)))];
  return names.length === 0 ? [id] : names;
}

/** Returns the images that the cluster's registry has. */
function registryImages(places: ImagePlaces): readonly ListedImage[] {
  const stores = clusterBlobStores(places);
  const loaded = new Set(loadedImages(places.layout).map(imageName));
  const restored = new Set(savedImages(places.saved).map(imageName));
  const rows = allImages(places);
  const tagged = rows.filter((row) => digestOfName(imageName(row)) === undefined);
  const digestNamesOfTags = new Set(tagged.map((row) => digestName(imageName(row), topDigest(row))));
  const sourceKind = (row: LayoutImage): ImageSourceKind => {
    if (loaded.has(imageName(row))) return isPulledImage(row) ? 'pulled' : 'loaded';
    return restored.has(imageName(row)) ? 'restored' : 'built-in';
  };
  return rows
    .filter((row) => !digestNamesOfTags.has(imageName(row)))
    .map((row) => {
      const name = imageName(row);
      const image = stores.image(row);
      const blobs = image === undefined ? [] : blobsOfImage(image);
      return {
        name,
        id: image?.config.digest ?? '',
        digest: topDigest(row),
        bytes: blobs.reduce((sum, { size = 0 }) => sum + size, 0),
        source: sourceKind(row),
        nodes: [],
      };
    });
}

/** Returns the images of a cluster's registry and of its nodes, by name. */
export function listImages(
  places: ImagePlaces,
  onNodes: ReadonlyMap<string, readonly NodeImage[]>,
): readonly ListedImage[] {
  const replacedIds = new Set(readReplacedBuilds(places.replaced).map(({ id }) => id));
  const listed = new Map(registryImages(places).map((image) => [`${image.name} ${image.id}`, image]));
  const builtInIds = new Set(
    listDirectory(places.nodes).flatMap((node) =>
      Object.values(builtInIdsOnNode(path.join(places.nodes, node))).flat(),
    ),
  );
  const sourceOnNode = (name: string, { id, tags }: NodeImage): ImageSourceKind => {
    if (replacedIds.has(id) && !tags.includes(name)) return 'replaced';
    return isComponentImage(name) || builtInIds.has(id) ? 'built-in' : 'pulled';
  };
  for (const [hostname, images] of onNodes) {
    for (const image of images) {
      const { id, bytes, digestNames } = image;
      for (const name of visibleNames(image)) {
        const digest = digestOfName(digestNames.find((each) => withoutTag(each) === withoutTag(name)) ?? '');
        const key = `${name} ${id}`;
        const row = listed.get(key) ?? { name, id, digest, bytes, source: sourceOnNode(name, image), nodes: [] };
        listed.set(key, { ...row, nodes: [...row.nodes, hostname] });
      }
    }
  }
  return [...listed.values()].sort((a, b) => Number(a.name > b.name) - Number(a.name < b.name));
}

/** Returns the rows that a name, a digest or an ID means. Throws if there are none. */
export function findImages(images: readonly ListedImage[], reference: string): readonly ListedImage[] {
  const name = fullImageName(reference);
  const byName = images.filter(
    (image) => image.name === name || (image.digest !== undefined && digestName(image.name, image.digest) === name),
  );
  if (byName.length > 0) return byName;
  const prefix = `sha256:${reference.replace(/^sha256:/, '')}`;
  const byId = isImageId(reference) ? images.filter(({ id }) => id.startsWith(prefix)) : [];
  const ids = new Set(byId.map(({ id }) => id));
  if (ids.size === 1) return byId;
  const problem = ids.size === 0 ? `the cluster has no image ${reference}` : `several images have the ID ${reference}`;
  throw new ClusterError('bad-file', problem, advice`run ${coxswain('image list', '--all')} to see the names and IDs`);
}
