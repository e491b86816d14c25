import { existsSync } from 'node:fs';
import { link, mkdir, open, readFile, rm, stat, utimes } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { errorMessage, ifMissing, ignoreErrno } from '../../../base/errors.ts';
import type { Logger } from '../../../base/log.ts';
import { cacheLimit } from '../../model/config/cache-limits.ts';
import { cacheDirectory, type Environment } from '../../host/host-user.ts';
import { userCacheFiles } from '../../model/state/layout.ts';
import { writeBlob } from '../oci/blob-writer.ts';
import { blobFile, childrenOf, hasDigest, manifestBytesMax, parseOciManifest } from '../oci/oci.ts';
import { followDownload, statDownload, storedBlobPath, untrustedFileFlags } from './node-download.ts';
import type { ArrivingContent, Content, ContentRequest } from './registry-api.ts';
import { trimLayers } from './trim-layers.ts';

type Blob = ContentRequest & { readonly registry: string };

/** A download that a node's containerd has started. */
interface Download {
  /** The node's content store. */
  readonly store: string;
  readonly done: Promise<void>;
}

const downloadsMax = 2_000;
/** How long a node is watched for a blob while no byte of it arrives. */
const idleMsMax = 120_000;

/** How long a node waits for another node's download. */
export interface Patience {
  /** If the download has not begun after this time, the node starts its own. */
  readonly beginMsMax: number;
  /** After this time, the node gets the bytes as they arrive. containerd waits only 30 s for the headers. */
  readonly holdMsMax: number;
  /**
   * A download has stalled after this time without new bytes, and the node asks the registry for the rest. containerd
   * writes only whole mebibytes, so a slow download is silent in between.
   */
  readonly silenceMsMax: number;
}

const defaultPatience: Patience = { beginMsMax: 3_000, holdMsMax: 20_000, silenceMsMax: 30_000 };

/**
 * Shares pulled blobs between nodes and clusters. It never contacts a registry: when a node asks for a blob that is not
 * here, the node's containerd downloads it, and the cache copies it from that node's content store. Other
 * nodes wait for that copy, or follow a long download as it arrives.
 *
 * A blob is served only under a repository that it was pulled from, and the cache resolves no name. A node therefore
 * gets a private layer only after the registry has accepted the node's credentials for that repository.
 *
 *   REGISTRY/blobs/HEX                      the content
 *   REGISTRY/repositories/REPOSITORY/HEX    a hard link to it
 */
export class LayerCache {
  readonly #directory: string;
  readonly #bytesMax: number;
  readonly #logger: Logger;
  readonly #patience: Patience;
  readonly #downloads = new Map<string, Download>();
  #trimming: Promise<void> = Promise.resolve();
  #isTrimQueued = false;
  constructor(directory: string, bytesMax: number, logger: Logger, patience = defaultPatience) {
    this.#patience = patience;
    this.#directory = directory;
    this.#bytesMax = bytesMax;
    this.#logger = logger;
  }

  /** Returns the cache that all clusters of a user share. */
  static ofUser(env: Environment, logger: Logger): LayerCache {
    const directory = userCacheFiles.layers.pathIn(cacheDirectory(env));
    return new LayerCache(directory, cacheLimit('COXSWAIN_LAYER_CACHE_SIZE', env), logger);
  }

