import { linkSync, mkdirSync, statSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import { writeBlob } from '../oci/blob-writer.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import type { LayoutImage } from '../oci/layout-index.ts';
import { layerType, linkOrCopy, OciLayout, type StoredLayer } from '../oci/oci-layout.ts';
import { blobFile, type Descriptor } from '../oci/oci.ts';

/** The blobs that a cluster has, and that a load therefore need not read. */
export interface KnownBlobs {
  /** The layers of the cluster's images. */
  readonly layers: readonly StoredLayer[];
  /** Absent if the cluster's files are in a container. */
  readonly stores?: BlobStores | undefined;
}

export function knownBlobs(images: readonly LayoutImage[], stores: BlobStores): KnownBlobs {
  const layers = images.flatMap((row) => stores.image(row)?.layers ?? []);
  return { layers: [...new Map(layers.map((layer) => [layer.descriptor.digest, layer])).values()], stores };
}

export interface StagingOptions {
  readonly known?: KnownBlobs;
  /** Is told the size of each chunk that is written. */
  readonly onBytes?: (count: number) => void;
  readonly signal?: AbortSignal | undefined;
}

export interface StagedBlob {
  readonly digest: string;
  readonly size: number;
}

/** An OCI layout in which a load collects its blobs, until it is known to succeed. */
export class Staging {
  readonly layout: OciLayout;
  readonly #known: KnownBlobs;
  readonly #options: StagingOptions;
  constructor(directory: string, options: StagingOptions = {}) {
    this.layout = new OciLayout(directory);
    this.#known = options.known ?? { layers: [] };
    this.#options = options;
    mkdirSync(this.layout.blobs, { recursive: true });
  }

  fileOf(digest: string): string {
    return blobFile(this.layout.blobs, digest);
  }

  /**
   * Returns a blob if the cluster has it, without reading it. A hard link keeps it, in case another command removes the
   * image that it belongs to.
   */
  reuse(wanted: Pick<Descriptor, 'digest' | 'size'>): StagedBlob | undefined {
    const { digest } = wanted;
    const { layers, stores } = this.#known;
    const file = stores?.find(wanted);
    if (file !== undefined) attempt(() => linkSync(file, this.fileOf(digest)));
    const size =
      stores === undefined
        ? layers.find(({ descriptor }) => descriptor.digest === digest)?.descriptor.size
        : statSync(this.fileOf(digest), { throwIfNoEntry: false })?.size;
    return size !== undefined && size === (wanted.size ?? size) ? { digest, size } : undefined;
  }

  /** Returns a layer of the cluster that has this content when it is uncompressed. */
  reuseLayer(diffId: string): Descriptor | undefined {
    const candidates = this.#known.layers.filter((layer) => layer.diffId === diffId);
    const best = candidates.find(({ descriptor }) => descriptor.digest === diffId) ?? candidates[0];
    const blob = best && this.reuse(best.descriptor);
    const suffix = /[+.](gzip|zstd)$/.exec(best?.descriptor.mediaType ?? '')?.[1];
    return blob && { mediaType: suffix === undefined ? layerType : `${layerType}+${suffix}`, ...blob };
  }

  /** Stores content under its digest. */
  async write(content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<StagedBlob> {
    const { onBytes, signal } = this.#options;
    async function* counted(): AsyncGenerator<Uint8Array> {
      for await (const chunk of content) {
        signal?.throwIfAborted();
        onBytes?.(chunk.length);
        yield chunk;
      }
    }
    const blob = await writeBlob(this.layout.blobs, counted());
    // Otherwise some nodes would get links to this copy, and others have links to the cluster's.
    const original = this.#known.stores?.find(blob);
    if (original !== undefined) await linkOrCopy(original, this.fileOf(blob.digest)).catch(() => undefined);
    return blob;
  }
}
