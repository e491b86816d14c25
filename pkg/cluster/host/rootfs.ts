import { existsSync } from 'node:fs';
import { readdir, readlink, rename, rm, symlink } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { hostArchitecture } from './architecture.ts';
import { isDeclared, portableBuildNames, unpackedBuildNames, cacheFiles } from '../model/state/layout.ts';
import { hasContent } from '../model/state/stored-file.ts';
import { isIntact, checkContents, recordContents } from '../model/state/tree-contents.ts';

/** In a cache: a symbolic link to the directory `rootfs-ID` that nodes boot from. */
export function currentRootfs(cache: string): string {
  return cacheFiles.rootfs.pathIn(cache);
}

/** Returns the command that runs one of a root filesystem's programs on the host, with that filesystem's libraries. */
export function withOwnLibraries(rootfs: string, program: string): readonly [string, ...string[]] {
  const { triplet, loader } = hostArchitecture();
  // The loader splits this path at colons before it expands $ORIGIN, so the root filesystem's path may contain them.
  const libraries = `$ORIGIN/../lib/${triplet}`;
  return [path.join(rootfs, 'usr/lib', triplet, loader), '--library-path', libraries, path.join(rootfs, program)];
}

/**
 * Returns the names of a cache's build outputs. They exclude the images that a user pulled, and the earlier root
 * filesystems that a cluster keeps while its nodes run on them.
 */
export async function buildEntries(cache: string, scope: 'portable' | 'all'): Promise<readonly string[]> {
  const current = await readlink(currentRootfs(cache)).catch(() => undefined);
  return (await readdir(cache)).filter(
    (name) => name === current || portableBuildNames.test(name) || (scope === 'all' && unpackedBuildNames.test(name)),
  );
}

export function hasRootfs(cache: string, id: string): Promise<boolean> {
  return isIntact(path.join(cache, `rootfs-${id}`));
}

/** Whether the current root filesystem exists, and is not known to be damaged. */
export async function hasUsableRootfs(cache: string): Promise<boolean> {
  const name = await readlink(currentRootfs(cache)).catch(() => cacheFiles.rootfs.name);
  const state = await checkContents(path.resolve(cache, name));
  const [loader] = withOwnLibraries(currentRootfs(cache), '');
  return state === 'unknown' ? hasContent(loader) : state === 'intact';
}

/**
 * Makes the root filesystem `id` the current one. `fill` is called with a new directory unless an intact one exists.
 * Earlier ones stay, because nodes may be running on them.
 */
export async function installRootfs(
  cache: string,
  id: string,
  fill: (directory: string) => Promise<void>,
): Promise<void> {
  const directory = path.join(cache, `rootfs-${id}`);
  if (!(await hasRootfs(cache, id))) {
    await rm(`${directory}.new`, { recursive: true, force: true });
    await fill(`${directory}.new`);
    await recordContents(`${directory}.new`);
    if (existsSync(directory)) await rename(directory, `${directory}.former-${Date.now()}`);
    await rename(`${directory}.new`, directory);
  }
  await selectRootfs(cache, id);
}

/** Makes an existing root filesystem the current one. */
export async function selectRootfs(cache: string, id: string): Promise<void> {
  const link = currentRootfs(cache);
  const name = `rootfs-${id}`;
  if ((await readlink(link).catch(() => undefined)) === name) return;
  await rm(`${link}.new`, { force: true });
  await symlink(name, `${link}.new`);
  await rename(`${link}.new`, link);
}

/** Removes all root filesystems but the current one. Call it only while no node runs. */
export async function removeUnusedRootfs(cache: string): Promise<void> {
  const current = path.basename(await readlink(currentRootfs(cache)));
  const unusedNames = (await readdir(cache)).filter((name) => isDeclared(/^rootfs-\w+$/, name) && name !== current);
  // The user may have mounted something there for a chroot.
  for (const name of unusedNames) await removeTree(path.join(cache, name)).catch(ignoreErrno('EBUSY'));
}
