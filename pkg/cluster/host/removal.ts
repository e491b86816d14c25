/**
 * Every removal of a cluster's files goes through this module, which guarantees:
 *
 * - Only entries that have a name of state/layout.ts are removed. A subdirectory must also have a cluster's markers.
 * - A symbolic link among those entries is removed, but never what it points to.
 * - Nothing is removed while a file system is mounted on or below an entry. `rm --one-file-system` is not enough,
 *   because it does not recognize a bind mount of the same file system.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { chown, readdir, readFile, rename, rmdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { attempt, errorCode, errorMessage, ignoreErrno } from '../../base/errors.ts';
import { removeTree, walkTree } from '../../base/files/file-tree.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { shellQuote } from '../../base/shell/quote.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { otherClusterEntries } from './admin-kubeconfig.ts';
import { unlockTree } from './probe/unlock-tree.ts';
import { isRoot } from './user-namespace.ts';
import { toolboxFor, type Command } from './toolbox.ts';
import { hasLockedDirectory } from './locked-directories.ts';
import { listDirectory } from './proc.ts';
import { mountPoints } from './mount-points.ts';
import { runCommand } from './run-command.ts';
import { isOwnKubeconfig, isSharedLink, namesIn } from './state-directory.ts';
import {
  targetOfTemporary,
  ownedDirectories,
  userCacheNames,
  type DirectoryName,
  stateFiles,
  kubeconfigOf,
  isDeclared,
  isTransient,
  sandboxFiles,
  sandboxOf,
} from '../model/state/layout.ts';
import { hasRecord } from '../model/state/cluster-record.ts';
import { isAtOrBelow } from '../model/config/cluster-settings.ts';

/** Resolves the symbolic links of a path, except for its last component. Returns undefined if nothing is there. */
function resolveEntry(target: string): string | undefined {
  const resolve = (): string => {
    const entry = path.join(realpathSync(path.dirname(target)), path.basename(target));
    lstatSync(entry);
    return entry;
  };
  return attempt(resolve, 'ENOENT', 'ENOTDIR');
}

function mountedError(entry: string, mountPoint: string): ClusterError {
  return new ClusterError(
    'command-failed',
    `cannot remove ${entry}: a file system is mounted at ${mountPoint}`,
    `run "umount ${/^[\w./-]+$/.test(mountPoint) ? mountPoint : shellQuote(mountPoint)}", then run the command again`,
  );
}

/** Throws if a file system is mounted on or below one of these paths. Call it before a change that cannot be undone. */
export function requireUnmounted(...targets: readonly string[]): void {
  const mounts = mountPoints();
  for (const entry of targets.flatMap((target) => resolveEntry(target) ?? [])) {
    const mounted = mounts.find((mount) => isAtOrBelow(mount.path, entry));
    if (mounted !== undefined) throw mountedError(entry, mounted.path);
  }
}

/** Hosts other than Linux have no list of mounts to read, and no bind mounts either. */
async function requireOneDevice(entry: string): Promise<void> {
  const { dev } = lstatSync(path.dirname(entry));
  await walkTree(entry, {
    enter: ({ stats, path: pathOf }) => {
      if (stats.isDirectory() && stats.dev !== dev) throw mountedError(entry, pathOf().toString());
    },
  });
}

/** rm is several times as fast as Node.js. In the toolbox, it can also remove the files of the user's subordinate IDs. */
function rmCommand(target: string, ...prefix: readonly string[]): Command {
  return toolboxFor(target).command([...prefix, 'rm', '-rf', '--', resolveEntry(target) ?? target]);
}

const tryCommand = ([program, ...args]: Command): Promise<unknown> => runCommand(program, args).catch(() => undefined);

/** Removes a file or a tree that the caller has created. */
export async function removePath(target: string): Promise<void> {
  const entry = resolveEntry(target);
  if (entry === undefined) return;
  requireUnmounted(entry);
  if (process.platform !== 'linux') await requireOneDevice(entry);
  else if (lstatSync(entry).isDirectory() && toolboxFor(target).hasTools) await tryCommand(rmCommand(target));
  // The user's cache has no toolbox, and that of a cluster may be damaged.
  const unlockAndRetry = async (err: unknown): Promise<void> => {
    if (isRoot() || !['EACCES', 'EPERM'].includes(errorCode(err) ?? '')) throw err;
    await unlockTree(entry).catch(() => Promise.reject(err as Error));
    await removeTree(entry);
  };
  await removeTree(entry)
    .catch(unlockAndRetry)
    .catch((cause: unknown) => {
      const fix = `remove it with "sudo rm -r ${shellQuote(entry)}", then run the command again`;
      throw new ClusterError('command-failed', `cannot remove ${entry}: ${errorMessage(cause)}`, fix, { cause });
    });
}

