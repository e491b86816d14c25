import { createHash, randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, rename, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { listDirectory, readValue } from '../host/proc.ts';
import { removeEmpty, removePath } from '../host/removal.ts';
import { lockHolder, withClusterLock } from '../state/cluster-lock.ts';
import { cacheFiles, cacheOf } from '../state/layout.ts';
import { StoredFile, StoredPath } from '../state/stored-file.ts';
import type { DirectoryContext } from './build-request.ts';
import type { CacheUsage } from './cache-limit.ts';

export interface CacheRecord extends CacheUsage {
  /** The boot of the host in which the cache was last used. */
  readonly bootId: string;
  /** The names of the base images that the cluster has served. */
  readonly clusterImages: readonly string[];
}

const emptyRecord: CacheRecord = { bootId: '', images: {}, trees: {}, clusterImages: [] };

const recordFile = new StoredFile<CacheRecord>('usage.json', {
  decode: (text) => ({ ...emptyRecord, ...(JSON.parse(text) as Partial<CacheRecord>) }),
  encode: (record) => JSON.stringify(record),
});

/** The directories of the cache. */
export const cacheParts = {
  /** Has a directory for each version of Buildah. */
  programs: 'programs',
  /** Buildah's images and layers. */
  storage: 'storage',
  /** Buildah's locks and counts of mounts, which concurrent builds share. */
  runtime: 'run',
  /** The directories of RUN --mount=type=cache. */
  mounts: 'mounts',
  /** The copies of contexts that no build is using. */
  contexts: 'contexts',
  /** The copies that the docker driver is updating from the host. */
  uploads: 'uploads',
  /** Has a directory for each running build, whose lock that build holds. */
  builds: 'builds',
} as const;

/** Returns the path of a context's copy in the cache. */
export function contextCopyName({ directory }: DirectoryContext): string {
  return `${cacheParts.contexts}/${createHash('sha256').update(directory).digest('hex').slice(0, 16)}`;
}

const finishedMarker = new StoredPath('finished');

const isRunning = (build: string): boolean => lockHolder(build) !== undefined;

/**
 * What a cluster keeps between builds. Builds share it, as Buildah allows. Nothing is removed unless its lock is held
 * and no other build is running.
 */
export class BuildCache {
  readonly directory: string;
  constructor(stateDirectory: string) {
    this.directory = cacheFiles.builder.pathIn(cacheOf(stateDirectory));
  }

  pathOf(...names: readonly string[]): string {
    return path.join(this.directory, ...names);
  }

  get record(): CacheRecord {
    return recordFile.read(this.directory) ?? emptyRecord;
  }

  /** The caller holds the lock. */
  updateRecord(changes: Partial<CacheRecord>): Promise<void> {
    return recordFile.write(this.directory, { ...this.record, ...changes });
  }

  /** Keeps other builds from starting or finishing while `work` runs. */
  locked<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    return withClusterLock(this.directory, () => undefined, work, { signal });
  }

  get #builds(): readonly string[] {
    return listDirectory(this.pathOf(cacheParts.builds)).map((name) => this.pathOf(cacheParts.builds, name));
  }

  /** Whether no build needs the cache. */
  get isIdle(): boolean {
    return this.#builds.every((directory) => !isRunning(directory) || finishedMarker.existsIn(directory));
  }

  /** Notes that a build needs only its own directory now. Of concurrent builds, the last finds the cache idle. */
  markFinished(directory: string): Promise<void> {
    return writeFile(finishedMarker.pathIn(directory), '');
  }

  /** Removes the directories of killed builds. The caller holds the lock. */
  async removeAbandoned(): Promise<void> {
    for (const directory of this.#builds) {
      // An empty directory may be that of a build that is just taking its lock. If it goes, that build tries again.
      await removeEmpty(directory);
      if (existsSync(directory) && !isRunning(directory)) {
        await removePath(directory);
      }
    }
  }

  /** Removes what killed builds and a reboot have left, and creates what is missing. The caller holds the lock. */
  async #repair(): Promise<void> {
    const bootId = readValue('/proc/sys/kernel/random/boot_id');
    if (this.record.bootId !== bootId) {
      // Neither Buildah nor the copy of a context syncs its files, so a power cut during a build can leave them empty.
      const damaged = this.#builds.every(isRunning) ? [] : [cacheParts.storage, cacheParts.mounts];
      await this.remove([cacheParts.runtime, cacheParts.contexts, ...damaged]);
      await this.updateRecord({ bootId });
    }
    await this.removeAbandoned();
    for (const name of Object.values(cacheParts)) {
      await mkdir(this.pathOf(name), { recursive: true });
    }
  }

  /** Removes directories, given by their paths in the cache. An interruption leaves none of them incomplete. */
  async remove(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const trash = this.#newBuildDirectory();
      await mkdir(path.dirname(trash), { recursive: true });
      await rename(this.pathOf(name), trash).catch(ignoreErrno('ENOENT'));
      await removePath(trash);
    }
    const trees = Object.entries(this.record.trees).filter(([name]) => !names.some((gone) => name.startsWith(gone)));
    await this.updateRecord({ trees: Object.fromEntries(trees) });
  }

  #newBuildDirectory(): string {
    return this.pathOf(cacheParts.builds, randomBytes(6).toString('hex'));
  }

  /** Runs `work` as a build, with a directory that is removed afterwards. */
  async withBuild<T>(work: (directory: string) => Promise<T>, signal?: AbortSignal): Promise<T> {
    // Images have setuid programs, and contexts have the user's files.
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    const directory = this.#newBuildDirectory();
    const run = async (): Promise<T> => {
      try {
        // This also waits for a build that has found the cache idle, and is removing things.
        await this.locked(() => this.#repair(), signal);
        return await work(directory);
      } finally {
        await removePath(directory);
      }
    };
    return withClusterLock(directory, () => undefined, run);
  }
}

/** Removes a cluster's build cache, unless a build is running. Returns whether there was one to remove. */
export async function pruneBuildCache(stateDirectory: string): Promise<boolean> {
  const cache = new BuildCache(stateDirectory);
  if (!existsSync(cache.pathOf(cacheParts.programs))) {
    return false;
  }
  return cache.locked(async () => {
    if (!cache.isIdle) {
      return false;
    }
    await cache.remove(Object.values(cacheParts).filter((name) => name !== cacheParts.builds));
    await cache.removeAbandoned();
    await recordFile.remove(cache.directory);
    return true;
  });
}
