import { mkdir, readdir, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { errorCode } from '../../base/errors.ts';
import { linkOrCopy } from '../images/oci/oci-layout.ts';

const maxAgeMs = 30 * 24 * 3_600_000;

/**
 * Keeps downloads by checksum, outside any cluster, so that they outlive a failed creation. It only saves time, so it
 * ignores file system errors. Callers must verify what they take.
 */
export class DownloadStore {
  readonly #directory: string;
  readonly #isUsable: () => boolean;
  /** Groups of packages have files in common, so writes are serialized. */
  #writing: Promise<unknown> | undefined;
  readonly #added = new Set<string>();
  constructor(directory: string, isUsable = (): boolean => true) {
    this.#directory = directory;
    this.#isUsable = isUsable;
  }

  /** Returns false if the store does not have the file. */
  take(sha256: string, target: string): Promise<boolean> {
    return this.#try(() => linkOrCopy(path.join(this.#directory, sha256), target));
  }

  /** The first call also removes old files. */
  async keep(sha256: string, file: string): Promise<void> {
    this.#added.add(sha256);
    const earlier = this.#writing ?? this.#try(() => this.#prepare());
    this.#writing = earlier.then(() => this.#try(() => linkOrCopy(file, path.join(this.#directory, sha256))));
    await this.#writing;
  }

  /** Removes the files that this store has added. Those of other processes stay, because they may still be needed. */
  async discardAdded(): Promise<void> {
    for (const sha256 of this.#added) await this.#try(() => rm(path.join(this.#directory, sha256)));
    this.#added.clear();
  }

  async #prepare(): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    for (const name of await readdir(this.#directory)) {
      const file = path.join(this.#directory, name);
      if ((await stat(file)).mtimeMs < Date.now() - maxAgeMs) await rm(file);
    }
  }

  async #try(work: () => Promise<void>): Promise<boolean> {
    try {
      if (!this.#isUsable()) return false;
      await work();
      return true;
    } catch (err) {
      if (errorCode(err) === undefined) throw err;
      return false;
    }
  }
}
