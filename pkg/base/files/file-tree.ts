import { constants, type Dirent, type Stats } from 'node:fs';
import { type FileHandle, lstat, open, opendir, readdir, rmdir, unlink } from 'node:fs/promises';
import { errorCode, ignoreErrno, isNotFound } from '../errors.ts';

/**
 * Walks, measures and removes files that containers wrote. Node's recursive functions are not suitable: they decode
 * names as UTF-8 and build paths, which are limited to PATH_MAX. Here names are bytes, every call is relative to an
 * open directory, and symbolic links are never followed, even if a container swaps one in during the walk.
 */
export interface TreeEntry {
  readonly stats: Stats;
  /** A short path to the entry for `node:fs` calls. It is valid until the visitor's function settles. */
  readonly address: Buffer;
  /** Returns the full path, which can exceed PATH_MAX. */
  readonly path: () => Buffer;
}

export interface TreeVisitor {
  /** Called for each entry, a directory before its content. Returning false skips the content. Calls can overlap. */
  readonly enter?: (entry: TreeEntry) => boolean | void | Promise<boolean | void>;
  /** Called for a directory after its content. */
  readonly leave?: (entry: TreeEntry) => Promise<void>;
}

/** Containers run only on Linux. Elsewhere, plain paths are enough for tests. */
const hasProc = process.platform === 'linux';
/** The maximum number of open directories in one walk. Higher levels are closed and later reopened through `..`. */
const openLevelsMax = 32;
const batchSize = 64;
/** A directory of at most this size has a few hundred entries. */
const smallDirectoryBytes = 4096;
const slash = Buffer.from('/');
const directoryFlags = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;

/** Opens a directory. Rejects with ENOTDIR or ELOOP for a symbolic link. */
export function openDirectory(address: string | Buffer): Promise<FileHandle> {
  return open(address, directoryFlags);
}

/** Returns a short path to `name` in an open directory. Linux only. */
export function addressIn(directory: FileHandle, name: string | Buffer): Buffer {
  return Buffer.concat([Buffer.from(`/proc/self/fd/${directory.fd}/`), Buffer.from(name)]);
}

interface Level {
  readonly parent: Level | undefined;
  /** For the root, this is the full path. */
  readonly name: Buffer;
  readonly stats: Stats;
  handle: FileHandle | undefined;
  /** Subdirectories that are still to be visited. Names of other entries are not kept. */
  readonly pending: Buffer[];
}

function pathOf(parent: Level | undefined, name: Buffer): Buffer {
  const parts = [name];
  for (let level = parent; level !== undefined; level = level.parent) parts.push(slash, level.name);
  return Buffer.concat(parts.reverse());
}

function addressOf(parent: Level | undefined, name: Buffer): Buffer {
  return hasProc && parent?.handle !== undefined ? addressIn(parent.handle, name) : pathOf(parent, name);
}

function entryOf(parent: Level | undefined, name: Buffer, stats: Stats): TreeEntry {
  return { stats, address: addressOf(parent, name), path: () => pathOf(parent, name) };
}

function ifGone(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
}

/** Visits `root` and everything below it. Skips entries that disappear meanwhile, also a missing root. */
export async function walkTree(root: string | Buffer, visitor: TreeVisitor): Promise<void> {
  const levels: Level[] = [];
  const descend = async (name: Buffer): Promise<void> => {
    const level = await enter(levels.at(-1), name, visitor);
    if (level === undefined) return;
    levels.push(level);
    await close(levels.at(-1 - openLevelsMax));
    await list(level, visitor);
  };
  try {
    await descend(Buffer.from(root));
    for (let level = levels.at(-1); level !== undefined; level = levels.at(-1)) {
      const next = level.pending.pop();
      if (next !== undefined) {
        await descend(next);
        continue;
      }
      await reopenParent(level);
      await close(levels.pop());
      await visitor.leave?.(entryOf(level.parent, level.name, level.stats));
    }
  } catch (error) {
    // Replace the /proc path in the message with the real path.
    if (error instanceof Object && 'message' in error)
      error.message = String(error.message).replace(/\/proc\/self\/fd\/\d+/g, () => `${root.toString()}/...`);
    throw error;
  } finally {
    await Promise.allSettled(levels.map(close));
  }
}

async function close(level: Level | undefined): Promise<void> {
  if (level === undefined) return;
  const { handle } = level;
  level.handle = undefined;
  await handle?.close();
}

