import { lstat, mkdir, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { copyTree } from '../../../base/archive/copy-tree.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { inParallel } from '../../../cluster/host/in-parallel.ts';
import { mustRun } from '../../../cluster/host/run-command.ts';
import { scriptCommand } from '../../../cluster/host/shell-script.ts';
import { copyFiles, runScript, writeNames } from './copy-files.ts';
import { findInnerMounts, removeAroundMounts } from './inner-mounts.ts';
import { compareListings, writeListing, type VolumeDifference } from './volume-listing.ts';

const parallelRemovals = 16;

export async function isPresent(file: string): Promise<boolean> {
  return (await lstat(file).catch(ignoreErrno('ENOENT', 'ENOTDIR'))) !== undefined;
}

/** The target exists only if it is a mount point, or has one inside. */
async function copyAllFiles(source: string, target: string, mounts: readonly string[]): Promise<void> {
  if (mounts.length > 0 || (await isPresent(target))) return copyFiles(source, target, mounts, ['.']);
  await copyTree(source, target, { skipsMounts: true });
}

/** Returns the extended attributes and the ACLs of some directories, each with the name of its directory. */
async function listAttributes(directory: string, namesFile: string): Promise<ReadonlySet<string>> {
  const attributes = new Set<string>();
  let name = '';
  for (const row of (await runScript(scriptCommand('list-attributes.sh', [directory, namesFile]))).split('\n')) {
    if (row.startsWith(' ')) attributes.add(`${name} ${row}`);
    else name = row.slice(row.indexOf(' ./'));
  }
  return attributes;
}

/** One volume in one checkpoint. It can be a single file. Its methods are safe to repeat after an interruption. */
export class VolumeCopy {
  readonly #volume: string;
  readonly #directory: string;
  readonly #data: string;
  /** The listing of the volume from the last time that it was equal to the copy. */
  readonly #cleanListing: string;
  readonly #currentListing: string;
  /** `directory` is for the listings, and `data` is the copy. */
  constructor(volume: string, directory: string, data = path.join(directory, 'data')) {
    this.#volume = volume;
    this.#directory = directory;
    this.#data = data;
    this.#cleanListing = path.join(directory, 'clean-sorted');
    this.#currentListing = path.join(directory, 'current');
  }

  /** The copy of a symbolic link is a link, whose target need not exist. */
  exists(): Promise<boolean> {
    return isPresent(this.#data);
  }

  /** `mappedInodes` are the files that processes can write to through memory. Those processes must be paused. */
  async save(mappedInodes: readonly string[]): Promise<void> {
    await mkdir(this.#directory);
    if (mappedInodes.length > 0) {
      // A write to a mapped page updates the ctime only if the page has been synced since the last write.
      const tests = mappedInodes.flatMap((inode) => ['-o', '-inum', inode]);
      await mustRun('find', [this.#volume, '-type', 'f', '(', '-false', ...tests, ')', '-exec', 'sync', '{}', '+']);
    }
    const mounts = await findInnerMounts(this.#volume);
    if (await writeListing(this.#volume, mounts, this.#currentListing)) await this.#markClean(this.#currentListing);
    await copyAllFiles(this.#volume, this.#data, mounts);
  }

  async #compare(mounts: readonly string[]): ReturnType<typeof compareListings> {
    await mkdir(this.#directory, { recursive: true });
    if (!(await writeListing(this.#volume, mounts, this.#currentListing))) return 'replace';
    return compareListings(this.#cleanListing, this.#currentListing);
  }

  async hasChanged(): Promise<boolean> {
    return (await this.#compare(await findInnerMounts(this.#volume))) !== 'equal';
  }

  /** If `confirmUnused` rejects, a pod may have written meanwhile, and the volume still counts as changed. */
  async restore(confirmUnused?: () => Promise<unknown>): Promise<void> {
    const mounts = await findInnerMounts(this.#volume);
    const difference = await this.#compare(mounts);
    if (difference === 'equal') return;
    const canUndo = difference !== 'replace' && !(await this.#hasNewAttributes(difference.changedDirectories));
    const listing = canUndo ? await this.#undo(difference, mounts) : await this.#replace(mounts);
    await confirmUnused?.();
    if (listing !== undefined) await this.#markClean(listing);
  }

  /** Only a new directory is rid of them. */
  async #hasNewAttributes(directories: readonly string[]): Promise<boolean> {
    if (directories.length === 0) return false;
    const namesFile = path.join(this.#directory, 'directories');
    await writeNames(namesFile, directories);
    const attributes = await listAttributes(this.#volume, namesFile);
    return attributes.size > 0 && !attributes.isSubsetOf(await listAttributes(this.#data, namesFile));
  }

  /** Returns the file with the new listing. */
  async #replace(mounts: readonly string[]): Promise<string | undefined> {
    await rm(this.#cleanListing, { force: true });
    await removeAroundMounts(this.#volume, mounts);
    await mkdir(path.dirname(this.#volume), { recursive: true });
    await copyAllFiles(this.#data, this.#volume, mounts);
    return (await writeListing(this.#volume, mounts, this.#currentListing)) ? this.#currentListing : undefined;
  }

  /** Returns the file with the new listing. */
  async #undo({ toRemove, toCopy }: VolumeDifference, mounts: readonly string[]): Promise<string> {
    const namesFile = path.join(this.#directory, 'to-copy');
    const before = `${namesFile}.before`;
    const after = `${namesFile}.after`;
    const merged = `${this.#currentListing}.merged`;
    // A listing names the root "./".
    await writeNames(
      namesFile,
      toCopy.map((name) => (name === '.' ? './' : name)),
    );
    await runScript(scriptCommand('list-files.sh', [this.#volume, namesFile, before]));
    const root = Buffer.from(`${this.#volume}/`);
    await inParallel(toRemove, parallelRemovals, (name) =>
      removeAroundMounts(this.#volume, mounts, Buffer.concat([root, Buffer.from(name, 'latin1')])),
    );
    await copyFiles(this.#data, this.#volume, mounts, ['--null', '--no-recursion', `--files-from=${namesFile}`]);
    await runScript(scriptCommand('list-files.sh', [this.#volume, namesFile, after]));
    await runScript(
      scriptCommand('merge-listings.sh', [this.#cleanListing, this.#currentListing, before, after, merged]),
    );
    return merged;
  }

  /** Without a clean listing, the next rollback replaces the whole volume. */
  async #markClean(listing: string): Promise<void> {
    // A truncated listing would make the files that it lacks look new.
    await using handle = await open(listing);
    await handle.datasync();
    await rename(listing, this.#cleanListing);
  }
}
