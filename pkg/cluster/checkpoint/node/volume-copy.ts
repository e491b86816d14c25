import { mkdir, open, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { copyTree } from '../../../base/archive/copy-tree.ts';
import { tarCreateFlags, tarEnvironment, tarExtractFlags } from '../../../base/archive/extract-tar.ts';
import { removeTree } from '../../../base/files/file-tree.ts';
import { exists } from '../../../kubelet/contracts/directory-entries.ts';
import { inParallel } from '../../host/in-parallel.ts';
import { mustRun } from '../../host/run-command.ts';
import { areListingsEqual, compareListings, writeListing, type VolumeDifference } from './volume-listing.ts';

const parallelRemovals = 16;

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

  exists(): Promise<boolean> {
    return exists(this.#data);
  }

  /** `mappedInodes` are the files that processes can write to through memory. Those processes must be paused. */
  async save(mappedInodes: readonly string[]): Promise<void> {
    await mkdir(this.#directory);
    if (mappedInodes.length > 0) {
      // A write to a mapped page updates the ctime only if the page has been synced since the last write.
      const tests = mappedInodes.flatMap((inode) => ['-o', '-inum', inode]);
      await mustRun('find', [this.#volume, '-type', 'f', '(', '-false', ...tests, ')', '-exec', 'sync', '{}', '+']);
    }
    await this.#markClean();
    await copyTree(this.#volume, this.#data, { skipsMounts: true });
  }

  async hasChanged(): Promise<boolean> {
    const isListed = await writeListing(this.#volume, this.#currentListing);
    return !isListed || !(await areListingsEqual(this.#cleanListing, this.#currentListing));
  }

  async restore(): Promise<void> {
    const isListed = await writeListing(this.#volume, this.#currentListing);
    const difference = isListed ? await compareListings(this.#cleanListing, this.#currentListing) : undefined;
    if (difference === undefined) {
      await removeTree(this.#volume);
      await mkdir(path.dirname(this.#volume), { recursive: true });
      await copyTree(this.#data, this.#volume, { skipsMounts: true });
    } else {
      await this.#undo(difference);
    }
    await this.#markClean();
  }

  async #undo({ toRemove, toCopy }: VolumeDifference): Promise<void> {
    const root = Buffer.from(`${this.#volume}/`);
    await inParallel(toRemove, parallelRemovals, (name) =>
      removeTree(Buffer.concat([root, Buffer.from(name, 'latin1')])),
    );
    const list = path.join(this.#directory, 'to-copy');
    await writeFile(list, toCopy.map((name) => `${name}\0`).join(''), 'latin1');
    const pack = `tar -C "$1" ${tarCreateFlags.join(' ')} --record-size=64K --null --no-recursion --files-from="$3"`;
    const unpack = `tar -C "$2" ${tarExtractFlags.join(' ')} --record-size=64K`;
    const script = `set -o noglob -o pipefail; ${pack} | ${unpack}`;
    await mustRun('bash', ['-c', script, 'bash', this.#data, this.#volume, list], { env: tarEnvironment() });
  }

  /** Without a clean listing, the next rollback replaces the whole volume. */
  async #markClean(): Promise<void> {
    if (!(await writeListing(this.#volume, this.#currentListing))) return;
    // A truncated listing would make the files that it lacks look new.
    const handle = await open(this.#currentListing);
    await handle.datasync().finally(() => handle.close());
    await rename(this.#currentListing, this.#cleanListing);
  }
}
