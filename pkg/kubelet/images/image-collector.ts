import { errorMessage } from '../../base/errors.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { HostUsage } from '../host/host-info.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import type { PullRecords } from './pull-records.ts';
import { bytesToFree, fullDiskMessage, type ImageUse, outdatedImages, removableImages } from './image-gc.ts';

export interface ImageCollectorDeps extends ServiceDependencies {
  readonly settings: Readonly<
    Record<'imageGcHighPercent' | 'imageGcLowPercent' | 'imageMinimumGcAgeMs' | 'imageMaximumGcAgeMs', number>
  >;
  readonly rootDir: string;
  readonly usage: Pick<HostUsage, 'diskUse'>;
  readonly cri: Pick<ContainerRuntime, 'imageFilesystems' | 'listImages' | 'removeImage'>;
  readonly cache: Pick<RuntimeCache, 'images'>;
  /** The full names of images that pods use as volumes. */
  readonly volumeImages: () => readonly string[];
  /** The IDs of the images that a rollback may need. */
  readonly checkpointImages?: () => Promise<readonly string[]>;
  readonly onImagesRemoved: () => void;
  /** Records a warning event on the node. */
  readonly warn: (reason: string, message: string) => void;
  readonly pullRecords?: Pick<PullRecords, 'begin' | 'prune'>;
}

/** Removes images that no container uses. */
export class ImageCollector {
  readonly #deps: ImageCollectorDeps;
  readonly #images = new Map<string, { readonly firstSeenMs: number; lastUsedMs: number | undefined }>();
  #beganMs = 0;
  #hasFailed = false;
  constructor(deps: ImageCollectorDeps) {
    this.#deps = deps;
  }

  /** Call this at startup. Existing images count as old, so they can be removed when the disk is full. */
  async begin(): Promise<void> {
    this.#beganMs = this.#deps.clock.nowMs();
    const images = await this.#deps.cri.listImages();
    for (const { id } of images) this.#images.set(id, { firstSeenMs: 0, lastUsedMs: undefined });
    await this.#deps.pullRecords?.begin(images);
  }

  /**
   * Removes images past the maximum age, and more if disk usage is above the threshold. Rejects if that is not enough.
   * An event is recorded only from the second failure on, because the runtime may not have measured its disk the first
   * time.
   */
  async collect(): Promise<void> {
    const { imageGcHighPercent, imageMaximumGcAgeMs } = this.#deps.settings;
    if (imageGcHighPercent === 100 && imageMaximumGcAgeMs === Infinity) return;
    try {
      await this.#collect();
      this.#hasFailed = false;
    } catch (err) {
      if (this.#hasFailed) this.#deps.warn('ImageGCFailed', errorMessage(err));
      this.#hasFailed = true;
      throw err;
    }
  }

  async #collect(): Promise<void> {
    const { cri, settings, clock, usage, rootDir, onImagesRemoved, warn } = this.#deps;
    const nowMs = clock.nowMs();
    const [uses, filesystems] = [await this.#uses(nowMs), await cri.imageFilesystems()];
    const old = outdatedImages(uses, nowMs, settings.imageMaximumGcAgeMs, this.#beganMs);
    for (const { image } of old) await this.#remove(image.id, 'removed an image that exceeded the maximum age');
    if (old.length > 0) onImagesRemoved();
    const disk = usage.diskUse(filesystems[0]?.mountpoint ?? rootDir);
    if (disk.capacityBytes === 0) {
      const message = 'invalid capacity 0 on image filesystem';
      warn('InvalidDiskCapacity', message);
      throw new Error(message);
    }
    const toFree = bytesToFree(disk, settings);
    if (toFree === undefined) return;
    const rest = uses.filter((use) => !old.includes(use));
    const freed = await this.#free(rest, toFree, nowMs);
    if (freed >= toFree) return;
    const message = fullDiskMessage(disk, freed);
    warn('FreeDiskSpaceFailed', message);
    throw new Error(message);
  }

  /**
   * Removes all unused images except recent ones, whose pods may be about to start. Rejects at the end if any removal
   * failed.
   */
  async removeUnused(): Promise<void> {
    const nowMs = this.#deps.clock.nowMs();
    await this.#free(await this.#uses(nowMs), Infinity, nowMs);
  }

  async #free(uses: readonly ImageUse[], bytes: number, nowMs: number): Promise<number> {
    let freed = 0;
    const problems: string[] = [];
    for (const { id, sizeBytes } of removableImages(uses, nowMs, this.#deps.settings.imageMinimumGcAgeMs)) {
      if (freed >= bytes) break;
      const problem = await this.#remove(id, 'removed an unused image to free disk space');
      if (problem === undefined) freed += sizeBytes;
      else problems.push(problem);
    }
    this.#deps.onImagesRemoved();
    if (problems.length > 0)
      throw new Error(`freed ${freed} bytes with errors in image deletion: [${problems.join(', ')}]`);
    return freed;
  }

  async #uses(nowMs: number): Promise<readonly ImageUse[]> {
    const { cri, cache, volumeImages, checkpointImages } = this.#deps;
    const images = await cri.listImages();
    const present = new Set(images.map(({ id }) => id));
    await this.#deps.pullRecords?.prune(present, nowMs);
    for (const id of this.#images.keys()) if (!present.has(id)) this.#images.delete(id);
    const used = new Set([...cache.images(), ...volumeImages(), ...((await checkpointImages?.()) ?? [])]);
    return images.map((image) => {
      const inUse = used.has(image.id) || [...image.tags, ...image.digests].some((name) => used.has(name));
      const seen = this.#images.get(image.id) ?? { firstSeenMs: nowMs, lastUsedMs: undefined };
      if (inUse) seen.lastUsedMs = nowMs;
      this.#images.set(image.id, seen);
      return { image, inUse, ...seen };
    });
  }

  /** Returns the error message if the image cannot be removed, for example because an unmanaged container uses it. */
  async #remove(id: string, message: string): Promise<string | undefined> {
    try {
      await this.#deps.cri.removeImage(id);
    } catch (err) {
      this.#deps.logger.warn({ image: id, cause: errorMessage(err) }, 'failed to remove unused image');
      return errorMessage(err);
    }
    this.#images.delete(id);
    this.#deps.logger.info({ image: id }, message);
    return undefined;
  }
}