  /** Resolves when the cache is within its limit. Never rejects. */
  trim(): Promise<void> {
    if (this.#isTrimQueued) return this.#trimming;
    this.#isTrimQueued = true;
    this.#trimming = this.#trimming.then(async () => {
      this.#isTrimQueued = false;
      await trimLayers(this.#directory, this.#bytesMax).catch((err: unknown) => {
        this.#logger.warn({ cause: errorMessage(err) }, 'cannot trim the layer cache');
      });
    });
    return this.#trimming;
  }

  /** Returns a blob unless it is absent or damaged, and notes its use. containerd would not try another source. */
  async find(blob: Blob): Promise<Content | undefined> {
    const file = this.#file(blob);
    const now = new Date();
    // A read-only cache can still be used.
    await utimes(file, now, now).catch(() => undefined);
    const isIntact = await hasDigest(file, blob.reference).catch(ifMissing(false));
    return isIntact ? { file, digest: blob.reference } : undefined;
  }

  #blobs({ registry }: Blob): string {
    return path.join(this.#directory, encodeURIComponent(registry), 'blobs');
  }

  #file(blob: Blob): string {
    // A repository's name has no plus sign.
    const repository = path.join(this.#blobs(blob), '../repositories', blob.repository.replaceAll('/', '+'));
    return blobFile(repository, blob.reference);
  }

  /**
   * Returns a blob for the node whose content store is `store`, after waiting for another node that is downloading it.
   * Returns undefined when this node has to download it.
   */
  async get(blob: Blob, store: string): Promise<Content | ArrivingContent | undefined> {
    const file = this.#file(blob);
    const { reference: digest } = blob;
    const deadlineMs = performance.now() + this.#patience.holdMsMax;
    const downloads = this.#othersDownloads(file, store);
    for (const download of downloads) {
      if (existsSync(file)) break;
      if ((await this.#await(download, blob, deadlineMs)) === 'running' && blob.kind === 'blobs') {
        return { digest, chunks: followDownload(download.store, digest, this.#patience.silenceMsMax) };
      }
    }
    const content = await this.find(blob);
    if (content === undefined) {
      await rm(file, { force: true }).catch(ignoreErrno('EROFS'));
      // Another node may have asked at the same moment.
      if (this.#othersDownloads(file, store).some((download) => !downloads.includes(download)))
        return this.get(blob, store);
      this.#watch(blob, store, true);
    } else if (blob.kind === 'manifests') {
      await this.#adoptChildren(blob, store);
    }
    return content;
  }

  #othersDownloads(file: string, store: string): readonly Download[] {
    return [...this.#downloads]
      .filter(([key, download]) => key.startsWith(`${file} `) && download.store !== store)
      .map(([, download]) => download);
  }

  async #await(
    { store, done }: Download,
    { reference }: Blob,
    deadlineMs: number,
  ): Promise<'ended' | 'stalled' | 'running'> {
    const { beginMsMax, silenceMsMax } = this.#patience;
    let seenMs = performance.now();
    while (performance.now() - seenMs < beginMsMax) {
      if (await Promise.race([done.then(() => true), delay(100, false)])) return 'ended';
      // A blob that is complete on the node is being copied.
      if (!existsSync(storedBlobPath(store, reference))) {
        const stats = await statDownload(store, reference);
        if (stats === undefined) continue;
        if (Date.now() - stats.mtimeMs > silenceMsMax) break;
      }
      seenMs = performance.now();
      if (seenMs > deadlineMs) return 'running';
    }
    return 'stalled';
  }

  #watch(blob: Blob, store: string, isRequested: boolean): void {
    const key = `${isRequested ? '' : 'listed '}${this.#file(blob)} ${store}`;
    if (this.#downloads.has(key) || this.#downloads.size >= downloadsMax) return;
    const done = this.#collect(blob, store, isRequested)
      .catch((err: unknown) => {
        this.#logger.warn({ digest: blob.reference, cause: errorMessage(err) }, 'cannot add a blob to the cache');
      })
      .finally(() => this.#downloads.delete(key));
    this.#downloads.set(key, { store, done });
  }

  /**
   * Waits until the node has the blob, and adds it. A blob that the node did not request is added only if the cache has
   * it from the same registry: another registry's manifest can list any digest.
   */
  async #collect(blob: Blob, store: string, isRequested: boolean): Promise<void> {
    const { reference: digest } = blob;
    const [onNode, content] = [storedBlobPath(store, digest), blobFile(this.#blobs(blob), digest)];
    let [bytes, changedMs] = [undefined as number | undefined, performance.now()];
    while (!existsSync(onNode) || !(isRequested || existsSync(content))) {
      const idleMs = performance.now() - changedMs;
      if (idleMs > idleMsMax || existsSync(this.#file(blob))) return;
      await delay(Math.min(50 + idleMs / 10, 2_000), undefined, { ref: false });
      const now = (await statDownload(store, digest))?.size;
      if (now !== bytes) [bytes, changedMs] = [now, performance.now()];
    }
    // It would only displace all other blobs.
    if ((await stat(onNode)).size > this.#bytesMax) return;
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    // A copy and not a link, and always verified: a privileged pod can write to its node's store.
    if (isRequested) {
      const file = await open(onNode, untrustedFileFlags);
      const copy = await writeBlob(this.#blobs(blob), file.createReadStream({ highWaterMark: 1024 * 1024 }), digest);
      if (copy.digest !== digest) throw new Error("the node's copy has a different digest");
    }
    await mkdir(path.dirname(this.#file(blob)), { recursive: true });
    await link(content, this.#file(blob)).catch(ignoreErrno('EEXIST'));
    if (blob.kind === 'manifests') await this.#adoptChildren(blob, store);
    void this.trim();
  }

  /**
   * containerd does not request a layer that it has from another image, but the next cluster may pull only this image.
   */
  async #adoptChildren(blob: Blob, store: string): Promise<void> {
    if ((await stat(this.#file(blob))).size > manifestBytesMax) return;
    const manifest = parseOciManifest(await readFile(this.#file(blob), 'utf8'));
    if (manifest === undefined || manifest.manifests !== undefined) return;
    for (const { digest, urls } of childrenOf(manifest)) {
      const child = { ...blob, kind: 'blobs', reference: digest } as const;
      // A registry does not verify that the client that pushes a manifest has the layers that it lists by URL.
      if (urls === undefined && !existsSync(this.#file(child))) this.#watch(child, store, false);
    }
  }
}
