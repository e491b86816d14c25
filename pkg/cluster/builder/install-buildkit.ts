import { createHash } from 'node:crypto';
import { mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import type { Progress } from '../model/contracts/progress.ts';
import { listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { scriptCommand } from '../host/shell-script.ts';
import { fetchGroup, type RootfsBuild } from '../rootfs/build-rootfs.ts';
import { pinnedGroup } from '../rootfs/package-list.ts';
import { shareBuildPrograms } from '../rootfs/shared-cache.ts';
import { excludedFiles, missingUnpackTools, unpackPackages } from '../rootfs/unpack-packages.ts';
import { cacheFiles } from '../model/state/layout.ts';
import { isIntact, recordContents } from '../model/state/tree-contents.ts';
import { cacheParts, type BuildCache } from './build-cache.ts';

/** The clients, below the directory of the programs. */
export const dockerClients = {
  docker: 'usr/bin/docker',
  buildx: 'usr/libexec/docker/cli-plugins/docker-buildx',
} as const;

/** Returns a name for the programs that this release pins. */
export function buildKitVersion(deployDirectory: string): string {
  const { pinned } = pinnedGroup(deployDirectory, 'buildkit');
  return createHash('sha256').update(JSON.stringify(pinned)).digest('hex').slice(0, 12);
}

/** A host that got its nodes from the node package may have no tar or xz, but the nodes have tools for this. */
async function unpackWithNodeTools(files: readonly string[], target: string): Promise<void> {
  const exclusions = excludedFiles.map((pattern) => `--exclude=./usr/${pattern}`);
  await toolboxFor(target).mustRun(scriptCommand('unpack-debs.sh', [...exclusions, target, ...files]));
}

/**
 * Unpacks dockerd, which contains BuildKit, and its clients to `target`. The packages pass through `build.cache`, which
 * the caller removes. The user's cache keeps them for other clusters.
 */
export async function installBuildKit(target: string, build: RootfsBuild): Promise<void> {
  build.progress('downloading from Debian');
  await fetchGroup('buildkit', build);
  // If Debian has replaced the pinned packages, this has their successors.
  const debs = path.join(cacheFiles.debs.pathIn(build.cache), 'buildkit');
  const files = listDirectory(debs)
    .filter((name) => name.endsWith('.deb'))
    .map((name) => path.join(debs, name));

  const unpacked = path.join(build.cache, 'programs');
  await mkdir(unpacked, { recursive: true });
  build.progress('unpacking');
  if (missingUnpackTools().length === 0) {
    await unpackPackages(files, unpacked, excludedFiles);
  } else {
    await unpackWithNodeTools(files, unpacked);
  }
  await recordContents(unpacked);
  await removePath(target);
  await rename(unpacked, target);
}

export interface BuilderSetup extends Pick<RootfsBuild, 'deployDirectory' | 'caFiles' | 'signal'> {
  readonly progress: Progress;
}

/** Repairs the cache, and gives it the programs unless it has them. Returns their directory. */
export function prepareBuilder(cache: BuildCache, setup: BuilderSetup): Promise<string> {
  const { deployDirectory, caFiles, progress, signal } = setup;
  const programs = cache.pathOf(cacheParts.programs, buildKitVersion(deployDirectory));
  const install = (detail: (text: string) => void): Promise<void> =>
    cache.withDirectory((directory) =>
      installBuildKit(programs, { cache: directory, deployDirectory, caFiles, signal, progress: detail }),
    );
  return cache.locked(async () => {
    await cache.repair();
    if (!(await isIntact(programs))) {
      await shareBuildPrograms(programs, () => progress.loggedPhase("BuildKit's packages", install), signal);
    }
    return programs;
  }, signal);
}