/** Returns the open directory, or undefined if there is nothing to descend into. */
async function enter(parent: Level | undefined, name: Buffer, visitor: TreeVisitor): Promise<Level | undefined> {
  const stats = await lstat(addressOf(parent, name)).catch(ifGone);
  if (stats === undefined) return undefined;
  const entry = entryOf(parent, name, stats);
  if ((await visitor.enter?.(entry)) === false || !stats.isDirectory()) return undefined;
  const handle = await openDirectory(entry.address).catch(ignoreErrno('ENOENT', 'ENOTDIR', 'ELOOP'));
  return handle && { parent, name, stats, handle, pending: [] };
}

/** Streaming takes four calls of the thread pool instead of one, but limits the memory for a large directory. */
function readEntries(level: Level): Promise<Iterable<Dirent> | AsyncIterable<Dirent>> {
  const address = addressOf(level, Buffer.from('.'));
  const encoding = 'buffer' as BufferEncoding;
  // Some file systems report 0 for every directory.
  const isSmall = level.stats.size > 0 && level.stats.size <= smallDirectoryBytes;
  const stream = (): Promise<AsyncIterable<Dirent>> => opendir(address, { encoding, bufferSize: batchSize });
  // Where entries have no type, readdir also fails if one of them disappears, which must not hide the others.
  return isSmall ? readdir(address, { encoding, withFileTypes: true }).catch(stream) : stream();
}

async function list(level: Level, visitor: TreeVisitor): Promise<void> {
  const visit = async (name: Buffer): Promise<void> => {
    const stats = await lstat(addressOf(level, name)).catch(ifGone);
    if (stats?.isDirectory() === true) level.pending.push(name);
    else if (stats !== undefined) await visitor.enter?.(entryOf(level, name, stats));
  };
  const batch: Buffer[] = [];
  const flush = async (): Promise<void> => {
    // All calls must end before the directory is closed: its descriptor's number could be reused.
    for (const result of await Promise.allSettled(batch.splice(0).map(visit)))
      if (result.status === 'rejected') throw result.reason;
  };
  for await (const entry of (await readEntries(level).catch(ifGone)) ?? []) {
    const name = entry.name as unknown as Buffer;
    if (entry.isDirectory()) level.pending.push(name);
    else if (batch.push(name) === batchSize) await flush();
  }
  await flush();
}

async function reopenParent(level: Level): Promise<void> {
  const { parent } = level;
  if (parent === undefined || parent.handle !== undefined) return;
  parent.handle = await openDirectory(addressOf(level, Buffer.from('..')));
  const { dev, ino } = await parent.handle.stat();
  if (dev !== parent.stats.dev || ino !== parent.stats.ino)
    throw new Error(`directory "${level.name.toString()}" was moved while it was being read`);
}

/** Returns whether the directory has entries. Unlike a comparison of devices, rmdir also detects a bind mount. */
async function removeUnlessFilled(directory: Buffer): Promise<boolean> {
  try {
    await rmdir(directory);
  } catch (error) {
    if (errorCode(error) === 'ENOTEMPTY' || errorCode(error) === 'EEXIST') return true;
    ifGone(error);
  }
  return false;
}

/**
 * Removes a file, or a directory with everything in it, like `rm -rf`. Rejects with EBUSY at a mount point, before it
 * has touched anything in that mount.
 */
export async function removeTree(root: string | Buffer): Promise<void> {
  await walkTree(root, {
    enter: async ({ stats, address }) => {
      if (stats.isDirectory()) return removeUnlessFilled(address);
      await unlink(address).catch(ifGone);
      return false;
    },
    leave: async ({ address }) => rmdir(address).catch(ifGone),
  });
}

/** The maximum number of hard-linked files to track. Beyond it, a file is counted once per name. */
const linkedFilesMax = 500_000;

/** Returns the disk usage of a tree, like `du -x`: hard links count once, and other file systems not at all. */
export async function measureTree(root: string | Buffer): Promise<{ readonly bytes: number; readonly inodes: number }> {
  const sum = { bytes: 0, inodes: 0 };
  const linked = new Set<number>();
  let device: number | undefined;
  await walkTree(root, {
    enter: ({ stats }) => {
      device ??= stats.dev;
      // Files of an overlay have the device of their layer.
      if (stats.isDirectory() ? stats.dev !== device : stats.nlink > 1 && linked.has(stats.ino)) return false;
      if (!stats.isDirectory() && stats.nlink > 1 && linked.size < linkedFilesMax) linked.add(stats.ino);
      sum.bytes += stats.blocks * 512;
      sum.inodes++;
      return true;
    },
  });
  return sum;
}

/** Removes everything in a directory, if that exists. */
export async function removeEntries(directory: string): Promise<void> {
  for (const name of (await readdir(directory, 'buffer').catch(ignoreErrno('ENOENT'))) ?? []) {
    await removeTree(Buffer.concat([Buffer.from(`${directory}/`), name]));
  }
}