/** Like `removePath`, in a process with a low priority that outlives this one. */
export function removeInBackground(target: string): void {
  requireUnmounted(target);
  const [program, ...args] = rmCommand(target, 'nice', '-n', '19');
  spawn(program, args, { detached: true, stdio: 'ignore' })
    .on('error', () => undefined)
    .unref();
}

/** Like `removePath`, for signal handlers. */
export function removePathSync(target: string): void {
  requireUnmounted(target);
  const [program, ...args] = rmCommand(target);
  spawnSync(program, args);
}

/** Removes a directory only if it is empty. A mount point and a symbolic link stay. */
export async function removeEmpty(directory: string): Promise<void> {
  await rmdir(directory).catch(ignoreErrno('ENOENT', 'ENOTEMPTY', 'EEXIST', 'ENOTDIR', 'EBUSY'));
}

/** Whether a subdirectory is a symbolic link into the state directory of another cluster. */
function isBorrowed(stateDirectory: string, name: DirectoryName): boolean {
  const parent = path.dirname(realpathSync(ownedDirectories[name].path.pathIn(stateDirectory)));
  return parent !== realpathSync(stateDirectory) && hasRecord(parent);
}

/** Returns the cluster's entries in a subdirectory, in the order in which they must be removed. */
async function ownedEntries(stateDirectory: string, name: DirectoryName): Promise<readonly string[]> {
  const { names, markers } = ownedDirectories[name];
  const directory = ownedDirectories[name].path.pathIn(stateDirectory);
  if (isSharedLink(directory)) return [directory];
  const present = await namesIn(directory);
  if (!present.some((entry) => isDeclared(markers, entry)) || isBorrowed(stateDirectory, name)) return [];
  // Without the node list, nothing boots from half a disk. The root filesystem has the tools that remove the other
  // entries. With the markers, a removal can be resumed.
  const rank = (entry: string): number => {
    if (entry === sandboxFiles.nodeList.name) return -1;
    return markers.test(entry) ? 3 : Number(entry.startsWith('rootfs')) + Number(entry === 'rootfs');
  };
  return present
    .filter((entry) => isDeclared(names, entry))
    .sort((a, b) => rank(a) - rank(b))
    .map((entry) => path.join(directory, entry));
}

/** What to remove from a state directory: the nodes and their data, or also the images and the kubeconfig. */
export type RemovalScope = 'nodes' | 'everything';

const subdirectoriesOf = (scope: RemovalScope): readonly DirectoryName[] =>
  scope === 'nodes' ? ['sandbox'] : ['sandbox', 'bin', 'cache'];

async function clusterEntries(stateDirectory: string, scope: RemovalScope): Promise<readonly string[]> {
  const entries = (await namesIn(stateDirectory)).filter(isTransient).map((entry) => path.join(stateDirectory, entry));
  for (const name of subdirectoriesOf(scope)) entries.push(...(await ownedEntries(stateDirectory, name)));
  return entries;
}

/** Returns what would keep "rm -r" from removing the cache of a deleted cluster. All of it can be built again. */
async function lockedCacheEntries(stateDirectory: string): Promise<readonly string[]> {
  if (isRoot() || process.platform !== 'linux') return [];
  return (await ownedEntries(stateDirectory, 'cache')).filter(hasLockedDirectory);
}

/** Throws if `removeClusterFiles` would, so that a cluster that cannot be deleted keeps running. */
export async function checkRemovable(stateDirectory: string, scope: RemovalScope): Promise<void> {
  requireUnmounted(...(await clusterEntries(stateDirectory, scope)));
}

/** Returns what can be removed of an entry while the markers and the tools must stay. */
function bulkOf(entry: string): readonly string[] {
  const name = path.basename(entry);
  if (name.startsWith('rootfs')) return [];
  if (!Object.values(ownedDirectories).some(({ markers }) => markers.test(name))) return [entry];
  const isDirectory = lstatSync(entry, { throwIfNoEntry: false })?.isDirectory() === true;
  return isDirectory ? listDirectory(entry).map((child) => path.join(entry, child)) : [];
}

/** Removes most of these entries with one toolbox. It only saves time, and leaves the errors to `removePath`. */
async function removeBulk(stateDirectory: string, entries: readonly string[]): Promise<void> {
  const toolbox = toolboxFor(stateDirectory);
  if (process.platform !== 'linux' || !toolbox.hasTools) return;
  const nodeList = sandboxFiles.nodeList.pathIn(sandboxOf(stateDirectory));
  if (entries.includes(nodeList)) await removePath(nodeList);
  const targets = entries.flatMap(bulkOf).flatMap((target) => resolveEntry(target) ?? []);
  if (targets.length > 0) await tryCommand(toolbox.command(['rm', '-rf', '--', ...targets]));
}

