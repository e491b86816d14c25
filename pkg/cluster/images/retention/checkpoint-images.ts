/**
 * A checkpoint's images are a directory with the file names.json, which says what each image name meant, and with hard
 * links to the blobs of the loaded images. The nodes keep their own copies, because all collectors read that file.
 */
import { readFileSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { replaceFile, syncDirectory } from '../../../base/files/replace-file.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { listDirectory } from '../../host/proc.ts';
import { holdBlobs } from '../changes/work-directory.ts';
import type { NodeImage } from '../node-images/node-runtime.ts';
import { imageName, type LayoutImage } from '../oci/layout-index.ts';
import { OciLayout } from '../oci/oci-layout.ts';
import { PushedImages } from '../registry/pushed-images.ts';
import {
  allImages,
  clusterBlobStores,
  droppedNames,
  imagesIfPresent,
  type ImagePlaces,
  loadedImages,
} from '../store/cluster-images.ts';
import type { ImageUser } from './image-users.ts';

const namesFile = 'names.json';

/** By the host name of the node. */
export type ImagesByNode = Readonly<Record<string, readonly Omit<NodeImage, 'bytes'>[]>>;

/** What all image names of a cluster mean. */
export interface ImageNames {
  readonly loaded: readonly LayoutImage[];
  /** The names of the saved cluster that no longer count. */
  readonly dropped: readonly string[];
  readonly onNodes: ImagesByNode;
  /** The tags of the local registry. */
  readonly pushed: Readonly<Record<string, string>>;
}

/** Gives some names the meaning that they have in a checkpoint. */
export interface NameRestoration {
  readonly names: readonly string[];
  readonly saved: ImageNames;
  /** The checkpoint's directory of blobs. */
  readonly blobs: string;
}

function readNames(places: ImagePlaces, id: string): ImageNames | undefined {
  const text = attempt(() => readFileSync(path.join(places.checkpoints, id, namesFile), 'utf8'), 'ENOENT');
  return text === undefined ? undefined : (JSON.parse(text) as ImageNames);
}

/** Returns a user for each ID and each digest that a node had in a checkpoint. */
export function listCheckpointUsers(places: ImagePlaces): readonly ImageUser[] {
  const images = listDirectory(places.checkpoints).flatMap((id) =>
    Object.values(readNames(places, id)?.onNodes ?? {}).flat(),
  );
  const references = new Set(images.flatMap(({ id, digestNames }) => [id, ...digestNames]));
  return [...references].map((image) => ({ image, object: 'a checkpoint', isActivePod: false }));
}

function findChangedRows(saved: readonly LayoutImage[], current: readonly LayoutImage[]): readonly string[] {
  return saved.filter((row) => !current.some((other) => sameTyped(row, other))).map(imageName);
}

/** Leaves out a tag whose image has been removed with `crictl`, unless it is one of `installableNames`. */
function findMovedTags(saved: ImagesByNode, current: ImagesByNode, installableNames: readonly string[]): string[] {
  return Object.entries(saved).flatMap(([hostname, images]) =>
    images.flatMap(({ id, tags }) => {
      const image = current[hostname]?.find((each) => each.id === id);
      return tags.filter((tag) => (image === undefined ? installableNames.includes(tag) : !image.tags.includes(tag)));
    }),
  );
}

/** The images of a cluster's checkpoints. No image command may run at the same time. */
export class CheckpointImages {
  readonly #places: ImagePlaces;
  readonly #restoreNames: (restoration: NameRestoration) => Promise<void>;
  /** `restoreNames` connects to all nodes, so it is called only if a name has changed. */
  constructor(places: ImagePlaces, restoreNames: (restoration: NameRestoration) => Promise<void>) {
    this.#places = places;
    this.#restoreNames = restoreNames;
  }

  async save(id: string, onNodes: ImagesByNode): Promise<void> {
    const places = this.#places;
    const directory = path.join(places.checkpoints, id);
    await mkdir(directory, { recursive: true });
    const loaded = loadedImages(places.layout);
    const stores = clusterBlobStores(places);
    const images = stores.images(loaded);
    await holdBlobs(directory, images, stores);
    if (images.length > 0) await syncDirectory(new OciLayout(directory).blobs);
    const pushed = await new PushedImages(places.pushed).readTags();
    const names: ImageNames = { loaded, dropped: droppedNames(places.saved), onNodes, pushed };
    await replaceFile(path.join(directory, namesFile), JSON.stringify(names));
  }

  /** An image that a node has pulled since the checkpoint stays. With `keepsNewImages`, so does a loaded one. */
  async restore(id: string, onNodes: ImagesByNode, { keepsNewImages = false } = {}): Promise<void> {
    const places = this.#places;
    const saved = readNames(places, id);
    if (saved === undefined) return;
    await new PushedImages(places.pushed).restoreTags(saved.pushed, { keepsNewTags: keepsNewImages });
    const loaded = loadedImages(places.layout);
    const dropped = droppedNames(places.saved);
    const names = new Set([
      ...findChangedRows(saved.loaded, loaded),
      ...findChangedRows(loaded, saved.loaded),
      ...dropped.filter((name) => !saved.dropped.includes(name)),
      ...saved.dropped.filter((name) => !dropped.includes(name)),
      ...findMovedTags(saved.onNodes, onNodes, allImages(places).map(imageName)),
    ]);
    if (keepsNewImages) {
      const restored = imagesIfPresent(places.saved).filter((row) => !saved.dropped.includes(imageName(row)));
      const formerNames = new Set([...saved.loaded, ...restored].map(imageName));
      for (const name of loaded.map(imageName)) {
        if (!formerNames.has(name)) names.delete(name);
      }
    }
    if (names.size === 0) return;
    const { blobs } = new OciLayout(path.join(places.checkpoints, id));
    await this.#restoreNames({ names: [...names], saved, blobs });
  }

  async removeExcept(ids: readonly string[]): Promise<void> {
    const { checkpoints } = this.#places;
    for (const id of listDirectory(checkpoints)) {
      if (!ids.includes(id)) await rm(path.join(checkpoints, id), { recursive: true, force: true });
    }
  }
}
