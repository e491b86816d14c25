import { createHash } from 'node:crypto';
import { rename } from 'node:fs/promises';
import path from 'node:path';
import { removePath } from '../host/removal.ts';
import { addPackages, type RootfsBuild } from '../rootfs/build-rootfs.ts';
import { pinnedGroup } from '../rootfs/package-list.ts';
import { recordContents } from '../state/tree-contents.ts';

/** Returns a name for the programs that this release pins. */
export function buildahVersion(deployDirectory: string): string {
  const { pinned } = pinnedGroup(deployDirectory, 'buildah');
  return createHash('sha256').update(JSON.stringify(pinned)).digest('hex').slice(0, 12);
}

/**
 * Unpacks Buildah, crun, BusyBox and their libraries to `target`. The packages pass through `build.cache`, which the
 * caller removes. The user's cache keeps them for other clusters.
 */
export async function installBuildah(target: string, build: RootfsBuild): Promise<void> {
  const unpacked = path.join(build.cache, 'programs');
  await addPackages('buildah', unpacked, build);
  await recordContents(unpacked);
  await removePath(target);
  await rename(unpacked, target);
}