/** Removes the files of a cluster whose nodes no longer run, except for its lock and its records. */
export async function removeClusterFiles(stateDirectory: string, scope: RemovalScope): Promise<void> {
  const entries = [...(await clusterEntries(stateDirectory, scope))];
  if (scope === 'nodes') entries.push(...(await lockedCacheEntries(stateDirectory)));
  requireUnmounted(...entries);
  await removeBulk(stateDirectory, entries);
  for (const entry of entries) await removePath(entry);
  for (const name of subdirectoriesOf(scope)) await removeEmpty(ownedDirectories[name].path.pathIn(stateDirectory));
  if (scope === 'everything') await removeKubeconfig(stateDirectory);
}

/** Frees the space of what a killed save, load, reset or removal of a node has left. The caller holds the lock. */
export async function removeLeftovers(stateDirectory: string): Promise<void> {
  const root = sandboxOf(stateDirectory);
  const nodes = sandboxFiles.nodes.pathIn(root);
  const entriesIn = async (directory: string, prefix: string): Promise<readonly string[]> =>
    (await namesIn(directory)).filter((name) => name.startsWith(prefix)).map((name) => path.join(directory, name));
  const images = [
    ...(await entriesIn(sandboxFiles.replacedImages.pathIn(root), '.')),
    `${sandboxFiles.nodeTemplate.pathIn(root)}.new`,
  ];
  for (const entry of [sandboxFiles.saving.pathIn(root), `${nodes}.new`, `${nodes}.former`, ...images])
    await removePath(entry).catch(() => undefined);
}

/** Removes the kubeconfig of a state directory, but keeps the entries of other clusters. `server` is this one's URL. */
export async function removeKubeconfig(stateDirectory: string, server?: string): Promise<void> {
  const file = kubeconfigOf(stateDirectory);
  const text = await readFile(file, 'utf8').catch(() => undefined);
  if (text === undefined || !isOwnKubeconfig(text, server)) return;
  const serverCount = text.match(/\bserver"?:/g)?.length ?? 0;
  if (serverCount <= 1) return removePath(file);
  const rest = attempt(() => otherClusterEntries(text));
  if (rest === undefined) return;
  const { uid, gid } = await stat(file);
  await replaceFile(file, rest, { mode: 0o600 });
  if (isRoot()) await chown(file, uid, gid);
}

/** Downloads and pulls add files without the lock. They cannot add any to a directory that has lost its name. */
async function removeWhileInUse(entry: string): Promise<void> {
  const isLeftover = targetOfTemporary(path.basename(entry)) !== undefined;
  const former = isLeftover ? entry : `${entry}.former-${process.pid}`;
  await rename(entry, former).catch(() => removePath(entry));
  await removePath(former);
}

/**
 * Empties the user's cache, and returns the names of the removed entries. Clusters keep hard links to the files that
 * they need. The caller holds the cache's lock. A read-only installation unpacks itself into the cache; the one with `bundle` is
 * kept unless `withInstallation` is set.
 */
export async function pruneCache(cache: string, bundle: string, withInstallation: boolean): Promise<readonly string[]> {
  if (!existsSync(cache)) return [];
  const directory = realpathSync(cache);
  const isKept = (name: string): boolean =>
    !withInstallation && (name === 'lock' || bundle.startsWith(path.join(directory, name, path.sep)));
  const names = (await readdir(directory)).filter((name) => isDeclared(userCacheNames, name) && !isKept(name));
  const entries = names.map((name) => path.join(directory, name));
  requireUnmounted(...entries);
  for (const entry of entries) await removeWhileInUse(entry);
  await removeEmpty(cache);
  return names.filter((name) => name !== 'lock').sort();
}

/** Removes the record, and the files that belong to its settings. */
export async function removeRecord(stateDirectory: string): Promise<void> {
  const copies = stateFiles.flagFiles.pathIn(stateDirectory);
  for (const entry of await namesIn(copies))
    if ((targetOfTemporary(entry) ?? entry).startsWith('%2F')) await removePath(path.join(copies, entry));
  await removeEmpty(copies);
  await stateFiles.portMappings.remove(stateDirectory);
  await stateFiles.requestedPorts.remove(stateDirectory);
  await stateFiles.portClaims.remove(stateDirectory);
  await stateFiles.connection.remove(stateDirectory);
  await stateFiles.record.remove(stateDirectory);
}
