import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { builtImages, imagesHash, type LayoutImage } from '../oci/layout-index.ts';
import { importImages } from './import-images.ts';
import { isSeeded } from './seed-images.ts';
import { removePath } from '../../host/removal.ts';
import { isIntact, recordContents } from '../../model/state/tree-contents.ts';
import { hasText } from '../../model/state/stored-file.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { referencedEntry } from '../../model/state/tree-reference.ts';

/** How one container runtime gets its images. */
export interface Unpacker {
  /** Returns the images of a layout that the template has. */
  readonly select: (layout: string) => readonly LayoutImage[];
  /** Unpacks those into the runtime's new root, `directory/root`. `directory` is in the store. */
  readonly unpack: (directory: string, layout: string, progress: (detail: string) => void) => Promise<void>;
}

async function unpackForContainerd(
  directory: string,
  layout: string,
  progress: (detail: string) => void,
): Promise<void> {
  progress('unpacking images');
  const images = builtImages(layout);
  const cache = path.join(directory, '../..');
  // Most files of the built-in images were copied from these entries.
  const originals = (await readdir(cache))
    .filter((name) => /^rootfs$|^commands-|^busybox-/.test(name))
    .map((name) => path.join(cache, name));
  await importImages(directory, { layout, images, originals });
}

/** Loaded images are not in this template, so a load does not outdate it. See node-template.ts. */
const containerdUnpacker: Unpacker = { select: builtImages, unpack: unpackForContainerd };

/**
 * A container runtime's root with images imported and unpacked, made once for each set of images. Each node's own
 * root starts as a copy of it.
 */
export class ImageStore {
  readonly #directory: string;
  readonly #stamp: string;
  readonly #unpacker: Unpacker;
  constructor(directory: string, unpacker = containerdUnpacker) {
    this.#directory = directory;
    this.#unpacker = unpacker;
    this.#stamp = path.join(directory, 'digest');
  }

  /** The root from which nodes are seeded. */
  get template(): string {
    return path.join(this.#directory, 'root');
  }

  /** Imports the layout unless the template has exactly its images. Returns the hash that identifies them. */
  async prepare(layout: string, progress: (detail: string) => void): Promise<string> {
    const digest = imagesHash(this.#unpacker.select(layout));
    if (hasText(this.#stamp, digest) && (await isIntact(this.#directory))) return digest;
    await this.#dropReference();
    const fresh = path.join(this.#directory, 'fresh');
    await removePath(fresh);
    await this.#unpacker.unpack(fresh, layout, progress);
    await this.install(path.join(fresh, 'root'), digest);
    return digest;
  }

  /** Moves a root into place. It has the images that `digest` identifies, and is on the disk. */
  async install(root: string, digest: string): Promise<void> {
    await this.#dropReference();
    // The stamp is removed first and written last, so an interrupted import leaves none.
    await rm(this.#stamp, { force: true });
    await removePath(this.template);
    await mkdir(this.#directory, { recursive: true });
    await rename(root, this.template);
    await removePath(path.join(this.#directory, 'fresh'));
    await recordContents(this.#directory);
    await replaceFile(this.#stamp, digest);
  }

  /** Other clusters use the tree behind a reference, so it must not change. */
  async #dropReference(): Promise<void> {
    if (referencedEntry(this.#directory) !== undefined) await rm(this.#directory);
  }

  /** Like `prepare`, but only if one of these roots needs the template. */
  async prepareFor(roots: readonly string[], layout: string, progress: (detail: string) => void): Promise<string> {
    return roots.every(isSeeded) ? imagesHash(this.#unpacker.select(layout)) : this.prepare(layout, progress);
  }
}
