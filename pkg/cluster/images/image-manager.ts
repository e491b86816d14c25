/** The image commands for a cluster whose files and nodes are on this host. */
import { existsSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { must } from '../../base/assert.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { Environment } from '../host/host-user.ts';
import { reportFullDisk } from '../model/state/disk-full.ts';
import { targetOfImage, type StoredImage } from './oci/blob-stores.ts';
import { isComponentImage } from './store/built-in-images.ts';
import {
  changeImages,
  collectReplacedBuilds,
  finishChange,
  hasJournal,
  restoreNames,
  storesWithWork,
  type ChangeContext,
} from './changes/image-change.ts';
import { NodeSet, type ImageNode } from './changes/node-set.ts';
import { loadedRow } from './changes/set-loaded-images.ts';
import {
  abandonedWorkDirectories,
  holdBlobs,
  newWorkDirectory,
  removeWorkDirectory,
} from './changes/work-directory.ts';
import { allImages, clusterBlobStores, userImages } from './store/cluster-images.ts';
import { dockerArchive, namedRow } from './oci/image-archives.ts';
import type { ImageSource } from './sources/image-source.ts';
import type { NameRestoration } from './retention/checkpoint-images.ts';
import type { ImageUser } from './retention/image-users.ts';
import {
  digestOfName,
  fullImageName,
  imageName,
  isPulledImage,
  markPulled,
  type LayoutImage,
} from './oci/layout-index.ts';
import { findImages, listImages, type ListedImage } from './list-images.ts';
import { stageImages, type LoadedImage } from './load-images.ts';
import { OciLayout, type StoredLayer } from './oci/oci-layout.ts';
import { hostPlatform } from './oci/oci.ts';
import { removeUnusedLayers, type RunAsNodeRoot } from './shared-layers/layer-store.ts';
import type { StagedImage } from './sources/read-images.ts';
import { readReplacedBuilds } from './retention/replaced-builds.ts';
import { freedBytes, unusedImages, withoutCheckpointed, type PrunedImages } from './retention/unused-images.ts';
import { knownBlobs, type KnownBlobs } from './sources/staging.ts';

/** A cluster's files and running nodes. */
export interface ImageHost extends Pick<ChangeContext, 'places' | 'listUsers'> {
  /** There are none before the cluster is created. */
  readonly nodes: readonly ImageNode[];
  readonly hasStoppedNodes?: boolean;
  readonly run: RunAsNodeRoot;
  /** Starts a process that cleans up if this one is killed, and returns the function that ends it. */
  readonly startJanitor?: ((workDirectory: string) => () => void) | undefined;
  /** Returns what the registry has under a name. A loaded image is served for as long as that stays the same. */
  readonly registryDigest?: (name: string) => Promise<string | undefined>;
  readonly env: Environment;
  readonly signal?: AbortSignal | undefined;
}

export interface RemovedImage {
  readonly name: string;
  /** Whether the build stays on a node until no pod needs it. */
  readonly isStillNeeded: boolean;
}

type Progress = (detail: string) => void;

const noProgress: Progress = () => undefined;

/**
 * Several commands can run at once, but not while the cluster is started, stopped or saved. Each reads and unpacks its
 * images by itself, and holds the layout's lock only while it changes the names.
 */
export class ImageManager {
  readonly #host: ImageHost;
  constructor(host: ImageHost) {
    this.#host = host;
  }

  get #cache(): string {
    return path.dirname(this.#host.places.layout);
  }

  /** A change can only be finished on all nodes. */
  get #hasAbandonedWork(): boolean {
    return this.#host.hasStoppedNodes !== true && abandonedWorkDirectories(this.#cache).length > 0;
  }

  async #withWork<T>(progress: Progress, use: (work: ChangeContext) => Promise<T>): Promise<T> {
    const { places, listUsers, run, signal, startJanitor } = this.#host;
    if (!existsSync(path.join(places.layout, 'index.json'))) {
      throw new ClusterError(
        'not-up',
        'there is no cluster to load images into',
        advice`run ${coxswain('create')} first`,
      );
    }
    const directory = newWorkDirectory(this.#cache);
    const endJanitor = startJanitor?.(directory);
    const nodes = new NodeSet(this.#host.nodes, { lease: path.basename(directory), run, signal });
    const work = { places, nodes, listUsers, progress, directory };
    let hasFailed = true;
    try {
      await nodes.connect();
      if (this.#hasAbandonedWork) await this.#locked(work, async () => undefined);
      const result = await reportFullDisk(this.#cache, use(work));
      hasFailed = false;
      return result;
    } finally {
      await nodes.close({ sync: hasFailed });
      if (!hasJournal(directory)) await removeWorkDirectory(directory);
      // The cluster's layer collector tries again, and logs a failure.
      await removeUnusedLayers(path.dirname(places.nodes), run).catch(() => undefined);
      endJanitor?.();
    }
  }

  /** Runs `change` alone, after it has dealt with what killed commands have left. */
  #locked<T>(work: ChangeContext, change: () => Promise<T>): Promise<T> {
    return new OciLayout(work.places.layout).withLock(async () => {
      for (const directory of abandonedWorkDirectories(this.#cache)) {
        // A change that cannot be finished must not keep all later commands from working.
        const finishing = hasJournal(directory) ? finishChange({ ...work, directory }) : Promise.resolve();
        await finishing.finally(() => removeWorkDirectory(directory));
      }
      this.#host.signal?.throwIfAborted();
      return change();
    });
  }

  /** Finishes the changes of killed commands, and removes the replaced builds that no pod needs. */
  async settle(): Promise<void> {
    const hasBuilds = readReplacedBuilds(this.#host.places.replaced).length > 0;
    if (this.#host.hasStoppedNodes === true || (!hasBuilds && !this.#hasAbandonedWork)) return;
    await this.#withWork(noProgress, collectReplacedBuilds);
  }

  #knownBlobs(): KnownBlobs {
    return knownBlobs(allImages(this.#host.places), clusterBlobStores(this.#host.places));
  }

  /** Returns the layers that an archive for `load` may leave out. */
  layers(): readonly StoredLayer[] {
    return this.#knownBlobs().layers;
  }

  /** Puts images on all nodes. It changes nothing if a source is invalid, or if a node cannot unpack an image. */
  load(sources: readonly ImageSource[], progress: Progress): Promise<readonly LoadedImage[]> {
    const { env, signal } = this.#host;
    const { architecture } = hostPlatform();
    return this.#withWork(progress, async (work) => {
      const findPresent = (name: string, id: string): Promise<StagedImage | undefined> => this.#present(work, name, id);
      const options = { known: this.#knownBlobs(), findPresent, architecture, env, signal, progress };
      const images = await stageImages(work.directory, sources, options);
      return this.#add(work, images);
    });
  }

  /** Returns an engine's image if the cluster has it under the same name. Exporting it again could take minutes. */
  async #present(work: ChangeContext, name: string, id: string): Promise<StagedImage | undefined> {
    const stores = clusterBlobStores(work.places);
    const row = userImages(work.places).find((each) => imageName(each) === name);
    const image = row && stores.image(row);
    if (image === undefined || (image.config.digest !== id && targetOfImage(image).digest !== id)) return undefined;
    return { ...(await this.#stageStored(work, image)), isPulled: row !== undefined && isPulledImage(row) };
  }

  async #stageStored(work: ChangeContext, image: StoredImage): Promise<StagedImage> {
    const stores = clusterBlobStores(work.places);
    await holdBlobs(work.directory, [image], stores);
    return { ...image, architecture: stores.architecture(image) };
  }

  async #add(work: ChangeContext, staged: readonly StagedImage[]): Promise<readonly LoadedImage[]> {
    const { registryDigest } = this.#host;
    const stores = storesWithWork(work);
    const rowFor = async (image: StagedImage): Promise<LayoutImage> =>
      image.isPulled === true
        ? markPulled(loadedRow(image, undefined))
        : loadedRow(image, image.registryDigest ?? (await registryDigest?.(image.name)));
    const lookingUp = Promise.all(staged.map(rowFor));
    const ids = new Map<string, string>();
    for (const stagedImage of staged) {
      const image = must(stores.image(loadedRow(stagedImage, undefined)), 'a staged image is complete');
      ids.set(image.name, image.config.digest);
      await work.nodes.install(image, stores, work.progress);
    }
    const rows = await lookingUp;
    const before = await this.#locked(work, () => changeImages(work, rows.map(imageName), rows));
    return staged.map((image) => {
      const hadOther = [...before].filter(([, images]) =>
        images.some(({ id, tags }) => tags.includes(image.name) && id !== ids.get(image.name)),
      );
      return {
        name: image.name,
        digest: targetOfImage(image).digest,
        replacedOn: hadOther.map(([hostname]) => hostname),
        ...(image.architecture !== hostPlatform().architecture && { foreignArchitecture: image.architecture }),
      };
    });
  }

  list(): Promise<readonly ListedImage[]> {
    return this.#withWork(noProgress, async (work) => listImages(work.places, await work.nodes.images()));
  }

  /** Writes a built-in or loaded image to an archive for `docker load`, in which it has the name `tag`. */
  async export(name: string, tag: string, file: string): Promise<void> {
    const { places } = this.#host;
    const row = allImages(places).find((image) => imageName(image) === name);
    if (row === undefined) throw new ClusterError('bad-file', `the cluster has no image ${name}`, 'load it first');
    await writeFile(file, dockerArchive(new OciLayout(places.layout), [namedRow(tag, row)]));
  }

  /** Gives an image another name, on all nodes. The image may be one that only some nodes have pulled. */
  async tag(reference: string, newName: string, progress: Progress): Promise<LoadedImage> {
    const name = fullImageName(newName);
    if (name === undefined || digestOfName(name) !== undefined) {
      throw new ClusterError(
        'bad-file',
        `"${newName}" is not a valid image name`,
        'use the form NAME:TAG, in lowercase',
      );
    }
    return this.#withWork(progress, async (work) => {
      const [source] = findImages(listImages(work.places, await work.nodes.images()), reference);
      const digest = source?.digest ?? (await this.#targetOnNodes(work, source?.name ?? ''));
      const image = clusterBlobStores(work.places).image(namedRow(name, { digest }));
      if (image === undefined) {
        const problem = `the nodes do not have all blobs of ${reference}`;
        throw new ClusterError(
          'command-failed',
          problem,
          advice`load the image with ${coxswain('load')}, and tag it again`,
        );
      }
      const [tagged] = await this.#add(work, [await this.#stageStored(work, image)]);
      return must(tagged, 'one image was added');
    });
  }

  /** Returns the digest of an image that a script has imported on a node, which gives it no name with a digest. */
  async #targetOnNodes({ nodes }: ChangeContext, name: string): Promise<string> {
    const targets = await Promise.all(nodes.runtimes.map(async ({ containerd }) => containerd?.imageTarget(name)));
    return targets.find((target) => target !== undefined)?.digest ?? '';
  }

  /** Removes images from all nodes, by their names or IDs. Without `force`, it refuses one that a pod names. */
  remove(references: readonly string[], force: boolean, progress: Progress): Promise<readonly RemovedImage[]> {
    return this.#withWork(progress, async (work) => {
      await mkdir(work.directory, { recursive: true });
      return this.#locked(work, async () => {
        const listed = listImages(work.places, await work.nodes.images());
        const images = references.flatMap((reference) => removableImages(listed, reference));
        if (!force && work.nodes.runtimes.length > 0) rejectUsedImages(images, await this.#usersForRemoval());
        const names = [...new Set(images.map(({ name }) => name))];
        await changeImages(work, names, []);
        const neededIds = new Set(readReplacedBuilds(work.places.replaced).map(({ id }) => id));
        return names.map((name) => ({
          name,
          isStillNeeded: images.some((image) => image.name === name && neededIds.has(image.id)),
        }));
      });
    });
  }

  /** Removes the images that none of the users needs from all nodes. */
  prune(listUsers: () => Promise<readonly ImageUser[]>, progress: Progress): Promise<PrunedImages> {
    return this.#withWork(progress, async (work) => {
      await mkdir(work.directory, { recursive: true });
      return this.#locked(work, async () => {
        const listed = listImages(work.places, await work.nodes.images());
        const unused = unusedImages(listed, await listUsers());
        const bytes = freedBytes(listed, withoutCheckpointed(unused, work.places), clusterBlobStores(work.places));
        const names = [...new Set(unused.map(({ name }) => name))];
        if (names.length > 0) await changeImages({ ...work, listUsers }, names, []);
        return { names, bytes };
      });
    });
  }

  /** Does the part of a rollback that changes images. */
  restoreNames(restoration: NameRestoration): Promise<void> {
    return this.#withWork(noProgress, (work) => this.#locked(work, () => restoreNames(work, restoration)));
  }

  #usersForRemoval(): Promise<readonly ImageUser[]> {
    return this.#host.listUsers().catch((cause: unknown) => {
      const problem = 'cannot find out whether pods use the images, because the API server does not respond';
      throw new ClusterError('not-up', problem, advice`run ${coxswain('start')}, or pass --force`, { cause });
    });
  }
}

function removableImages(listed: readonly ListedImage[], reference: string): readonly ListedImage[] {
  const images = findImages(listed, reference).filter(({ source }) => source !== 'built-in');
  if (images.length > 0 && !images.some(({ name, source }) => source === 'restored' && isComponentImage(name))) {
    return images;
  }
  const fix = 'leave it, because all your clusters share its files, or load another image under its name';
  throw new ClusterError('bad-file', `${reference} is a built-in image, which cannot be removed`, fix);
}

/** Such a pod could not restart its container, and a saved cluster would lack its image. */
function rejectUsedImages(images: readonly ListedImage[], users: readonly ImageUser[]): void {
  for (const { name } of images) {
    const user = users.find(({ image, isActivePod }) => isActivePod && fullImageName(image) === name);
    if (user === undefined) continue;
    const fix = 'delete the pod or its workload first, or pass --force';
    throw new ClusterError('command-failed', `${user.object} uses the image ${name}`, fix);
  }
}
