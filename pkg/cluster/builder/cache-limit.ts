/** Decides what the build cache drops. It does no I/O. */
import { layersOf, type StorageContents, type BuildahLayer } from './buildah-storage.ts';

/** A directory that is kept or removed as a whole: the copy of a context, or the cache mounts. */
export interface CachedTree {
  readonly bytes: number;
  readonly usedMs: number;
}

export interface CacheUsage {
  /** When a build last used each image, by ID. */
  readonly images: Readonly<Record<string, number>>;
  /** By their paths in the cache. */
  readonly trees: Readonly<Record<string, CachedTree>>;
}

export interface CacheEviction {
  /** The IDs of images, each before the images that it is based on. */
  readonly images: readonly string[];
  readonly trees: readonly string[];
  /** Whether the whole storage goes, because nothing in it is kept. */
  readonly emptiesStorage: boolean;
}

/** An estimate for the manifest, the configuration and the directories of an image. */
const imageBytes = 16 * 1024;
/** Buildah looks at every image in every step, so old ones slow down a build, however small they are. */
export const imagesMax = 400;

const bytesOf = (layers: readonly BuildahLayer[]): number =>
  layers.reduce((sum, layer) => sum + (layer['diff-size'] ?? 0), 0);

/** Keeps the most recently used images and trees that fit into `bytesMax`. A shared layer counts once. */
export function planEviction(storage: StorageContents, usage: CacheUsage, bytesMax: number): CacheEviction {
  const layersById = new Map(storage.layers.map((layer) => [layer.id, layer]));
  const images = storage.images.map((image) => ({ id: image.id, layers: layersOf(image, layersById) }));

  // A base image is in use whenever an image that is based on it is.
  const layerUsedMs = new Map<BuildahLayer | undefined, number>();
  for (const { id, layers } of images) {
    for (const layer of layers) {
      layerUsedMs.set(layer, Math.max(layerUsedMs.get(layer) ?? 0, usage.images[id] ?? 0));
    }
  }
  const isBase = new Set(storage.images.filter(({ names = [] }) => names.length > 0).map(({ id }) => id));
  const usedMsOf = ({ id, layers }: (typeof images)[number]): number =>
    (isBase.has(id) ? layerUsedMs.get(layers[0]) : usage.images[id]) ?? 0;
  const candidates = [
    ...images.map((image) => ({ ...image, kind: 'image', bytes: imageBytes, usedMs: usedMsOf(image) })),
    ...Object.entries(usage.trees).map(([id, tree]) => ({ ...tree, kind: 'tree', id, layers: [] })),
  ].sort((a, b) => b.usedMs - a.usedMs);

  // An interrupted pull leaves layers without an image. Buildah reuses them, but has no command that removes them.
  const orphanBytes = bytesOf(storage.layers.filter((layer) => !layerUsedMs.has(layer)));
  const hasTooManyOrphans = orphanBytes > bytesMax / 2;
  let freeBytes = hasTooManyOrphans ? bytesMax : bytesMax - orphanBytes;
  let freeImages = hasTooManyOrphans ? 0 : imagesMax;
  const keptLayers = new Set<BuildahLayer>();
  const dropped: typeof candidates = [];
  for (const candidate of candidates) {
    const isImage = candidate.kind === 'image';
    const bytes = candidate.bytes + bytesOf(candidate.layers.filter((layer) => !keptLayers.has(layer)));
    if (bytes > freeBytes || (isImage && freeImages === 0)) {
      dropped.push(candidate);
      continue;
    }
    freeBytes -= bytes;
    freeImages -= Number(isImage);
    candidate.layers.forEach((layer) => keptLayers.add(layer));
  }

  const droppedImages = new Set(dropped.filter(({ kind }) => kind === 'image').map(({ id }) => id));
  return {
    // The storage lists images in the order of their creation.
    images: images
      .map(({ id }) => id)
      .filter((id) => droppedImages.has(id))
      .reverse(),
    trees: dropped.filter(({ kind }) => kind === 'tree').map(({ id }) => id),
    emptiesStorage: hasTooManyOrphans || (images.length > 0 && droppedImages.size === images.length),
  };
}
