import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { importImages } from './import-images.ts';
import { imageName, layoutImages } from './layout-index.ts';
import { seedImages } from './seed-images.ts';
import type { ClusterManifest } from '../../snapshot/cluster-file.ts';
import { removePath } from '../host/removal.ts';
import { imageAliases, type Alias } from '../../snapshot/image-aliases.ts';
import { pathExists } from '../state/stored-file.ts';

/**
 * The images of a restored cluster: those that this installation builds, and those in the snapshot. They are unpacked
 * once, into `saved/containerd`, and only the nodes that need them wait for that.
 */
export class RestoredImages {
  readonly #directory: string;
  readonly #base: string;
  readonly #layout: string;
  #building: Promise<string> | undefined;
  /** `base` is the containerd root of new nodes, with the images of `layout`. */
  constructor(folder: string, base: string, layout: string) {
    this.#directory = folder;
    this.#base = base;
    this.#layout = layout;
  }

  /** Returns the containerd root that a node starts from. */
  async templateFor(node: string, digest: string): Promise<string> {
    const file = path.join(this.#directory, 'manifest.json');
    if (!pathExists(file)) return this.#base;
    const { builtImages, ownImages } = JSON.parse(await readFile(file, 'utf8')) as ClusterManifest;
    const aliases = imageAliases(builtImages, layoutImages(this.#layout).map(imageName));
    const hasOwn = Object.values(ownImages).some((names) => names.length > 0);
    if (aliases.length === 0 && (ownImages[node] ?? []).length === 0) return this.#base;
    return (this.#building ??= this.#build(digest, aliases, hasOwn));
  }

  async #build(digest: string, aliases: readonly Alias[], hasOwn: boolean): Promise<string> {
    const [target, fresh] = ['containerd', 'containerd.new'].map((name) => path.join(this.#directory, name)) as [
      string,
      string,
    ];
    const [root, stamp] = [path.join(target, 'root'), path.join(target, 'digest')];
    if (existsSync(stamp) && (await readFile(stamp, 'utf8')) === digest) return root;
    await removePath(fresh);
    await mkdir(fresh, { recursive: true });
    await seedImages(this.#base, path.join(fresh, 'root'), digest);
    const images = hasOwn ? { layout: path.join(this.#directory, 'images') } : {};
    await importImages(fresh, { ...images, aliases, onlyOwnPlatform: true });
    await writeFile(path.join(fresh, 'digest'), digest);
    await removePath(target);
    await rename(fresh, target);
    return root;
  }
}
