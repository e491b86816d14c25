/** Gives the cache of an existing cluster what another cluster has already built for this release. */
import { existsSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { listDirectory, readValue } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { currentRootfs, hasUsableRootfs } from '../host/rootfs.ts';
import { isBuiltComponent } from '../images/store/built-in-images.ts';
import { imageName } from '../images/oci/layout-index.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { cacheFiles } from '../model/state/layout.ts';
import { hasBuildFor, hasSharedBuild, takeSharedCache, type Sharing } from './shared-cache.ts';

const remove = (entry: string): Promise<void> => rm(entry, { recursive: true, force: true });
const matchingNames = (directory: string, pattern: RegExp): readonly string[] =>
  listDirectory(directory).filter((name) => pattern.test(name));

async function removeMatching(directory: string, pattern: RegExp): Promise<void> {
  for (const name of matchingNames(directory, pattern)) await remove(path.join(directory, name));
}

async function moveMissing(source: string, target: string, pattern: RegExp): Promise<void> {
  for (const name of matchingNames(source, pattern)) {
    if (!existsSync(path.join(target, name))) await rename(path.join(source, name), path.join(target, name));
  }
}

/** A group of packages stays if it is the same, because the other cache may have discarded its files. */
async function adoptPackages(source: string, target: string): Promise<void> {
  await mkdir(target, { recursive: true });
  for (const group of listDirectory(source)) {
    const packageList = (debs: string): string => readValue(path.join(debs, group, '.complete'));
    if (packageList(source) !== packageList(target)) await remove(path.join(target, group));
  }
  await moveMissing(source, target, /./);
}

/** Takes the references from which new nodes are seeded. */
async function adoptUnpackedImages(source: string, target: string): Promise<void> {
  await removePath(cacheFiles.containerd.pathIn(target));
  for (const entry of [cacheFiles.treeStore, cacheFiles.sharedTemplate, cacheFiles.containerd]) {
    await rename(entry.pathIn(source), entry.pathIn(target));
  }
}

/** The images that the user has loaded stay. */
async function adoptImages(source: OciLayout, target: OciLayout): Promise<void> {
  await target.withLock(async () => {
    await target.removeDamagedRefs();
    const images = await source.refs();
    await target.copyImages(source, images);
    const names = new Set(images.map(imageName));
    await target.removeRefs((image) => isBuiltComponent(image) && !names.has(imageName(image)));
    await target.writeIndex();
  });
}

/**
 * Does nothing unless only the user's cache has a build of this bundle. The builders then check each entry, as they do
 * for a new cluster. The cluster's root filesystem stays, because its nodes may be running on it.
 */
export async function adoptSharedBuild(cache: string, bundle: string, sharing: Sharing): Promise<void> {
  const hasOwnBuild = existsSync(currentRootfs(cache)) && (await hasBuildFor(cache, bundle));
  if (!existsSync(cache) || hasOwnBuild || !(await hasSharedBuild(bundle))) return;
  // Another process can replace the user's cache at any time.
  const copy = path.join(cache, '.build-shared');
  await remove(copy);
  try {
    await takeSharedCache(copy, bundle, sharing);
    const layout = new OciLayout(cacheFiles.layout.pathIn(copy));
    const isIntact = (await hasUsableRootfs(copy)) && (await layout.removeDamagedRefs());
    if (!isIntact) return;

    if (cacheFiles.treeStore.existsIn(copy)) await adoptUnpackedImages(copy, cache);
    await moveMissing(copy, cache, /^(rootfs|busybox)-/);
    await adoptPackages(cacheFiles.debs.pathIn(copy), cacheFiles.debs.pathIn(cache));
    // These describe the images, so they are absent while the images change.
    const imageFiles = /\.inputs$|^coxswain-base\.tar/;
    await removeMatching(cache, imageFiles);
    await adoptImages(layout, new OciLayout(cacheFiles.layout.pathIn(cache)));
    await moveMissing(copy, cache, imageFiles);
    // The commands come last, because they mark the cache as having this build.
    await removeMatching(cache, /^commands-/);
    await moveMissing(copy, cache, /^commands-/);
  } finally {
    await remove(copy);
  }
}
