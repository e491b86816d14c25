import { randomUUID } from 'node:crypto';
import { withoutTag } from '../../../cri/client/image-name.ts';
import { ContainerdClient, type Labels } from '../../images/containerd/client.ts';
import { linkBlobs } from '../../images/containerd/link-blobs.ts';
import { targetOfImage, type BlobStores, type StoredImage } from '../../images/oci/blob-stores.ts';
import { namedRow } from '../../images/oci/image-archives.ts';
import { fullImageName, imageName, isPulledImage, topDigest, type LayoutImage } from '../../images/oci/layout-index.ts';
import { downloadBlob } from '../../images/outbound/registry-blob.ts';
import type { RegistryAccess } from '../../images/outbound/registry-requests.ts';
import { clusterBlobStores, imagePlaces, isBuiltInImage, userImages } from '../../images/store/cluster-images.ts';
import { BuildCache, type ImageDigests } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';
import type { EngineStore } from '../store/engine-store.ts';
import { engineBlobs, loadEngineImages, type ImageForEngine } from './engine-blobs.ts';
import type { ImageTransfer, ResolvedImage } from './engine-names.ts';
import type { ClientLogins } from './produced-images.ts';

export interface TransferSetup {
  readonly stateDirectory: string;
  readonly store: EngineStore;
  /** That of the engine's containerd. */
  readonly socket: string;
  readonly registries: RegistryAccess;
  readonly load: LoadLayout;
}

const leaseMs = 6 * 3_600_000;

/** Docker keeps an image that has no tag under this name. */
export const danglingName = (digest: string): string => `moby-dangling@${digest}`;

/** containerd labels what it pulls with the registry's host, without a port, and with a list of repositories. */
function isPulledAs(name: string, labels: Labels): boolean {
  const [, host, repository = ''] = /^([^/]+?)(?::\d+)?\/(.+)$/.exec(withoutTag(name)) ?? [];
  return labels[`containerd.io/distribution.source.${host}`]?.split(',').includes(repository) === true;
}

/** Moves images between the engine's containerd and the cluster's files. Blobs go to the engine as hard links. */
export class ContainerdImageTransfer implements ImageTransfer {
  readonly #setup: TransferSetup;
  readonly #client: ContainerdClient;
  constructor(setup: TransferSetup) {
    this.#setup = setup;
    this.#client = new ContainerdClient(setup.socket);
  }

  close(): void {
    this.#client[Symbol.dispose]();
  }

