import { existsSync } from 'node:fs';
import { readdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { layoutHash } from './layout-index.ts';
import { importImages } from './import-images.ts';
import { linkDuplicates } from './link-duplicates.ts';
import { isSeeded, seedImages } from './seed-images.ts';
import { removePath } from '../host/removal.ts';
import { isIntact, recordContents } from '../state/tree-contents.ts';
import { hasText } from '../state/stored-file.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

const snapshots = 'io.containerd.snapshotter.v1.overlayfs/snapshots';

/**
 * A containerd root with every image imported and unpacked, made once for each set of images. Each
 * node's own root starts as a copy of it.
 */
export class ImageStore {
  readonly #directory: string;
  constructor(directory: string) {
    this.#directory = directory;
  }

  /** The containerd root from which nodes are seeded. */
  get template(): string {
    return path.join(this.#directory, 'root');
  }

  /** Imports the layout unless the template has exactly its images. Returns the hash that identifies them. */
  async prepare(layout: string, progress: (detail: string) => void): Promise<string> {
    const digest = layoutHash(layout);
    const stamp = path.join(this.#directory, 'digest');
    if (hasText(stamp, digest) && (await isIntact(this.#directory))) return digest;
    progress('unpacking images');
    const fresh = path.join(this.#directory, 'fresh');
    await removePath(fresh);
    await importImages(fresh, { layout });
    // A user's images must keep the times and extended attributes of their files.
    if (!existsSync(path.join(layout, 'loaded')))
      await linkDuplicates(path.join(fresh, 'root', snapshots), await this.#originals());
    // The stamp is removed first and written last, so an interrupted import leaves none.
    await rm(stamp, { force: true });
    await removePath(this.template);
    await rename(path.join(fresh, 'root'), this.template);
    await removePath(fresh);
    await recordContents(this.#directory);
    await replaceFile(stamp, digest);
    return digest;
  }

  /** The entries of the cache from which most files of the built-in images were copied. */
  async #originals(): Promise<readonly string[]> {
    const cache = path.dirname(this.#directory);
    return (await readdir(cache))
      .filter((name) => /^rootfs$|^commands-|^busybox-/.test(name))
      .map((name) => path.join(cache, name));
  }

  /** Like `prepare`, but only if one of these containerd roots needs the template. Loading an image outdates it. */
  async prepareFor(roots: readonly string[], layout: string, progress: (detail: string) => void): Promise<string> {
    return roots.every(isSeeded) ? layoutHash(layout) : this.prepare(layout, progress);
  }

  /** `template` is called only if the node has no images yet. */
  async seed(
    root: string,
    digest: string,
    template = (): Promise<string> => Promise.resolve(this.template),
  ): Promise<void> {
    await seedImages(template, root, digest);
  }
}
