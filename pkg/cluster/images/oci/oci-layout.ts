import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import { copyFile, link, mkdir, readdir, readFile, rename, rm, stat } from 'node:fs/promises';
import path from 'node:path';
import { pipeline, type Readable } from 'node:stream';
import { createGunzip, createGzip } from 'node:zlib';
import { replaceFile, temporaryName } from '../../../base/files/replace-file.ts';
import { withClusterLock } from '../../model/state/cluster-lock.ts';
import { writeBlob } from './blob-writer.ts';
import { encodeIndex, imageName, nameAnnotation, type LayoutImage } from './layout-index.ts';
import type { Layer } from './layer.ts';
import {
  blobFile,
  childrenOf,
  hostPlatform,
  manifestType,
  parseOciManifest,
  readOciManifest,
  type Descriptor,
  type OciManifest,
  digestOfStream,
} from './oci.ts';

/** A layer whose blob is in a layout. */
export interface StoredLayer {
  readonly descriptor: Descriptor;
  /** The digest of the uncompressed archive. */
  readonly diffId: string;
}

/** The `config` field of an OCI image configuration. */
export interface ContainerConfig {
  readonly Entrypoint?: readonly string[];
  readonly Cmd?: readonly string[];
  readonly Env?: readonly string[];
  readonly WorkingDir?: string;
  readonly StopSignal?: string;
  readonly Labels?: Readonly<Record<string, string>>;
  readonly ExposedPorts?: Readonly<Record<string, object>>;
  readonly Volumes?: Readonly<Record<string, object>>;
}

/** The content of the file `oci-layout`. */
export const layoutMarker = '{"imageLayoutVersion":"1.0.0"}\n';

export const configType = 'application/vnd.oci.image.config.v1+json';
export const layerType = 'application/vnd.oci.image.layer.v1.tar';
const chunkSize = 2 ** 20;

/**
 * An OCI image layout directory. In addition to the standard files, `refs/` holds one descriptor per image name, from
 * which `index.json` is regenerated. Other caches may hold hard links to any file, so files are replaced, never
 * modified.
 */
export class OciLayout {
  readonly directory: string;
  readonly blobs: string;
  readonly #refs: string;
  constructor(directory: string) {
    this.directory = directory;
    this.blobs = path.join(directory, 'blobs/sha256');
    this.#refs = path.join(directory, 'refs');
  }

  /** Returns undefined if the blob is missing or is not a manifest or an index. */
  manifest(digest: string): OciManifest | undefined {
    return readOciManifest(blobFile(this.blobs, digest));
  }

  /** Returns the digests of the blobs that these images consist of. Blobs that the layout lacks are left out. */
  blobsOf(images: readonly Descriptor[]): readonly string[] {
    const manifests = new Set(images.map(({ digest }) => digest));
    const leaves = new Set<string>();
    for (const digest of manifests) {
      const manifest = this.manifest(digest) ?? {};
      for (const child of childrenOf(manifest)) (manifest.manifests ? manifests : leaves).add(child.digest);
    }
    return [...new Set([...manifests, ...leaves])].filter((digest) => existsSync(blobFile(this.blobs, digest))).sort();
  }

  /** Compresses and stores a layer. */
  async addLayer(layer: Layer): Promise<StoredLayer> {
    const hash = createHash('sha256');
    async function* hashed(): AsyncGenerator<Buffer> {
      for await (const chunk of layer.archive()) {
        hash.update(chunk);
        yield chunk;
      }
    }
    // The default level takes twice as long and saves 5%. Errors surface when the stream is read.
    const compressed = pipeline(hashed, createGzip({ level: 2, chunkSize }), () => undefined);
    const blob = await writeBlob(this.blobs, compressed);
    return { descriptor: { mediaType: `${layerType}+gzip`, ...blob }, diffId: `sha256:${hash.digest('hex')}` };
  }

  /** Stores a .tar or .tar.gz file as a layer, by a hard link if possible. */
  async addLayerFile(file: string): Promise<StoredLayer> {
    const read = (): Readable => createReadStream(file, { highWaterMark: chunkSize });
    const [digest, { size }] = [await digestOfStream(read()), await stat(file)];
    await this.linkBlob(file, digest);
    if (!file.endsWith('.gz')) return { descriptor: { mediaType: layerType, digest, size }, diffId: digest };
    const known = (await this.refs()).flatMap((image) => this.layersOf(image));
    const diffId =
      known.find(({ descriptor }) => descriptor.digest === digest)?.diffId ??
      (await digestOfStream(pipeline(read(), createGunzip({ chunkSize }), () => undefined)));
    return { descriptor: { mediaType: `${layerType}+gzip`, digest, size }, diffId };
  }

  /** Adds a file whose digest is known, unless the layout has it. */
  async linkBlob(file: string, digest: string): Promise<void> {
    const target = blobFile(this.blobs, digest);
    if (statSync(target, { throwIfNoEntry: false })?.size === (await stat(file)).size) return;
    await mkdir(this.blobs, { recursive: true });
    await linkOrCopy(file, target);
  }

  layersOf(image: Descriptor): readonly StoredLayer[] {
    const { config, layers = [] } = this.manifest(image.digest) ?? {};
    if (config === undefined) return [];
    const { rootfs } = JSON.parse(readFileSync(blobFile(this.blobs, config.digest), 'utf8')) as {
      readonly rootfs?: { readonly diff_ids?: readonly string[] };
    };
    return layers.flatMap((descriptor, index) => {
      const diffId = rootfs?.diff_ids?.[index];
      return diffId === undefined ? [] : [{ descriptor, diffId }];
    });
  }

