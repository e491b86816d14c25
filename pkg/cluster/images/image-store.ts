import { existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { layoutHash } from './layout-index.ts';
import { importImages } from './import-images.ts';
import { isSeeded } from './seed-images.ts';
import { removePath } from '../host/removal.ts';
import { isIntact, recordContents } from '../state/tree-contents.ts';
import { hasText } from '../state/stored-file.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

/** Unpacks the images of a layout into a runtime's new root, `directory/root`. `directory` is in the store. */
export type Unpack = (directory: string, layout: string, progress: (detail: string) => void) => Promise<void>;

const unpackForContainerd: Unpack = async (directory, layout, progress) => {
  progress('unpacking images');
  // A user's images must keep the times and extended attributes of their files.
  if (existsSync(path.join(layout, 'loaded'))) return importImages(directory, { layout });
  const cache = path.join(directory, '../..');
  // Most files of the built-in images were copied from these entries.
  const originals = (await readdir(cache))
    .filter((name) => /^rootfs$|^commands-|^busybox-/.test(name))
    .map((name) => path.join(cache, name));
  await importImages(directory, { layout, originals });
};

/**
 * A container runtime's root with every image imported and unpacked, made once for each set of images. Each node's own
 * root starts as a copy of it.
 */
export class ImageStore {
  readonly #directory: string;
  readonly #stamp: string;
  readonly #unpack: Unpack;
  constructor(directory: string, unpack = unpackForContainerd) {
    this.#directory = directory;
    this.#unpack = unpack;
    this.#stamp = path.join(directory, 'digest');
  }

  /** The root from which nodes are seeded. */
  get template(): string {
    return path.join(this.#directory, 'root');
  }

  /** Imports the layout unless the template has exactly its images. Returns the hash that identifies them. */
  async prepare(layout: string, progress: (detail: string) => void): Promise<string> {
    const digest = layoutHash(layout);
    if (hasText(this.#stamp, digest) && (await isIntact(this.#directory))) return digest;
    const fresh = path.join(this.#directory, 'fresh');
    await removePath(fresh);
    await this.#unpack(fresh, layout, progress);
    await this.install(path.join(fresh, 'root'), digest);
    return digest;
  }

  /** Moves a root into place. It has the images that `digest` identifies, and is on the disk. */
  async install(root: string, digest: string): Promise<void> {
    // The stamp is removed first and written last, so an interrupted import leaves none.
    await rm(this.#stamp, { force: true });
    await removePath(this.template);
    await mkdir(this.#directory, { recursive: true });
    await rename(root, this.template);
    await removePath(path.join(this.#directory, 'fresh'));
    await recordContents(this.#directory);
    await replaceFile(this.#stamp, digest);
  }

  /** Like `prepare`, but only if one of these roots needs the template. Loading an image outdates it. */
  async prepareFor(roots: readonly string[], layout: string, progress: (detail: string) => void): Promise<string> {
    return roots.every(isSeeded) ? layoutHash(layout) : this.prepare(layout, progress);
  }
}
