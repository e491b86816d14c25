import { readFile, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { importImages, type ImportOptions } from './import-images.ts';
import { imageName, layoutImages } from './layout-index.ts';
import { seedImages } from './seed-images.ts';
import type { ClusterManifest } from '../../snapshot/cluster-file.ts';
import { removePath } from '../host/removal.ts';
import { imageAliases } from '../../snapshot/image-aliases.ts';
import { hasText, pathExists } from '../state/stored-file.ts';

/** The containerd root of new nodes, the layout whose images it has, and the hash of those. */
type Template = Readonly<Record<'root' | 'layout' | 'digest', string>>;

async function buildTemplate(saved: string, base: Template, images: ImportOptions): Promise<string> {
  const target = path.join(saved, 'containerd');
  const fresh = `${target}.new`;
  if (!hasText(path.join(target, 'digest'), base.digest)) {
    await removePath(fresh);
    await seedImages(base.root, path.join(fresh, 'root'), base.digest);
    await importImages(fresh, { ...images, onlyOwnPlatform: true });
    await writeFile(path.join(fresh, 'digest'), base.digest);
    await removePath(target);
    await rename(fresh, target);
  }
  return path.join(target, 'root');
}

/**
 * Returns a function that provides a node's initial containerd root. That of a restored cluster also has the images in
 * the snapshot. They are unpacked once, into `saved/containerd`, and only the nodes that need them wait for that.
 */
export function restoredTemplates(saved: string, base: Template): (node: string) => Promise<string> {
  let building: Promise<string> | undefined;
  return async (node) => {
    const file = path.join(saved, 'manifest.json');
    if (!pathExists(file)) return base.root;
    const { builtImages, ownImages } = JSON.parse(await readFile(file, 'utf8')) as ClusterManifest;
    const aliases = imageAliases(builtImages, layoutImages(base.layout).map(imageName));
    const hasOwn = Object.values(ownImages).some((names) => names.length > 0);
    if (aliases.length === 0 && (ownImages[node] ?? []).length === 0) return base.root;
    return (building ??= buildTemplate(saved, base, {
      aliases,
      ...(hasOwn && { layout: path.join(saved, 'images') }),
    }));
  };
}