  /** Stores an image for the host's platform under each of the full `names`. `writeIndex` publishes it. */
  async addImage(names: readonly string[], config: ContainerConfig, layers: readonly StoredLayer[]): Promise<void> {
    const store = async (mediaType: string, value: object): Promise<Descriptor> => ({
      mediaType,
      ...(await writeBlob(this.blobs, [Buffer.from(JSON.stringify(value))])),
    });
    const platform = hostPlatform();
    const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
    const manifest = await store(manifestType, {
      schemaVersion: 2,
      mediaType: manifestType,
      config: await store(configType, { ...platform, created: '1970-01-01T00:00:00Z', config, rootfs }),
      layers: layers.map(({ descriptor }) => descriptor),
    });
    await Promise.all(
      names.map((name) => {
        const tag = name.slice(name.lastIndexOf(':') + 1);
        const annotations = { [nameAnnotation]: name, 'org.opencontainers.image.ref.name': tag };
        return this.writeRef({ ...manifest, platform, annotations });
      }),
    );
  }

  /** Returns the descriptors in `refs/`, ordered by file name. */
  async refs(): Promise<readonly LayoutImage[]> {
    return [...(await this.#readRefs()).values()];
  }

  async writeRef(image: LayoutImage, fileName = `${imageName(image).replace(/[/:]/g, '_')}.json`): Promise<void> {
    await mkdir(this.#refs, { recursive: true });
    await replaceFile(path.join(this.#refs, fileName), JSON.stringify(image), { mode: 0o644 });
  }

  async removeRefs(matches: (image: LayoutImage, fileName: string) => boolean): Promise<void> {
    for (const [name, image] of await this.#readRefs()) if (matches(image, name)) await rm(path.join(this.#refs, name));
  }

  /**
   * Removes the refs that are unreadable or lack a blob, as after a full disk. Returns whether there are refs and all
   * were intact. Lost refs are first restored from the index, and a lost index from the refs.
   */
  async removeDamagedRefs(): Promise<boolean> {
    const index = await readFile(path.join(this.directory, 'index.json'), 'utf8').catch(() => '');
    const indexed = parseOciManifest(index)?.manifests;
    const names = new Set((await this.refs()).map(imageName));
    for (const image of indexed ?? []) if (!names.has(imageName(image))) await this.writeRef(image);
    const hasBlob = ({ digest, size }: Descriptor): boolean =>
      statSync(blobFile(this.blobs, digest), { throwIfNoEntry: false })?.size === size;
    const isComplete = (image: LayoutImage): boolean => {
      const manifest = this.manifest(image.digest);
      return manifest !== undefined && childrenOf(manifest).every((child) => child.urls || hasBlob(child));
    };
    const refs = await this.#readRefs();
    const damaged = (await this.#refNames()).filter((name) => {
      const image = refs.get(name);
      return image === undefined || !isComplete(image);
    });
    for (const name of damaged) await rm(path.join(this.#refs, name));
    if (indexed === undefined && refs.size > 0) await this.writeIndex();
    return damaged.length === 0 && refs.size > 0;
  }

  /** Writes `index.json` with the given images, by default those in `refs/`. */
  async writeIndex(images?: readonly LayoutImage[]): Promise<void> {
    const index = encodeIndex(images ?? (await this.refs()));
    await mkdir(this.blobs, { recursive: true });
    await replaceFile(path.join(this.directory, 'oci-layout'), layoutMarker, { mode: 0o644 });
    await replaceFile(path.join(this.directory, 'index.json'), index, { mode: 0o644 });
  }

  /** Removes the blobs that no image in `refs/` uses. */
  async pruneBlobs(): Promise<void> {
    const used = new Set(this.blobsOf(await this.refs()));
    // Hidden files are blobs that another process is still writing.
    for (const name of await readdir(this.blobs))
      if (!name.startsWith('.') && !used.has(`sha256:${name}`)) await rm(path.join(this.blobs, name), { force: true });
  }

  async copyBlobs(source: OciLayout, images: readonly LayoutImage[]): Promise<void> {
    for (const digest of source.blobsOf(images)) await this.linkBlob(blobFile(source.blobs, digest), digest);
  }

  /** Adds images of another layout to this one's blobs and `refs/`. */
  async copyImages(source: OciLayout, images: readonly LayoutImage[]): Promise<void> {
    await this.copyBlobs(source, images);
    await Promise.all(images.map((image) => this.writeRef(image)));
  }

  /** Runs `work` while no other process updates the index. */
  withLock<T>(work: () => Promise<T>): Promise<T> {
    return withClusterLock(this.directory, () => undefined, work);
  }

  async #refNames(): Promise<readonly string[]> {
    return existsSync(this.#refs) ? (await readdir(this.#refs)).filter((name) => name.endsWith('.json')).sort() : [];
  }

  /** Maps file names to descriptors, and skips files that do not hold one. */
  async #readRefs(): Promise<ReadonlyMap<string, LayoutImage>> {
    const refs = new Map<string, LayoutImage>();
    for (const name of await this.#refNames()) {
      const text = await readFile(path.join(this.#refs, name), 'utf8');
      const image = parseOciManifest(`{"manifests":[${text}]}`)?.manifests?.[0];
      if (image !== undefined) refs.set(name, image);
    }
    return refs;
  }
}

/** Atomically replaces `target` with a hard link to `source`, or with a copy if they are on different file systems. */
export async function linkOrCopy(source: string, target: string): Promise<void> {
  const temporary = temporaryName(target);
  await rm(temporary, { force: true });
  await link(source, temporary).catch(() => copyFile(source, temporary));
  await rename(temporary, target);
  // rename does nothing if both names are links to the same file.
  await rm(temporary, { force: true });
}
