import { readdirSync, readFileSync, readlinkSync, statSync, type Dirent } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { removeTree } from '../../base/files/file-tree.ts';
import { errorCode, ifMissing, isNotFound } from '../../base/errors.ts';
import { diskFiles, memoryFiles, type VolumeFiles } from './volume-files.ts';

export interface ProjectedFile {
  readonly content: Buffer;
  readonly mode: number;
  /** The owner; default root. */
  readonly user?: number | undefined;
}

export type Payload = ReadonlyMap<string, ProjectedFile>;

export interface AtomicWriteOptions {
  readonly nowMs: number;
  /** Makes the name of the new directory unique. */
  readonly suffix: string;
  readonly group?: number | undefined;
  /** Whether the file system that is mounted at the directory is a tmpfs. */
  readonly isInMemory?: boolean;
}

/** A volume with more files would block the event loop for too long, even in memory. */
const immediateFilesMax = 32;
const dataLink = '..data';
const nextLink = '..data_tmp';
const dataDirectory = /^\.\.\d{4}(_\d\d){5}\.\w+$/;

/**
 * Replaces all files of a volume atomically, so that a container sees either the old files or the new ones:
 *
 *   volume/..2026_11_20_14_00_00.123/a/key     the files
 *   volume/..data -> ..2026_11_20_14_00_00.123 renamed over the old link, which is the atomic step
 *   volume/a -> ..data/a                       the path that the container opens
 *
 * Returns false without changing anything if the volume already has these files. An update that was interrupted by a
 * killed kubelet is completed or cleaned up. Entries that this function did not create, such as the mount points of
 * nested mounts, are left alone. Paths must come from `cleanPath`.
 */
export async function writeAtomically(
  directory: string,
  payload: Payload,
  options: AtomicWriteOptions,
): Promise<boolean> {
  const isImmediate = options.isInMemory === true && payload.size <= immediateFilesMax && isMountPoint(directory);
  const files = isImmediate ? memoryFiles : diskFiles;
  const old = await currentDirectory(directory, files);
  if (old !== undefined && (await sameFiles(path.join(directory, old), payload))) {
    if (isComplete(await files.entries(directory), old, payload)) return false;
    await linkNames(directory, payload, files);
    await removeOthers(directory, old, files);
    return true;
  }
  const fresh = `..${new Date(options.nowMs).toISOString().slice(0, 19).replace(/[-T:]/g, '_')}.${options.suffix}`;
  await writeFiles(path.join(directory, fresh), payload, options.group, files).catch(async (err: unknown) => {
    // Otherwise every retry would leave another copy.
    await removeTree(path.join(directory, fresh));
    throw err;
  });
  const temporary = path.join(directory, nextLink);
  await files.removeFile(temporary);
  await files.symlink(fresh, temporary);
  await files.rename(temporary, path.join(directory, dataLink));
  await linkNames(directory, payload, files);
  await removeOthers(directory, fresh, files);
  return true;
}

/** Whether the directory contains a complete set of files written by `writeAtomically`. */
export async function isWritten(directory: string): Promise<boolean> {
  const current = await currentDirectory(directory);
  const names = current === undefined ? undefined : await readdir(path.join(directory, current)).catch(() => undefined);
  if (names === undefined) return false;
  // Containers reach the files through the links, which are created last.
  const linked = new Set(await readdir(directory));
  return names.every((name) => linked.has(name));
}

async function currentDirectory(directory: string, files = diskFiles): Promise<string | undefined> {
  return files.readlink(path.join(directory, dataLink)).catch(ifMissing(undefined));
}

function isMountPoint(directory: string): boolean {
  return statSync(directory).dev !== statSync(path.dirname(directory)).dev;
}

/**
 * Whether a tmpfs volume has exactly these files. Synchronous, because no disk is involved and the thread pool would
 * cost ten times as much for each of a dozen calls. Every pod has such a volume.
 */
