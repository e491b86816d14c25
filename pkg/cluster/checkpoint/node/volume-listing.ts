/**
 * A listing names each file of a volume with its inode and its ctime. The kernel updates the ctime at every change of
 * the content or the metadata, and a process cannot set it, so equal listings mean that nothing has changed.
 */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { ignoreErrno } from '../../../base/errors.ts';
import { runCommand } from '../../../host/run-command.ts';

/** This is about 100,000 files. Larger listings are not held in memory. */
const parsedBytesMax = 8 * 2 ** 20;
/** A longer path cannot be opened by its name. */
const pathBytesMax = 3500;

interface ListedFile {
  readonly isDirectory: boolean;
  readonly inode: string;
  readonly record: string;
}

/** By relative path, in Latin-1, which keeps any bytes. A directory precedes its content, and the root is ".". */
type Listing = ReadonlyMap<string, ListedFile>;

/**
 * Leaves out `mounts`, which are relative to the directory. Returns false if the directory is missing, or has changed
 * so that it could not be listed.
 */
export async function writeListing(directory: string, mounts: readonly string[], file: string): Promise<boolean> {
  const patterns = mounts.map((mount) => `${directory}/${mount}`.replace(/[*?[\\]/g, '\\$&'));
  const skips = patterns.flatMap((pattern) => ['-path', pattern, '-prune', '-o']);
  const { code } = await runCommand('find', [directory, '-xdev', ...skips, '-fprintf', file, '%y %i %s %C@ ./%P\\0']);
  return code === 0;
}

async function hashFile(file: string): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}

export async function areListingsEqual(cleanFile: string, currentFile: string): Promise<boolean> {
  return (await hashFile(cleanFile).catch(ignoreErrno('ENOENT'))) === (await hashFile(currentFile));
}

async function readListing(file: string): Promise<Listing | undefined> {
  const stats = await stat(file).catch(ignoreErrno('ENOENT'));
  if (stats === undefined || stats.size > parsedBytesMax) return undefined;
  const listing = new Map<string, ListedFile>();
  for (const record of (await readFile(file, 'latin1')).split('\0').slice(0, -1)) {
    const [type, inode] = record.split(' ', 2) as [string, string];
    const name = record.slice(record.indexOf('./')).replace(/\/$/, '');
    if (name.length > pathBytesMax) return undefined;
    listing.set(name, { isDirectory: type === 'd', inode, record });
  }
  return listing;
}

export interface VolumeDifference {
  /** These must be removed first, each with its content. */
  readonly toRemove: readonly string[];
  /** For a directory, only the owner, the mode and the other attributes must be copied. */
  readonly toCopy: readonly string[];
}

function compare(clean: Listing, current: Listing): VolumeDifference {
  const changed = [...clean].filter(([name, { record }]) => current.get(name)?.record !== record);
  // Hard links stay links only if all of them are copied together.
  const changedInodes = new Set(changed.map(([, { inode }]) => inode));
  const stays = (name: string): boolean => {
    const before = clean.get(name);
    if (before === undefined) return false;
    return before.isDirectory ? current.get(name)?.isDirectory === true : !changedInodes.has(before.inode);
  };
  const toRemove = [...current.keys()].filter((name) => !stays(name) && stays(path.posix.dirname(name)));
  // A removal changes the modification time of the directory.
  const parents = new Set(toRemove.map((name) => path.posix.dirname(name)));
  const toCopy = [...clean].filter(([name, { inode }]) => changedInodes.has(inode) || parents.has(name));
  // A socket is useless without its process, and the copy need not have it.
  return { toRemove, toCopy: toCopy.filter(([, { record }]) => !record.startsWith('s')).map(([name]) => name) };
}

/** Returns undefined if the whole volume has to be replaced. */
export async function compareListings(cleanFile: string, currentFile: string): Promise<VolumeDifference | undefined> {
  const clean = await readListing(cleanFile);
  const current = await readListing(currentFile);
  if (clean?.get('.')?.isDirectory !== true || current?.get('.')?.isDirectory !== true) return undefined;
  return compare(clean, current);
}
