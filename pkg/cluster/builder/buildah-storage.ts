/** Reads the lists of Buildah's storage. `buildah images` lacks the layers, and would slow down every build. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';

/** The result of a build step, or a base image. */
export interface BuildahImage {
  readonly id: string;
  readonly names?: readonly string[];
  /** The ID of its top layer. */
  readonly layer?: string;
  /** Has the digests of its manifest and of the index above that. */
  readonly 'big-data-digests'?: Readonly<Record<string, string>>;
}

export interface BuildahLayer {
  readonly id: string;
  readonly parent?: string;
  /** The digest and the size of the uncompressed archive. */
  readonly 'diff-digest'?: string;
  readonly 'diff-size'?: number;
  /** The digest of the blob that it was pulled as. */
  readonly 'compressed-diff-digest'?: string;
  readonly compression?: number;
}

/** The value of `compression` for gzip. */
export const gzipCompression = 2;

export interface StorageContents {
  readonly images: readonly BuildahImage[];
  readonly layers: readonly BuildahLayer[];
}

function readList<Item>(storage: string, name: string): readonly Item[] {
  return attempt(() => JSON.parse(readFileSync(path.join(storage, name), 'utf8')) as readonly Item[] | null) ?? [];
}

export function readStorage(storage: string): StorageContents {
  return {
    images: readList(storage, 'overlay-images/images.json'),
    layers: readList(storage, 'overlay-layers/layers.json'),
  };
}

/** Returns an image's architecture, in GOARCH notation. */
export function storedArchitecture(storage: string, { id }: BuildahImage): string | undefined {
  // The name of the file encodes the digest of the configuration, which is the ID.
  const file = path.join(storage, 'overlay-images', id, `=${btoa(`sha256:${id}`)}`);
  return attempt(() => (JSON.parse(readFileSync(file, 'utf8')) as { readonly architecture?: string }).architecture);
}

/** Whether a build is running, or was killed. */
export function hasContainers(storage: string): boolean {
  return ['containers', 'volatile-containers'].some(
    (name) => readList(storage, `overlay-containers/${name}.json`).length > 0,
  );
}

/** Returns an image's layers, from the top down. */
export function layersOf(image: BuildahImage, layersById: ReadonlyMap<string, BuildahLayer>): readonly BuildahLayer[] {
  const layers: BuildahLayer[] = [];
  for (let layer = layersById.get(image.layer ?? ''); layer !== undefined; layer = layersById.get(layer.parent ?? '')) {
    layers.push(layer);
  }
  return layers;
}
