import { readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { isJsonObject, parseJsonObject, type JsonObject } from '../../../base/json.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { imageName, topDigest, type LayoutImage } from './layout-index.ts';
import { OciLayout, type StoredLayer } from './oci-layout.ts';
import {
  blobFile,
  childrenOf,
  hostPlatform,
  indexDepthMax,
  isDigest,
  manifestBytesMax,
  mediaTypeOf,
  readOciManifest,
  type Descriptor,
  type OciManifest,
} from './oci.ts';
import { preferredManifests } from './platforms.ts';

/** An image for one platform, all of whose blobs are on the disk. */
export interface StoredImage {
  /** The full name, such as docker.io/library/app:1. */
  readonly name: string;
  /** The indexes above the manifest, the outermost first. Registries know the image by the outermost digest. */
  readonly indexes: readonly Descriptor[];
  readonly manifest: Descriptor;
  /** Its digest is what runtimes show as the image's ID. */
  readonly config: Descriptor;
  readonly layers: readonly StoredLayer[];
}

/** Returns the descriptor that an image's name refers to. */
export function targetOfImage({ indexes, manifest }: Pick<StoredImage, 'indexes' | 'manifest'>): Descriptor {
  return indexes[0] ?? manifest;
}

/** Returns all blobs of an image. Each comes before the blobs that it refers to. */
export function blobsOfImage({ indexes, manifest, config, layers }: StoredImage): readonly Descriptor[] {
  return [...indexes, manifest, config, ...layers.map(({ descriptor }) => descriptor)];
}

/** Directories that have blobs under their digests: those of OCI layouts, and the content stores of nodes. */
export class BlobStores {
  readonly #directories: readonly string[];
  constructor(directories: readonly string[]) {
    this.#directories = directories;
  }

  /** Returns the first file of a blob. If `size` is given, a truncated file does not count. */
  find({ digest, size }: Pick<Descriptor, 'digest' | 'size'>): string | undefined {
    return this.#directories
      .map((directory) => blobFile(directory, digest))
      .find((file) => {
        const stats = statSync(file, { throwIfNoEntry: false });
        return stats?.isFile() === true && stats.size === (size ?? stats.size);
      });
  }

  /** Like `find`, but throws if there is no such file. */
  require(blob: Pick<Descriptor, 'digest' | 'size'>, name: string): string {
    const file = this.find(blob);
    if (file !== undefined) return file;
    const problem = `blob ${blob.digest} of the image ${name} is missing`;
    throw new ClusterError('command-failed', problem, 'load the image again');
  }

  manifest(digest: string): OciManifest | undefined {
    const file = this.find({ digest });
    return file === undefined ? undefined : readOciManifest(file);
  }

  /** Returns a manifest or an index, and all blobs below it. The platforms that are absent are skipped. */
  blobsBelow({ digest }: Descriptor, depth = 0): readonly Descriptor[] {
    const manifest = (depth > indexDepthMax ? undefined : this.manifest(digest)) ?? {};
    const children = childrenOf(manifest);
    if (manifest.manifests === undefined) return [{ digest }, ...children];
    const platforms = children.filter((child) => this.find({ digest: child.digest }) !== undefined);
    return [{ digest }, ...platforms.flatMap((platform) => this.blobsBelow(platform, depth + 1))];
  }

  /**
   * Returns whether the stores have all blobs of an image. A node does not download a layer that it has already
   * unpacked, so no store has the blob if that layer first arrived with another compression, as from `docker save`.
   */
  isComplete(image: LayoutImage): boolean {
    return this.blobsBelow(image).every((blob) => this.find(blob) !== undefined);
  }

  /** Returns the image that a row of a layout names. Returns undefined if it is incomplete or invalid. */
  image(row: LayoutImage): StoredImage | undefined {
    const top = topDigest(row);
    return this.#imageBelow(top === row.digest ? row : { digest: top }, imageName(row), []);
  }

  /** Leaves out the rows for which `image` returns undefined. */
  images(rows: readonly LayoutImage[]): readonly StoredImage[] {
    return rows.flatMap((row) => this.image(row) ?? []);
  }

  #imageBelow({ digest, mediaType }: Descriptor, name: string, indexes: Descriptor[]): StoredImage | undefined {
    const file = this.find({ digest });
    const content = file === undefined ? undefined : readOciManifest(file);
    if (file === undefined || content === undefined || indexes.length > indexDepthMax) return undefined;
    const size = statSync(file).size;
    const descriptor = { mediaType: content.mediaType ?? mediaType ?? mediaTypeOf(content), digest, size };
    for (const child of preferredManifests(content.manifests ?? [], hostPlatform().architecture)) {
      const image = this.#imageBelow(child, name, [...indexes, descriptor]);
      if (image !== undefined) return image;
    }
    const { config, layers = [] } = content;
    if (config === undefined || !layers.every((layer) => this.find(layer) !== undefined)) return undefined;
    const diffIds = diffIdsOfConfig(this.#config(config));
    if (diffIds?.length !== layers.length) return undefined;
    const storedLayers = layers.map((layer, index) => ({ descriptor: layer, diffId: diffIds[index] ?? '' }));
    return { name, indexes, manifest: descriptor, config, layers: storedLayers };
  }

  #config(config: Descriptor): JsonObject | undefined {
    const file = this.find(config);
    if (file === undefined || statSync(file).size > manifestBytesMax) return undefined;
    return parseJsonObject(readFileSync(file, 'utf8'));
  }

  /** Returns it in GOARCH notation. */
  architecture({ config }: StoredImage): string {
    const architecture = this.#config(config)?.['architecture'];
    return typeof architecture === 'string' ? architecture : hostPlatform().architecture;
  }

  /** Writes an OCI layout with these images, whose blobs are hard links if possible. */
  async writeLayout(directory: string, images: readonly LayoutImage[]): Promise<void> {
    const layout = new OciLayout(directory);
    for (const image of images) {
      for (const blob of this.blobsBelow(image))
        await layout.linkBlob(this.require(blob, imageName(image)), blob.digest);
    }
    const rows = images.map((image) => ({
      mediaType: image.mediaType ?? mediaTypeOf(layout.manifest(image.digest) ?? {}),
      digest: image.digest,
      size: statSync(blobFile(layout.blobs, image.digest)).size,
      annotations: image.annotations ?? {},
    }));
    await layout.writeIndex(rows);
  }
}

/** Returns the directories in which a layout keeps its blobs, and the indexes of its loaded images. */
export function blobDirectories(layout: string): readonly string[] {
  return [path.join(layout, 'blobs/sha256'), path.join(layout, 'indexes')];
}

/** Returns the digests of the uncompressed layers that an image's configuration lists, unless they are invalid. */
export function diffIdsOfConfig(config: unknown): readonly string[] | undefined {
  const rootfs = isJsonObject(config) ? config['rootfs'] : undefined;
  if (!isJsonObject(rootfs)) return undefined;
  const diffIds: unknown = rootfs['diff_ids'] ?? [];
  return Array.isArray(diffIds) && diffIds.every(isDigest) ? diffIds : undefined;
}
