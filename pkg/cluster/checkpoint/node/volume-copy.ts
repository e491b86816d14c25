import { lstat, mkdir, open, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { copyTree } from '../../../base/archive/copy-tree.ts';
import { tarCreateFlags, tarEnvironment, tarExtractFlags } from '../../../base/archive/extract-tar.ts';
import { ignoreErrno } from '../../../base/errors.ts';
import { inParallel } from '../../../host/in-parallel.ts';
import { mustRun } from '../../../host/run-command.ts';
import { scriptCommand } from '../../../host/shell-script.ts';
import { findInnerMounts, removeAroundMounts } from './inner-mounts.ts';
import { areListingsEqual, compareListings, writeListing, type VolumeDifference } from './volume-listing.ts';

const parallelRemovals = 16;

/** `selection` has the arguments that tell tar which files to copy. */
async function copyFiles(
  source: string,
  target: string,
  mounts: readonly string[],
  selection: readonly string[],
): Promise<void> {
  const exclusions = ['--anchored', '--no-wildcards', ...mounts.map((mount) => `--exclude=./${mount}`)];
  const pack = ['-C', source, ...tarCreateFlags, '--record-size=64K', ...exclusions, ...selection];
  const unpack = ['-C', target, ...tarExtractFlags, '--record-size=64K'];
  const [shell, ...args] = scriptCommand('copy-with-tar.sh', [String(pack.length), ...pack, ...unpack]);
  await mustRun(shell, args, { env: tarEnvironment() });
}

async function copyAllFiles(source: string, target: string, mounts: readonly string[]): Promise<void> {
  if (mounts.length === 0) return copyTree(source, target, { skipsMounts: true });
  await mkdir(target, { recursive: true });
  await copyFiles(source, target, mounts, ['.']);
}

/** One volume in one checkpoint. Its methods are safe to repeat after an interruption. */
export class VolumeCopy {
  readonly #volume: string;
  readonly #directory: string;
  readonly #data: string;
  /** The listing of the volume from the last time that it was equal to the copy. */
  readonly #cleanListing: string;
  readonly #currentListing: string;
  constructor(volume: string, directory: string) {
    this.#volume = volume;
    this.#directory = directory;
    this.#data = path.join(directory, 'data');
    this.#cleanListing = path.join(directory, 'clean');
    this.#currentListing = path.join(directory, 'current');
  }

  /** The copy of a symbolic link is a link, whose target need not exist. */
  async exists(): Promise<boolean> {
    return (await lstat(this.#data).catch(ignoreErrno('ENOENT'))) !== undefined;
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
    await this.#markClean(mounts);
    await copyAllFiles(this.#volume, this.#data, mounts);
  }

  async hasChanged(): Promise<boolean> {
    const isListed = await writeListing(this.#volume, await findInnerMounts(this.#volume), this.#currentListing);
    return !isListed || !(await areListingsEqual(this.#cleanListing, this.#currentListing));
  }

  /** If `confirmUnused` rejects, a pod may have written meanwhile, and the volume still counts as changed. */
  async restore(confirmUnused?: () => Promise<unknown>): Promise<void> {
    const mounts = await findInnerMounts(this.#volume);
    const isListed = await writeListing(this.#volume, mounts, this.#currentListing);
    const difference = isListed ? await compareListings(this.#cleanListing, this.#currentListing) : undefined;
    if (difference === undefined) {
      await removeAroundMounts(this.#volume, mounts);
      await mkdir(path.dirname(this.#volume), { recursive: true });
      await copyAllFiles(this.#data, this.#volume, mounts);
    } else {
      await this.#undo(difference, mounts);
    }
    await confirmUnused?.();
    await this.#markClean(mounts);
  }

  async #undo({ toRemove, toCopy }: VolumeDifference, mounts: readonly string[]): Promise<void> {
    const root = Buffer.from(`${this.#volume}/`);
    await inParallel(toRemove, parallelRemovals, (name) =>
      removeAroundMounts(this.#volume, mounts, Buffer.concat([root, Buffer.from(name, 'latin1')])),
    );
    const list = path.join(this.#directory, 'to-copy');
    await writeFile(list, toCopy.map((name) => `${name}\0`).join(''), 'latin1');
    await copyFiles(this.#data, this.#volume, mounts, ['--null', '--no-recursion', `--files-from=${list}`]);
  }

  /** Without a clean listing, the next rollback replaces the whole volume. */
  async #markClean(mounts: readonly string[]): Promise<void> {
    if (!(await writeListing(this.#volume, mounts, this.#currentListing))) return;
    // A truncated listing would make the files that it lacks look new.
    const handle = await open(this.#currentListing);
    await handle.datasync().finally(() => handle.close());
    await rename(this.#currentListing, this.#cleanListing);
  }
}
