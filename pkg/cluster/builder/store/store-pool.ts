/**
 * Lends the user's stores to the engines of clusters. All engines prefer the first store, and an idle one hands it over
 * when it is asked. The others exist so that a long build does not hold up other clusters.
 */
import { randomUUID } from 'node:crypto';
import { accessSync, constants, mkdirSync, statfsSync, statSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt } from '../../../base/errors.ts';
import { socketsIn, tryLock } from '../../../base/files/socket-lock.ts';
import { cacheDirectory, type Environment } from '../../host/host-user.ts';
import { listDirectory } from '../../host/proc.ts';
import { removeEmpty } from '../../host/removal.ts';
import { isTrustedCache } from '../../host/user-cache.ts';
import { buildStores } from '../../model/state/layout.ts';
import { EngineStore } from './engine-store.ts';

export interface BorrowedStore {
  readonly store: EngineStore;
  readonly unlock: () => Promise<void>;
}

/** How long a process waits for one holder of a store. */
export interface Patience {
  readonly forBuildMs: number;
  readonly forIdleEngineMs: number;
}

const defaultPatience: Patience = { forBuildMs: 30_000, forIdleEngineMs: 6_000 };
/** ext4, XFS and Btrfs, as statfs names them. A network file system, for example, cannot hold an overlay's layers. */
const layerFileSystems = [0xef53, 0x58465342, 0x9123683e];

export const userStoresDirectory = (env: Environment): string => buildStores.pathIn(path.resolve(cacheDirectory(env)));

/** Whether the user's cache can have the stores for a cluster with this directory. */
export function canShareStores(env: Environment, clusterDirectory: string): boolean {
  const cache = cacheDirectory(env);
  const isSuitable = (): boolean => {
    mkdirSync(cache, { recursive: true, mode: 0o700 });
    accessSync(cache, constants.W_OK);
    const isBesideCluster = statSync(cache).dev === statSync(clusterDirectory).dev;
    return isTrustedCache(cache) && (isBesideCluster || layerFileSystems.includes(statfsSync(cache).type));
  };
  return attempt(isSuitable) ?? false;
}

interface Contender {
  /** Whether to ask the holder for the store. */
  readonly asks: boolean;
  /** Is called whenever another process asks for the store. */
  readonly onWanted?: () => void;
}

/**
 * Keeps waiting while the store changes hands. Returns undefined when one holder has kept it for `waitMs`. The lock is
 * a socket, because the docker driver's clusters share stores, but cannot see each other's PIDs.
 */
async function lockWithin(
  store: EngineStore,
  waitMs: number,
  { asks, onWanted }: Contender,
): Promise<BorrowedStore | undefined> {
  // The sockets are beside the store, so that its holder can remove it.
  const { dir, base } = path.parse(store.directory);
  let firstSeenMs = new Map<string, number>();
  for (;;) {
    await mkdir(dir, { recursive: true, mode: 0o700 });
    const result = await tryLock(socketsIn(dir, onWanted), randomUUID(), `.${base}-`);
    if ('release' in result) {
      return { store, unlock: result.release };
    }
    for (const holder of result.holders.values()) holder.leave(asks);
    const nowMs = performance.now();
    firstSeenMs = new Map(result.holders.keys().map((holder) => [holder, firstSeenMs.get(holder) ?? nowMs]));
    if (nowMs - Math.min(...firstSeenMs.values()) >= waitMs) {
      return undefined;
    }
    // Jitter keeps two contenders from colliding again.
    await delay(20 + Math.random() * 100);
  }
}

export class StorePool {
  readonly #directory: string;
  readonly #patience: Patience;
  constructor(directory: string, patience: Patience = defaultPatience) {
    this.#directory = directory;
    this.#patience = patience;
  }

  #stores(): readonly EngineStore[] {
    const names = listDirectory(this.#directory).filter((name) => /^[0-9a-f]{12}-\d+$/.test(name));
    return names.map((name) => new EngineStore(path.join(this.#directory, name)));
  }

  /** Only engines of the same `kind`, which is 12 hexadecimal digits, can use each other's stores. */
  async borrow(kind: string, onWanted: () => void): Promise<BorrowedStore> {
    const { forBuildMs, forIdleEngineMs } = this.#patience;
    for (let number = 1; ; number++) {
      const store = new EngineStore(path.join(this.#directory, `${kind}-${number}`));
      const borrowed = await lockWithin(store, number === 1 ? forBuildMs : forIdleEngineMs, { asks: true, onWanted });
      if (borrowed !== undefined) {
        return borrowed;
      }
    }
  }

  /** Keeps the most recently used of the other stores that fit into `bytesMax`, and those that have an engine. */
  async trimOthers(current: EngineStore, bytesMax: number): Promise<void> {
    const others = this.#stores().filter(({ directory }) => directory !== current.directory);
    let freeBytes = bytesMax;
    for (const store of others.sort((a, b) => b.usedMs - a.usedMs)) {
      if (store.bytes < freeBytes) {
        freeBytes -= store.bytes;
      } else {
        const borrowed = await lockWithin(store, 0, { asks: false });
        await borrowed?.store.remove().finally(borrowed.unlock);
      }
    }
  }

  /** Removes the stores in which no build is running. */
  async prune(): Promise<{ readonly removed: number; readonly inUse: number }> {
    const stores = this.#stores();
    let removed = 0;
    for (const store of stores) {
      const borrowed = await lockWithin(store, this.#patience.forIdleEngineMs, { asks: true });
      if (borrowed !== undefined) {
        await store.remove().finally(borrowed.unlock);
        removed++;
      }
    }
    await removeEmpty(this.#directory);
    return { removed, inUse: stores.length - removed };
  }
}
