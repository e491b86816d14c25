import { createHash } from 'node:crypto';
import { mkdir, rename } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { currentBootId, listDirectory } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { abandonedWorkDirectories, newWorkDirectory, removeWorkDirectory } from '../images/changes/work-directory.ts';
import { withClusterLock } from '../model/state/cluster-lock.ts';
import { cacheFiles, cacheOf } from '../model/state/layout.ts';
import { StoredFile } from '../model/state/stored-file.ts';
import type { DirectoryContext } from './build-request.ts';

export interface ContextUse {
  /** When the last build began to read it. */
  readonly usedMs: number;
  /** The size of the copy that the docker driver has uploaded. */
  readonly bytes: number;
}

/** The digests of manifests or indexes, by the full names of their images. */
export type ImageDigests = Readonly<Record<string, string>>;

export interface CacheRecord {
  /** The boot of the host in which the cache was last used. */
  readonly bootId: string;
  /** By the results of `contextCopyName`. */
  readonly contexts: Readonly<Record<string, ContextUse>>;
  /** What builds have pulled from other registries. */
  readonly baseImages: ImageDigests;
  /** Set once `coxswain docker-env` has run. The engine's socket then stays open for as long as the cluster runs. */
  readonly dockerEnv?: { readonly cacheBytesMax: number } | undefined;
}

function completeRecord({ bootId = '', contexts = {}, baseImages = {}, dockerEnv }: Partial<CacheRecord>): CacheRecord {
  return { bootId, contexts, baseImages, dockerEnv };
}

const recordFile = new StoredFile<CacheRecord>('usage.json', {
  decode: (text) => completeRecord(JSON.parse(text) as Partial<CacheRecord>),
  encode: (record) => JSON.stringify(record),
});

/** The entries of the cache. */
export const cacheParts = {
  /** Has a directory for each version of Docker's programs. */
  programs: 'programs',
  /** The `docker` command for a host that has none. */
  bin: 'bin',
  /** The commands that it runs. It also writes the directory `configs`. */
  clients: 'libexec',
  /** Has the engine's store if the user's cache cannot. */
  stores: 'stores',
  sockets: 'sockets',
  log: 'engine.log',
  /** The docker driver's copies of contexts that no build is using. */
  contexts: 'contexts',
  /** The copies that the docker driver is updating from the host. */
  uploads: 'uploads',
  /** Has the temporary directories of running commands. */
  builds: 'builds',
} as const;

/** Returns the path of a context's copy in the cache. */
export function contextCopyName({ directory }: DirectoryContext): string {
  return `${cacheParts.contexts}/${createHash('sha256').update(directory).digest('hex').slice(0, 16)}`;
}

/** What a cluster keeps between builds. The results of steps are in the user's stores. */
export class BuildCache {
  readonly directory: string;
  constructor(stateDirectory: string) {
    this.directory = cacheFiles.builder.pathIn(cacheOf(stateDirectory));
  }

  pathOf(...names: readonly string[]): string {
    return path.join(this.directory, ...names);
  }

  /** Returns the paths in the cache of what one of its directories has. */
  entries(part: string): readonly string[] {
    return listDirectory(this.pathOf(part)).map((name) => path.join(part, name));
  }

  get record(): CacheRecord {
    return recordFile.read(this.directory) ?? completeRecord({});
  }

  /** The caller holds the lock. */
  updateRecord(changes: Partial<CacheRecord>): Promise<void> {
    return recordFile.write(this.directory, { ...this.record, ...changes });
  }

  /** Keeps other commands from changing the record or the programs, and from starting the engine. */
  async locked<T>(work: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    // Images have setuid programs, contexts have the user's files, and the sockets give access to the cluster.
    await mkdir(this.directory, { recursive: true, mode: 0o700 });
    return withClusterLock(this.directory, () => undefined, work, { signal });
  }

  /** Removes what killed commands and a reboot have left. The caller holds the lock. */
  async repair(): Promise<void> {
    const bootId = currentBootId();
    if (this.record.bootId !== bootId) {
      // An upload does not sync its files, so a power cut can leave them empty.
      await this.remove([cacheParts.contexts]);
      await this.updateRecord({ bootId });
    }
    for (const directory of abandonedWorkDirectories(this.pathOf(cacheParts.builds))) {
      await removePath(directory);
    }
    for (const name of [cacheParts.programs, cacheParts.sockets, cacheParts.contexts]) {
      await mkdir(this.pathOf(name), { recursive: true, mode: 0o700 });
    }
  }

  /** Removes entries, given by their paths in the cache. An interruption leaves none of them incomplete. */
  async remove(names: readonly string[]): Promise<void> {
    for (const name of names) {
      const trash = newWorkDirectory(this.pathOf(cacheParts.builds));
      await mkdir(path.dirname(trash), { recursive: true });
      await rename(this.pathOf(name), trash).catch(ignoreErrno('ENOENT'));
      await removePath(trash);
    }
  }

  /** Calls `work` with a directory that is removed afterwards. */
  async withDirectory<T>(work: (directory: string) => Promise<T>): Promise<T> {
    const directory = newWorkDirectory(this.pathOf(cacheParts.builds));
    await mkdir(directory, { recursive: true });
    return work(directory).finally(() => removeWorkDirectory(directory));
  }
}