export function holdsInMemory(directory: string, payload: Payload): boolean {
  try {
    if (!isMountPoint(directory)) return false;
    const target = readlinkSync(path.join(directory, dataLink));
    if (!isComplete(readdirSync(directory, { withFileTypes: true }), target, payload)) return false;
    const current = path.join(directory, target);
    if (!hasNames(readdirSync(current, { recursive: true, withFileTypes: true }), payload)) return false;
    return [...payload].every(([name, file]) => {
      const own = path.join(current, name);
      return readFileSync(own).equals(file.content) && (statSync(own).mode & 0o777) === file.mode;
    });
  } catch (err) {
    if (isNotFound(err)) return false;
    throw err;
  }
}

function hasNames(found: readonly Dirent[], payload: Payload): boolean {
  return found.filter((entry) => entry.isFile()).length === payload.size;
}

async function sameFiles(directory: string, payload: Payload): Promise<boolean> {
  try {
    if (!hasNames(await readdir(directory, { recursive: true, withFileTypes: true }), payload)) return false;
    for (const [name, file] of payload) {
      const target = path.join(directory, name);
      if (!(await readFile(target)).equals(file.content) || ((await stat(target)).mode & 0o777) !== file.mode)
        return false;
    }
    return true;
  } catch (err) {
    if (isNotFound(err)) return false;
    throw err;
  }
}

/** Creates a directory that everyone can read, regardless of the umask. With a group, it passes that group on. */
export async function makeVolumeDirectory(
  directory: string,
  group: number | undefined,
  files = diskFiles,
): Promise<void> {
  try {
    await files.mkdir(directory);
  } catch (err) {
    if (errorCode(err) === 'EEXIST') return;
    if (!isNotFound(err)) throw err;
    await makeVolumeDirectory(path.dirname(directory), group, files);
    await files.mkdir(directory);
  }
  if (group !== undefined) await files.chown(directory, -1, group);
  await files.chmod(directory, group === undefined ? 0o755 : 0o2755);
}

async function writeFiles(
  directory: string,
  payload: Payload,
  group: number | undefined,
  files: VolumeFiles,
): Promise<void> {
  await makeVolumeDirectory(directory, group, files);
  for (const [name, file] of payload) {
    const target = path.join(directory, name);
    if (name.includes('/')) await makeVolumeDirectory(path.dirname(target), group, files);
    await files.writeFile(target, file.content, file.mode);
    await files.chmod(target, file.mode);
    if (group !== undefined || file.user !== undefined) await files.chown(target, file.user ?? -1, group ?? -1);
  }
}

/** Returns the top-level names that containers see in the volume, each with its owner. */
function topNames(payload: Payload): ReadonlyMap<string, number | undefined> {
  return new Map([...payload].map(([name, { user }]) => [name.split('/')[0] as string, user]));
}

/** Whether a volume with these entries has every name of the payload, and nothing from an earlier write. */
function isComplete(entries: readonly Dirent[], current: string, payload: Payload): boolean {
  const missing = new Set([dataLink, current, ...topNames(payload).keys()]);
  const others = entries.filter(({ name }) => !missing.delete(name));
  return missing.size === 0 && !others.some((entry) => entry.isSymbolicLink() || dataDirectory.test(entry.name));
}

/** Removes old and unfinished data directories, because containers can read hidden directories too. */
async function removeOthers(directory: string, current: string, files: VolumeFiles): Promise<void> {
  for (const { name } of await files.entries(directory))
    if (name === nextLink || (dataDirectory.test(name) && name !== current))
      await removeTree(path.join(directory, name));
}

/** Removing a mount point would detach its mount in every container, so this removes only links into `..data`. */
async function linkNames(directory: string, payload: Payload, files: VolumeFiles): Promise<void> {
  const wanted = topNames(payload);
  const entries = await files.entries(directory);
  const present = new Set(entries.map(({ name }) => name));
  for (const [name, user] of wanted) {
    if (present.has(name)) continue;
    await files.symlink(path.join(dataLink, name), path.join(directory, name));
    if (user !== undefined) await files.lchown(path.join(directory, name), user, -1);
  }
  for (const entry of entries) {
    if (!entry.isSymbolicLink() || wanted.has(entry.name)) continue;
    const link = path.join(directory, entry.name);
    if ((await files.readlink(link)) === path.join(dataLink, entry.name)) await files.removeFile(link);
  }
}
