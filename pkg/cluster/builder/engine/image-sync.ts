import { StoredFile } from '../../state/stored-file.ts';
import type { ImageDigests } from '../build-cache.ts';

/** The images of the engine and of the cluster. */
export interface ImageSides {
  inEngine(): Promise<ImageDigests>;
  inCluster(): ImageDigests;
  /** Loads the engine's images on all nodes. Returns their digests there, except for those that still lack layers. */
  copyToCluster(images: ImageDigests): Promise<ImageDigests>;
  /** Gives the engine the cluster's image. Returns its digest, or undefined if the cluster lacks a part of it. */
  copyToEngine(name: string): Promise<string | undefined>;
  removeFromEngine(names: readonly string[]): Promise<void>;
}

/** What each side had under a name when they were last reconciled. */
type SyncedNames = Map<string, { readonly engine: string | undefined; readonly cluster: string }>;

const syncedFile = new StoredFile<SyncedNames>('synced-images.json', {
  decode: (text) => new Map(JSON.parse(text) as []),
  encode: (names) => JSON.stringify([...names]),
});

/**
 * Makes a name mean the same image in the engine and in the cluster: the side on which it has changed wins. A removal
 * from the engine is not passed on, because scripts run `docker rmi` after a load to save space.
 */
export class ImageSync {
  readonly #sides: ImageSides;
  readonly #directory: string;
  #queue: Promise<unknown> = Promise.resolve();
  #lastFailure: { readonly cause: unknown } | undefined;
  /** `directory` has the engine's data. */
  constructor(sides: ImageSides, directory: string) {
    this.#sides = sides;
    this.#directory = directory;
  }

  /** An image that the cluster refuses loses its name in the engine too. Only `beginChange` reports that. */
  reconcile(): Promise<void> {
    const done = this.#queue.then(async () => {
      const synced: SyncedNames = syncedFile.read(this.#directory) ?? new Map<string, never>();
      try {
        await this.#followEngine(synced);
        await this.#followCluster(synced);
      } finally {
        await syncedFile.write(this.#directory, synced);
      }
    });
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Call this before a request that can name an image. The result resolves when all nodes have that image. */
  beginChange(): () => Promise<void> {
    const earlierFailure = this.#lastFailure;
    return async () => {
      await this.reconcile();
      // A concurrent request may have tried to load this one's image.
      if (this.#lastFailure !== earlierFailure) {
        throw this.#lastFailure?.cause;
      }
    };
  }

  async #followEngine(synced: SyncedNames): Promise<void> {
    const images = await this.#sides.inEngine();
    const changed = Object.entries(images).filter(([name, digest]) => synced.get(name)?.engine !== digest);
    if (changed.length === 0) {
      return;
    }
    try {
      const loaded = await this.#sides.copyToCluster(Object.fromEntries(changed));
      for (const [name, cluster] of Object.entries(loaded)) {
        synced.set(name, { engine: images[name], cluster });
      }
    } catch (cause) {
      this.#lastFailure = { cause };
      await this.#forget(
        changed.map(([name]) => name),
        synced,
      );
    }
  }

  async #followCluster(synced: SyncedNames): Promise<void> {
    const images = this.#sides.inCluster();
    const outdated = [...synced].filter(([name, { cluster }]) => images[name] !== cluster).map(([name]) => name);
    await this.#forget(outdated, synced);
    for (const [name, cluster] of Object.entries(images)) {
      if (!synced.has(name)) {
        synced.set(name, { engine: await this.#sides.copyToEngine(name), cluster });
      }
    }
  }

  async #forget(names: readonly string[], synced: SyncedNames): Promise<void> {
    await this.#sides.removeFromEngine(names);
    for (const name of names) {
      synced.delete(name);
    }
  }
}
