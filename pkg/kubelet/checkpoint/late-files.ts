/**
 * Restores saved files in a container that is already running. What its command has just created stays, unless the
 * archive has another version of it.
 */
import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { lstat, mkdtemp, readdir, readlink } from 'node:fs/promises';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { ignoreErrno } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import { listOpaqueDirectories, unpackArchive, unpackMembers } from './archives.ts';

const sniffedBytes = 4096;

/** Names are relative to `directory`, begin with "./", and are in Latin-1. */
export interface LateTarget {
  readonly directory: string;
  /** If `directory` is the root of a container, this is the upper directory of its overlay. */
  readonly layer?: string | undefined;
  readonly isMountPoint: (name: string) => boolean;
  readonly isOpen: (name: string) => boolean;
  /** When the shutdown began. A program writes its state after this time. */
  readonly stoppedAtMs: number;
}

/** The program has already read its own version of this file, so it would ignore or damage the saved one. */
export class StateFileError extends Error {
  override readonly name = 'StateFileError';
  readonly file: string;
  constructor(file: string) {
    super(`${file} cannot be restored while its program runs`);
    this.file = file;
  }
}

interface Differences {
  readonly toRemove: string[];
  readonly toReplace: string[];
  /** Text files that a process has open, such as its log. */
  readonly toRewrite: string[];
}

function addressOf(directory: string, name: string): Buffer {
  return Buffer.concat([Buffer.from(`${directory}/`), Buffer.from(name, 'latin1')]);
}

function readStats(file: Buffer): Promise<Stats | undefined> {
  return lstat(file).catch(ignoreErrno('ENOENT', 'ENOTDIR'));
}

async function hashFile(file: Buffer): Promise<string> {
  const hash = createHash('sha256');
  await pipeline(createReadStream(file), hash);
  return hash.digest('hex');
}

async function isBinary(file: Buffer): Promise<boolean> {
  return (await buffer(createReadStream(file, { end: sniffedBytes }))).includes(0);
}

async function areEqual(savedFile: Buffer, saved: Stats, liveFile: Buffer, live: Stats | undefined): Promise<boolean> {
  if (live?.mode !== saved.mode || live.uid !== saved.uid || live.gid !== saved.gid) return false;
  if (saved.isSymbolicLink()) return (await readlink(savedFile, 'latin1')) === (await readlink(liveFile, 'latin1'));
  if (!saved.isFile()) return true;
  return live.size === saved.size && (await hashFile(savedFile)) === (await hashFile(liveFile));
}

class Comparison {
  readonly differences: Differences = { toRemove: [], toReplace: [], toRewrite: [] };
  readonly #unpacked: string;
  readonly #target: LateTarget;
  readonly #opaqueDirectories: ReadonlySet<string>;
  constructor(unpacked: string, target: LateTarget, opaqueDirectories: ReadonlySet<string>) {
    this.#unpacked = unpacked;
    this.#target = target;
    this.#opaqueDirectories = opaqueDirectories;
  }

  /** `hasParent` is false below a name that is not a directory in the container, so that no link is followed. */
  async compare(name: string, hasParent: boolean): Promise<void> {
    if (name !== '.' && this.#target.isMountPoint(name)) return;
    const savedFile = addressOf(this.#unpacked, name);
    const liveFile = addressOf(this.#target.directory, name);
    const saved = await lstat(savedFile);
    const live = hasParent ? await readStats(liveFile) : undefined;
    const isWhiteout = saved.isCharacterDevice() && saved.rdev === 0;
    if (live !== undefined && (isWhiteout || live.isDirectory() !== saved.isDirectory())) {
      this.differences.toRemove.push(name);
    }
    if (isWhiteout) return;
    if (saved.isDirectory()) return this.#compareDirectory(name, live?.isDirectory() === true);
    if (await areEqual(savedFile, saved, liveFile, live)) return;
    const isOpen = saved.isFile() && live?.isFile() === true && this.#target.isOpen(name);
    const isState = isOpen || saved.mtimeMs >= this.#target.stoppedAtMs;
    if (saved.isFile() && isState && (await isBinary(savedFile))) throw new StateFileError(name.slice(1));
    (isOpen ? this.differences.toRewrite : this.differences.toReplace).push(name);
  }

  async #compareDirectory(name: string, isPresent: boolean): Promise<void> {
    this.differences.toReplace.push(`${name}/`);
    const children = await readdir(addressOf(this.#unpacked, name), 'latin1');
    if (isPresent && this.#opaqueDirectories.has(name)) await this.#findHiddenFiles(name, new Set(children));
    for (const child of children) await this.compare(`${name}/${child}`, isPresent);
  }

  /** Finds the image's files in a directory that the saved container had removed and created again. */
  async #findHiddenFiles(name: string, savedChildren: ReadonlySet<string>): Promise<void> {
    const { directory, layer = directory, isMountPoint } = this.#target;
    for (const child of await readdir(addressOf(directory, name), 'latin1')) {
      const childName = `${name}/${child}`;
      if (savedChildren.has(child) || isMountPoint(childName)) continue;
      if ((await readStats(addressOf(layer, childName))) === undefined) this.differences.toRemove.push(childName);
    }
  }
}

/** Rejects with StateFileError before it changes anything. */
export async function restoreLate(archive: string, target: LateTarget): Promise<void> {
  // The file system of a layer can store whiteouts.
  const unpacked = await mkdtemp(path.join(path.dirname(target.layer ?? archive), 'late-'));
  try {
    await unpackArchive(archive, unpacked);
    const comparison = new Comparison(unpacked, target, await listOpaqueDirectories(archive));
    await comparison.compare('.', true);
    const { toRemove, toReplace, toRewrite } = comparison.differences;
    for (const name of toRemove) await removeTree(addressOf(target.directory, name));
    await unpackMembers(archive, target.directory, toRewrite, { inPlace: true });
    await unpackMembers(archive, target.directory, toReplace);
  } finally {
    await removeTree(unpacked);
  }
}
