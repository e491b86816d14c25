import { randomUUID } from 'node:crypto';
import { ContainerdClient } from '../../images/containerd/client.ts';
import { linkBlobs } from '../../images/containerd/link-blobs.ts';
import { targetOfImage } from '../../images/oci/blob-stores.ts';
import { namedRow } from '../../images/oci/image-archives.ts';
import { fullImageName, imageName, topDigest } from '../../images/oci/layout-index.ts';
import { allImages, clusterBlobStores, imagePlaces, userImages } from '../../images/store/cluster-images.ts';
import { BuildCache, type ImageDigests } from '../build-cache.ts';
import type { LoadLayout } from '../build-request.ts';
import { engineBlobs, engineContainerdRoot, loadEngineImages } from './engine-blobs.ts';
import type { ImageSides } from './image-sync.ts';

const leaseMs = 600_000;

/** Moves images between the engine's containerd and the cluster's files. Blobs go to the engine as hard links. */
export class ContainerdImageSides implements ImageSides {
  readonly #stateDirectory: string;
  readonly #cache: BuildCache;
  readonly #client: ContainerdClient;
  readonly #socket: string;
  readonly #load: LoadLayout;
  constructor(stateDirectory: string, socket: string, load: LoadLayout) {
    this.#stateDirectory = stateDirectory;
    this.#cache = new BuildCache(stateDirectory);
    this.#client = new ContainerdClient(socket);
    this.#socket = socket;
    this.#load = load;
  }

  close(): void {
    this.#client.close();
  }

  async inEngine(): Promise<ImageDigests> {
    // Docker keeps untagged images under names without a registry.
    const images = Object.entries(await this.#client.imageDigests());
    const named = images.filter(([name]) => fullImageName(name) === name);
    // A built-in image that the engine has pulled must not become a loaded one, which would hide the registry's.
    const loaded = this.inCluster();
    const builtIn = allImages(imagePlaces(this.#stateDirectory)).filter((row) => loaded[imageName(row)] === undefined);
    const isBuiltIn = (name: string, digest: string): boolean =>
      builtIn.some((row) => imageName(row) === name && row.digest === digest);
    return Object.fromEntries(named.filter(([name, digest]) => !isBuiltIn(name, digest)));
  }

  inCluster(): ImageDigests {
    const rows = userImages(imagePlaces(this.#stateDirectory));
    return Object.fromEntries(rows.map((row) => [imageName(row), topDigest(row)]));
  }

  async copyToCluster(images: ImageDigests): Promise<ImageDigests> {
    const blobs = engineBlobs(this.#cache);
    const complete = Object.entries(images).flatMap(([name, digest]) => blobs.image(namedRow(name, { digest })) ?? []);
    const loaded = complete.length === 0 ? [] : await loadEngineImages(this.#stateDirectory, complete, this.#load);
    return Object.fromEntries(loaded.map(({ name, digest }) => [name, digest]));
  }

  async copyToEngine(name: string): Promise<string | undefined> {
    const places = imagePlaces(this.#stateDirectory);
    const stores = clusterBlobStores(places);
    const row = userImages(places).find((each) => imageName(each) === name);
    const image = row && stores.image(row);
    if (row === undefined || image === undefined) {
      return undefined;
    }
    const client = new ContainerdClient(this.#socket, randomUUID());
    try {
      await client.createLease(leaseMs);
      // Only the build cache may keep the unpacked layers. Otherwise they would escape its limit.
      await linkBlobs({ client, directory: engineContainerdRoot(this.#cache) }, image, stores, {
        keepsSnapshots: false,
      });
      await client.setImage(name, targetOfImage(image));
      return targetOfImage(image).digest;
    } catch (err) {
      // Another command may have replaced the image meanwhile.
      if (stores.isComplete(row)) {
        throw err;
      }
      return undefined;
    } finally {
      await client.releaseLease().finally(() => client.close());
    }
  }

  removeFromEngine(names: readonly string[]): Promise<void> {
    return this.#client.removeImages(names);
  }
}