  async inEngine(): Promise<ImageDigests> {
    const named = (await this.#client.images()).filter(({ name }) => fullImageName(name) === name);
    return Object.fromEntries(named.map(({ name, target }) => [name, target.digest]));
  }

  inCluster(): ImageDigests {
    const rows = userImages(imagePlaces(this.#setup.stateDirectory));
    return Object.fromEntries(rows.map((row) => [imageName(row), topDigest(row)]));
  }

  #userImage(name: string): LayoutImage | undefined {
    return userImages(imagePlaces(this.#setup.stateDirectory)).find((row) => imageName(row) === name);
  }

  /** Whether the cluster has an image that takes precedence over the registry's image of this name. */
  hidesRegistry(name: string): boolean {
    const row = this.#userImage(name);
    return row !== undefined && !isPulledImage(row);
  }

  isBuiltIn({ name, digest }: Pick<ResolvedImage, 'name' | 'digest'>): boolean {
    return isBuiltInImage(imagePlaces(this.#setup.stateDirectory), name, digest);
  }

  async #withLease<T>(work: (client: ContainerdClient) => Promise<T>): Promise<T> {
    using client = new ContainerdClient(this.#setup.socket, randomUUID());
    try {
      await client.createLease(leaseMs);
      return await work(client);
    } finally {
      await client.releaseLease();
    }
  }

  #linkBlobs(client: ContainerdClient, image: StoredImage, stores: BlobStores): Promise<void> {
    return linkBlobs({ client, directory: this.#setup.store.containerdRoot }, image, stores, {
      keepsSnapshots: false,
    });
  }

  /** Returns the names under which the engine has pulled images with this blob. */
  async #pulledNamesWith(blobDigest: string): Promise<readonly string[]> {
    const stores = engineBlobs(this.#setup.store);
    const names: string[] = [];
    for (const { name, target } of await this.#client.images()) {
      const hasBlob = stores.blobsBelow(target).some(({ digest }) => digest === blobDigest);
      if (hasBlob && isPulledAs(name, (await this.#client.blobLabels(target.digest)) ?? {})) {
        names.push(name);
      }
    }
    return names;
  }

  /** Downloads a blob from the image's own registry if it was pulled, and otherwise from that of its base image. */
  async #download(blobDigest: string, { name, origin, logins }: ResolvedImage, directory: string): Promise<void> {
    const sources = origin === 'pulled' ? [name] : await this.#pulledNamesWith(blobDigest);
    for (const source of sources) {
      try {
        return await downloadBlob(source, blobDigest, directory, {
          ...this.#setup.registries,
          login: logins?.(source),
        });
      } catch (err) {
        if (source === sources.at(-1)) {
          throw err;
        }
      }
    }
  }

  /**
   * Returns an image after adding the layers that the engine lacks, or undefined if it stays incomplete. containerd
   * does not pull a layer that it has unpacked already, even if that came with another compression. The layer is then
   * also missing from every image that is built on the pulled one.
   */
  async #completedImage(client: ContainerdClient, resolved: ResolvedImage): Promise<StoredImage | undefined> {
    const { stateDirectory, store } = this.#setup;
    const { name, digest } = resolved;
    const row = namedRow(name, { digest });
    // A concurrent request may move the name.
    await client.keep('content', digest);
    const inEngine = engineBlobs(store).image(row);
    if (inEngine !== undefined) {
      return inEngine;
    }
    return new BuildCache(stateDirectory).withDirectory(async (downloads) => {
      const stores = clusterBlobStores(imagePlaces(stateDirectory), store.blobs, downloads);
      for (const blob of stores.blobsBelow({ digest })) {
        if (stores.find(blob) === undefined && stores.image(row) === undefined) {
          await this.#download(blob.digest, resolved, downloads);
        }
      }
      const image = stores.image(row);
      if (image !== undefined) {
        await this.#linkBlobs(client, image, stores);
      }
      return image;
    });
  }

  /** Adds the layers that the engine lacks to an image that has no name. */
  async completeImage(digest: string, logins: ClientLogins): Promise<void> {
    const image = { name: danglingName(digest), digest, origin: 'local', logins } as const;
    await this.#withLease((client) => this.#completedImage(client, image));
  }

  /** An image keeps its origin while its name does not move, unless the registry turns out to have it too. */
  #isPulled({ name, digest, origin, isFromRegistry }: ResolvedImage): boolean {
    const row = this.#userImage(name);
    const isUnchanged = row !== undefined && topDigest(row) === digest;
    return isUnchanged && isFromRegistry !== true ? isPulledImage(row) : origin === 'pulled';
  }

  copyToCluster(images: readonly ResolvedImage[]): Promise<ImageDigests> {
    const { stateDirectory, store, load } = this.#setup;
    return this.#withLease(async (client) => {
      const complete: ImageForEngine[] = [];
      for (const image of images) {
        const stored = await this.#completedImage(client, image);
        if (stored === undefined) {
          throw new Error(`${image.name} is not a complete image for Linux; pull, load or build it again`);
        }
        complete.push({ ...stored, isPulled: this.#isPulled(image) });
      }
      const loaded = await loadEngineImages(stateDirectory, store, complete, load);
      return Object.fromEntries(loaded.map(({ name, digest }) => [name, digest]));
    });
  }

  async copyToEngine(name: string): Promise<string | undefined> {
    const stores = clusterBlobStores(imagePlaces(this.#setup.stateDirectory));
    const row = this.#userImage(name);
    const image = row && stores.image(row);
    if (row === undefined || image === undefined) {
      return undefined;
    }
    const target = targetOfImage(image);
    try {
      await this.#withLease(async (client) => {
        await this.#linkBlobs(client, image, stores);
        await client.setImage(name, target);
        await client.removeImages([danglingName(target.digest)], { sync: false });
      });
      return target.digest;
    } catch (err) {
      // Another command may have replaced the image meanwhile.
      if (stores.isComplete(row)) {
        throw err;
      }
      return undefined;
    }
  }

  async nameInEngine(name: string, digest: string): Promise<boolean> {
    const image = (await this.#client.images()).find(({ target }) => target.digest === digest);
    if (image !== undefined) {
      await this.#client.setImage(name, image.target);
      await this.#client.removeImages([danglingName(digest)], { sync: false });
    }
    return image !== undefined;
  }

  async untagInEngine(names: readonly string[]): Promise<void> {
    for (const { target } of (await this.#client.images()).filter(({ name }) => names.includes(name))) {
      await this.#client.setImage(danglingName(target.digest), target);
    }
    await this.#client.removeImages(names, { sync: false });
  }

  removeFromEngine(names: readonly string[]): Promise<void> {
    return this.#client.removeImages(names);
  }
}
