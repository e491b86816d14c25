import { existsSync } from 'node:fs';
import { StoredFile } from '../../model/state/stored-file.ts';
import type { ImageDigests } from '../build-cache.ts';
import type { ProducedImage } from './produced-images.ts';

export interface ResolvedImage extends ProducedImage {
  readonly digest: string;
}

/** Moves images between the engine and its cluster. */
export interface ImageTransfer {
  inEngine(): Promise<ImageDigests>;
  inCluster(): ImageDigests;
  /** Whether this is the cluster's built-in image of that name. */
  isBuiltIn(image: Pick<ResolvedImage, 'name' | 'digest'>): boolean;
  /** Loads all of the images on all nodes, or rejects. Returns their digests there. */
  copyToCluster(images: readonly ResolvedImage[]): Promise<ImageDigests>;
  /** Gives the engine the cluster's image. Returns its digest, or undefined if the cluster lacks a part of it. */
  copyToEngine(name: string): Promise<string | undefined>;
  /** Returns false if the engine has no image with this digest. */
  nameInEngine(name: string, digest: string): Promise<boolean>;
  /** Leaves the images in the engine, as dangling ones. */
  untagInEngine(names: readonly string[]): Promise<void>;
  removeFromEngine(names: readonly string[]): Promise<void>;
}

/** What a name means in the engine, for as long as the cluster has the digest `cluster` under it. */
interface Meaning {
  /** Undefined after `docker rmi`. It differs from the cluster's digest if a load has dropped the image's index. */
  readonly engine: string | undefined;
  /** Undefined for a base image that only the engine has. */
  readonly cluster: string | undefined;
}

export const engineNamesFile = new StoredFile<Map<string, Meaning>>('names.json', {
  decode: (text) => new Map(JSON.parse(text) as []),
  encode: (names) => JSON.stringify([...names]),
});

/** The names that a request may change. Those of an archive are unknown until it has been read. */
export type ClaimedNames = readonly string[] | 'any';

/**
 * Keeps the engine's names. The cluster decides what a name means, and only `deliver` changes the cluster. Whatever
 * else the engine has named, as a build does that then fails, is taken back.
 */
export class EngineNames {
  readonly #transfer: ImageTransfer;
  readonly #directory: string;
  readonly #meanings: Map<string, Meaning>;
  readonly #claims = new Set<{ readonly names: ClaimedNames }>();
  #queue: Promise<unknown> = Promise.resolve();
  /** `directory` belongs to the cluster. */
  constructor(transfer: ImageTransfer, directory: string) {
    this.#transfer = transfer;
    this.#directory = directory;
    this.#meanings = engineNamesFile.read(directory) ?? new Map<string, never>();
  }

  async #save(): Promise<void> {
    // The cluster may have been deleted meanwhile.
    if (existsSync(this.#directory)) {
      await engineNamesFile.write(this.#directory, this.#meanings);
    }
  }

  #inTurn(work: () => Promise<void>): Promise<void> {
    const done = this.#queue.then(work).finally(() => this.#save());
    this.#queue = done.catch(() => undefined);
    return done;
  }

  /** Makes the next build ask the registry for a base image that it has got as a built-in one. */
  forgetBuiltInImages(): void {
    for (const [name, { engine }] of this.#meanings) {
      if (engine !== undefined && this.#transfer.isBuiltIn({ name, digest: engine })) {
        this.#meanings.delete(name);
      }
    }
  }

  /** Call this before any request. The images that an earlier user has left lose their names, but stay cached. */
  async untagForeignImages(): Promise<void> {
    const images = Object.entries(await this.#transfer.inEngine());
    const foreign = images.filter(([name, digest]) => this.#meanings.get(name)?.engine !== digest);
    await this.#transfer.untagInEngine(foreign.map(([name]) => name));
  }

  /** Lets a request change these names in the engine, until it calls the result. */
  claim(names: ClaimedNames): () => void {
    const claim = { names };
    this.#claims.add(claim);
    return () => void this.#claims.delete(claim);
  }

  #isClaimed(name: string): boolean {
    return [...this.#claims].some(({ names }) => names === 'any' || names.includes(name));
  }

  /** Resolves when all nodes have what a successful request has produced. That request still has its claim. */
  deliver(produced: readonly ProducedImage[]): Promise<void> {
    return this.#inTurn(async () => {
      const inEngine = await this.#transfer.inEngine();
      const images = produced.map((image) => {
        const digest = image.digest ?? inEngine[image.name];
        if (digest === undefined) {
          throw new Error(`another command has removed ${image.name}`);
        }
        return { ...image, digest };
      });
      const isForNodes = (image: ResolvedImage): boolean =>
        image.origin === 'local' || (image.origin === 'pulled' && !this.#transfer.isBuiltIn(image));
      const forNodes = images.filter(isForNodes);
      const before = this.#transfer.inCluster();
      const loaded = forNodes.length === 0 ? {} : await this.#transfer.copyToCluster(forNodes);
      for (const { name, digest } of images) {
        if (loaded[name] !== undefined || before[name] === undefined) {
          this.#meanings.set(name, { engine: digest, cluster: loaded[name] });
        }
      }
    });
  }

  /** Runs a request that removes images. The cluster keeps them, because scripts run `docker rmi` after a load. */
  withRemoval(remove: () => Promise<void>): Promise<void> {
    return this.#inTurn(async () => {
      await remove();
      const inEngine = await this.#transfer.inEngine();
      for (const [name, { cluster }] of this.#meanings) {
        if (inEngine[name] === undefined) {
          this.#meanings.set(name, { engine: undefined, cluster });
        }
      }
    });
  }

  /** Runs `work` unless a request is producing images. New requests wait for it in `followCluster`. */
  unlessClaimed(work: () => Promise<void>): Promise<void> {
    return this.#inTurn(() => (this.#claims.size === 0 ? work() : Promise.resolve()));
  }

  /** Makes each name mean in the engine what it means in the cluster. */
  followCluster(): Promise<void> {
    return this.#inTurn(async () => {
      const inEngine = await this.#transfer.inEngine();
      const inCluster = this.#transfer.inCluster();
      const obsolete: string[] = [];
      for (const name of new Set([...Object.keys({ ...inEngine, ...inCluster }), ...this.#meanings.keys()])) {
        const meaning = this.#meanings.get(name);
        const cluster = inCluster[name];
        let engine = meaning?.engine;
        if (meaning?.cluster !== cluster) {
          engine = await this.#transfer.copyToEngine(name);
        } else if (this.#isClaimed(name)) {
          continue;
        } else if (engine !== undefined && engine !== inEngine[name]) {
          engine = await this.#restore(name, engine);
        }
        if (engine === undefined && inEngine[name] !== undefined) {
          obsolete.push(name);
        }
        if (engine === undefined && cluster === undefined) {
          this.#meanings.delete(name);
        } else {
          this.#meanings.set(name, { engine, cluster });
        }
      }
      await this.#transfer.removeFromEngine(obsolete);
    });
  }

  /** Prefers the engine's own copy, because the cluster's lacks attestations and other platforms. */
  async #restore(name: string, digest: string): Promise<string | undefined> {
    return (await this.#transfer.nameInEngine(name, digest)) ? digest : this.#transfer.copyToEngine(name);
  }
}
