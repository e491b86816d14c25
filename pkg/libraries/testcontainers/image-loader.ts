/** Sends images from the engine and from files to a node that is a container. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { errorMessage } from '../../base/errors.ts';
import { followEngine, unlessMissing } from '../../cluster/drivers/docker/engine.ts';
import type { ListedImage } from '../../cluster/images/list-images.ts';
import { fullImageName, isImageId } from '../../cluster/images/oci/layout-index.ts';
import { archivePrefix, engineReferenceOf } from '../../cluster/images/sources/image-source.ts';
import type { ClusterService } from '../../cluster/service/cluster-service.ts';
import { type RemoteCluster, remoteService, sendImages } from '../../cluster/service/remote-service.ts';
import type { SaveImage } from './save-image.ts';

async function withTemporaryFile(use: (file: string) => Promise<void>): Promise<void> {
  const directory = await mkdtemp(path.join(tmpdir(), 'coxswain-image-'));
  await use(path.join(directory, 'image.tar')).finally(() => rm(directory, { recursive: true, force: true }));
}

function namingSource(source: string, loading: Promise<void>): Promise<void> {
  return loading.catch((cause: unknown) => {
    throw new Error(`cannot load ${source}: ${errorMessage(cause)}`, { cause });
  });
}

export class ImageLoader {
  readonly #cluster: RemoteCluster;
  readonly #service: ClusterService;
  readonly #docker: Docker;
  readonly #save: SaveImage;
  constructor(cluster: RemoteCluster, docker: Docker, save: SaveImage) {
    this.#cluster = cluster;
    this.#service = remoteService(cluster);
    this.#docker = docker;
    this.#save = save;
  }

  /** It is empty after a failure, which recurs in the load that follows. */
  listImages(): Promise<readonly ListedImage[]> {
    return this.#service.listImages().catch(() => []);
  }

  /** Loads an image of the engine, an archive or an OCI layout. */
  load(source: string): Promise<void> {
    const reference = engineReferenceOf(source);
    return reference === undefined ? namingSource(source, this.#sendFiles(source)) : this.loadFromEngine(reference);
  }

  /** Without a tag, `reference` means all tags of a repository. `newName` replaces the image's name in the cluster. */
  loadFromEngine(reference: string, newName?: string): Promise<void> {
    return namingSource(newName ?? reference, this.#sendFromEngine(reference, newName));
  }

  async #sendFromEngine(reference: string, newName: string | undefined): Promise<void> {
    const name = isImageId(reference) ? undefined : fullImageName(newName ?? reference);
    const isOneImage = /[:@][^/]*$/.test(reference);
    if (isOneImage && (await this.#isLoaded(reference, name))) return;
    const archive = (await unlessMissing(this.#save(reference))) as Readable | undefined;
    if (archive === undefined) throw new Error('the container engine has no such image; build or pull it first');
    // An engine saves an image without a name if it was asked for a digest or an ID.
    const hasItsName = newName === undefined && name !== undefined && !name.includes('@');
    if (hasItsName) {
      await this.#service.loadArchive({}, archive).finally(() => archive.destroy());
      return;
    }
    await withTemporaryFile(async (file) => {
      await writeFile(file, archive);
      await this.#sendFiles(archivePrefix + file, name);
    });
  }

  /** With containerd's image store, an engine's ID is the image's digest. */
  async #isLoaded(reference: string, name: string | undefined): Promise<boolean> {
    const inEngine = await unlessMissing(this.#docker.getImage(reference).inspect());
    if (inEngine === undefined) return false;
    const images = await this.listImages();
    const loaded = images.find((image) => image.name === name && image.source === 'loaded');
    return loaded !== undefined && loaded.nodes.length > 0 && [loaded.id, loaded.digest].includes(inEngine.Id);
  }

  async #sendFiles(source: string, newName?: string): Promise<void> {
    await sendImages(this.#cluster, { sources: [source], newName });
  }

  /** Copies a built-in or loaded image from the cluster to the engine, where it gets the name `tag`. */
  copyToEngine(name: string, tag: string): Promise<void> {
    return withTemporaryFile(async (file) => {
      await this.#service.exportImage({ name, tag, file });
      await followEngine(this.#docker, await this.#docker.loadImage(file, { quiet: true }));
    });
  }
}
