import { createHash } from 'node:crypto';
import { mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { removePath } from '../host/removal.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { fetchGroup, type RootfsBuild } from '../rootfs/build-rootfs.ts';
import { pinnedGroup } from '../rootfs/package-list.ts';
import { excludedFiles, missingUnpackTools, unpackPackages } from '../rootfs/unpack-packages.ts';
import { recordContents } from '../state/tree-contents.ts';

/** Buildah's package also has the programs of its test suite. */
const unneededFiles = [...excludedFiles, 'libexec/buildah'];

/** Returns a name for the programs that this release pins. */
export function buildahVersion(deployDirectory: string): string {
  const { pinned } = pinnedGroup(deployDirectory, 'buildah');
  return createHash('sha256').update(JSON.stringify(pinned)).digest('hex').slice(0, 12);
}

/** A host that got its nodes from the node package may have no tar or xz, but the nodes have tools for this. */
async function unpackWithNodeTools(files: readonly string[], target: string): Promise<void> {
  const exclusions = unneededFiles.map((pattern) => `--exclude='./usr/${pattern}'`).join(' ');
  const script = `
    umask 022
    for file; do
      dpkg-deb --fsys-tarfile "$file" | tar -x -C "$0" --no-same-owner --no-same-permissions ${exclusions}
    done`;
  await toolboxFor(target).mustRun(['bash', '-e', '-o', 'pipefail', '-c', script, target, ...files]);
}

/**
 * Unpacks Buildah, crun, BusyBox and their libraries to `target`. The packages pass through `build.cache`, which the
 * caller removes. The user's cache keeps them for other clusters.
 */
export async function installBuildah(target: string, build: RootfsBuild): Promise<void> {
  const files: string[] = [];
  await fetchGroup('buildah', build, undefined, (file) => files.push(file));

  const unpacked = path.join(build.cache, 'programs');
  await mkdir(unpacked, { recursive: true });
  build.progress('unpacking the packages');
  if (missingUnpackTools().length === 0) {
    await unpackPackages(files, unpacked, unneededFiles);
  } else {
    await unpackWithNodeTools(files, unpacked);
  }
  await recordContents(unpacked);
  await removePath(target);
  await rename(unpacked, target);
}
