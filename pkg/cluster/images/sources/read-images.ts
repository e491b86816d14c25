import { createReadStream } from 'node:fs';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { parseJson } from '../../../api/decode/json-text.ts';
import { errorMessage } from '../../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import type { SourceFile, SourceFiles } from './archive-files.ts';
import { diffIdsOfConfig, targetOfImage, type StoredImage } from '../oci/blob-stores.ts';
import {
  archivePrefix,
  compressionOf,
  openSource,
  sourceError,
  withoutPrefix,
  type ImageSource,
  type OpenedSource,
  type OpenOptions,
} from './image-source.ts';
import { fullImageName, isPulledImage, nameAnnotation, registryDigestOf } from '../oci/layout-index.ts';
import { configType, layerType } from '../oci/oci-layout.ts';
import {
  childrenOf,
  digestOfStream,
  indexDepthMax,
  manifestBytesMax,
  manifestType,
  mediaTypeOf,
  parseOciManifest,
  type Descriptor,
  type OciManifest,
} from '../oci/oci.ts';
import { isBaselineVariant, preferredManifests, runtimeManifest } from '../oci/platforms.ts';
import type { StagedBlob } from './staging.ts';
import { blobName } from '../oci/image-archives.ts';

/** An image whose blobs have been staged, except for layers that a cluster in a container has. */
export interface StagedImage extends Pick<StoredImage, 'name' | 'manifest' | 'indexes'> {
  /** That of the manifest, in GOARCH notation. It is not the nodes' if the source has nothing for them. */
  readonly architecture: string;
  /** Whether the build engine has pulled it from the registry in its name. */
  readonly isPulled?: boolean;
  /** For an image of a saved cluster: what its registry had when it first came into a cluster. */
  readonly registryDigest?: string | undefined;
}

export interface ReadOptions extends OpenOptions {
  /** The nodes' architecture, in GOARCH notation. */
  readonly architecture: string;
}

type Unnamed = Omit<StagedImage, 'name'>;
type ImageConfig = JsonObject & { readonly architecture: string };
/** A runtime keeps only images that have a name. Pods use such an image by its ID. */
const namelessRepository = 'docker.io/library/imported';

const namesMax = 1000;
/** overlayfs stacks no more. */
const layersMax = 500;

/** Quotes a value of a source for a message. */
function excerpt(value: unknown): string {
  const json = JSON.stringify(value ?? null);
  return json.length > 300 ? `${json.slice(0, 300)}...` : json;
}

/** A layer was left out because of its size, but it was another layer of the same size. */
class SkippedLayerError extends Error {}

/** Reads the images of one source. */
class SourceReader {
  readonly #source: string;
  readonly #files: SourceFiles;
  readonly #options: ReadOptions;
  /** Keyed by file, because the images of one source share most of their layers. */
  readonly #stored = new Map<SourceFile, StagedBlob>();
  readonly #reference: string | undefined;
  readonly #acceptsNameless: boolean;
  constructor(source: ImageSource, { files, reference }: OpenedSource, options: ReadOptions) {
    this.#source = typeof source === 'string' ? withoutPrefix(source) : 'the archive';
    this.#files = files;
    this.#reference = reference;
    this.#acceptsNameless = reference !== undefined || (typeof source === 'string' && source.startsWith(archivePrefix));
    this.#options = options;
  }

  async images(): Promise<readonly StagedImage[]> {
    const [index, saved] = [this.#files('index.json'), this.#files('manifest.json')];
    const rows = index === undefined ? [] : childrenOf(await this.#manifest(index));
    // Docker 25 and later write both files, and only the index has the digests.
    const isNamed = rows.some((row) => nameOf(row, saved === undefined) !== undefined);
    const isPinned = rows.some(({ digest }) => this.#reference?.endsWith(`@${digest}`));
    if (isNamed || isPinned || (saved === undefined && rows.length > 0)) return this.#ofIndex(rows);
    if (saved !== undefined) return this.#ofDockerSave(saved);
    if (index === undefined)
      throw sourceError(`${this.#source} contains neither manifest.json (docker save) nor index.json (OCI layout)`);
    throw sourceError(`${this.#source} contains no image`);
  }

  /** An engine saves an image without a name if it was asked for a digest or an ID. */
  #named(image: Unnamed, given: readonly string[]): readonly StagedImage[] {
    if (given.length > 0) return given.map((name) => ({ name, ...image }));
    if (!this.#acceptsNameless)
      throw sourceError(`an image in ${this.#source} has no name; set one with "docker tag IMAGE NAME:TAG"`);
    const reference = this.#reference ?? '';
    const asked = reference.includes('@') ? fullImageName(reference) : undefined;
    return [{ name: asked ?? `${namelessRepository}@${targetOfImage(image).digest}`, ...image }];
  }

  #fullName(name: unknown): string {
    const full = typeof name === 'string' ? fullImageName(name) : undefined;
    if (full === undefined) throw sourceError(`${this.#source} has an invalid image name: ${excerpt(name)}`);
    return full;
  }

  #member(name: unknown): SourceFile {
    const file = typeof name === 'string' ? this.#files(name) : undefined;
    if (file === undefined) throw sourceError(`${this.#source} is incomplete: ${excerpt(name)} is missing`);
    return file;
  }

  /** Returns valid JSON that later steps can walk and print without exhausting the stack. */
  async #text(file: SourceFile): Promise<string> {
    if (file.size > manifestBytesMax) throw sourceError(`${this.#source} has a manifest that is larger than 4 MiB`);
    const content = await text(
      file.open?.() ?? createReadStream(this.#options.staging.fileOf((await this.#store(file)).digest)),
    );
    try {
      parseJson(content);
    } catch (cause) {
      throw sourceError(
        `${this.#source} has a manifest or a configuration that is not JSON: ${errorMessage(cause)}`,
        cause,
      );
    }
    return content;
  }

  async #json(file: SourceFile): Promise<unknown> {
    return JSON.parse(await this.#text(file));
  }

  #requireAtMost(count: number, limit: number, what: string): void {
    if (count > limit) throw sourceError(`${this.#source} has more than ${limit} ${what}`);
  }

  async #manifest(file: SourceFile): Promise<OciManifest> {
    const manifest = parseOciManifest(await this.#text(file));
    if (manifest === undefined) throw sourceError(`${this.#source} has an invalid manifest or index`);
    this.#requireAtMost(manifest.manifests?.length ?? 0, namesMax, 'images');
    this.#requireAtMost(manifest.layers?.length ?? 0, layersMax, 'layers in one image');
    return manifest;
  }

  /** Stages a file, unless it has been staged already. */
  async #store(file: SourceFile): Promise<StagedBlob> {
    if (file.digest !== undefined) return { digest: file.digest, size: file.size };
    if (file.open === undefined) throw new SkippedLayerError();
    const stored = this.#stored.get(file) ?? (await this.#options.staging.write(file.open()));
    this.#stored.set(file, stored);
    return stored;
  }

  #corrupt(digest: string): Error {
    return sourceError(`${this.#source} is corrupt: the content of ${digest} does not match its digest`);
  }

  /** Stages and verifies a blob of a layout, unless the cluster has it. */
  async #blob(blob: Descriptor): Promise<StagedBlob> {
    const name = blobName(blob.digest);
    const size = this.#files(name)?.size ?? blob.size;
    const known = size === undefined ? undefined : this.#options.staging.reuse({ digest: blob.digest, size });
    const stored = known ?? (await this.#store(this.#member(name)));
    if (stored.digest !== blob.digest) throw this.#corrupt(blob.digest);
    return stored;
  }

  async #config(file: SourceFile, name: string): Promise<ImageConfig> {
    const config = await this.#json(file);
    const { architecture, os = 'linux' } = isJsonObject(config) ? config : ({} as JsonObject);
    if (typeof architecture !== 'string' || typeof os !== 'string')
      throw sourceError(`the configuration of ${name} does not state its platform`);
    if (os !== 'linux') throw sourceError(`${name} is for ${os}/${architecture}, and the nodes run Linux`);
    return { ...(config as JsonObject), architecture };
  }

  /** Returns the digests that a configuration has for its uncompressed layers. Some tools leave out `rootfs`. */
  #diffIds(config: ImageConfig, layerCount: number, name: string): readonly string[] | undefined {
    if (!isJsonObject(config['rootfs'])) return undefined;
    const diffIds = diffIdsOfConfig(config);
    if (diffIds?.length === layerCount) return diffIds;
    throw sourceError(
      `${this.#source} is corrupt: the configuration of ${name} does not list its ${layerCount} layers`,
    );
  }

  /** An engine saves the whole index of an image, but only the platforms that it has pulled. */
  async #hasContent(row: Descriptor): Promise<boolean> {
    const file = this.#files(blobName(row.digest));
    if (file === undefined) return false;
    const { layers = [] } = await this.#manifest(file);
    const { staging } = this.#options;
    return layers.every((layer) => (this.#files(blobName(layer.digest)) ?? staging.reuse(layer)) !== undefined);
  }

  /** Prefers the nodes' architecture. An emulator, such as Rosetta, may run another one. */
  async #chooseManifest(rows: readonly Descriptor[]): Promise<Descriptor | undefined> {
    const candidates = preferredManifests(rows, this.#options.architecture);
    for (const row of candidates) if (await this.#hasContent(row)) return row;
    return candidates[0];
  }

  /** A layout can list the platforms of an image side by side under one name. Of equal ones, the last counts. */
  async #hasBetterPlatform(row: Descriptor, rows: readonly Descriptor[]): Promise<boolean> {
    const alternatives = rows.filter((other) => nameOf(other, true) === nameOf(row, true));
    if (alternatives.length === 1) return false;
    const best = await this.#chooseManifest(alternatives.reverse());
    return best !== undefined && best !== row;
  }

  async #ofIndex(rows: readonly Descriptor[]): Promise<readonly StagedImage[]> {
    const images: StagedImage[] = [];
    for (const row of rows) {
      const given = nameOf(row, true);
      // Signatures and attestations refer to their image, and have no name.
      if (given === undefined && row.annotations?.['io.containerd.manifest.subject'] !== undefined) continue;
      if (given !== undefined && (await this.#hasBetterPlatform(row, rows))) continue;
      const names = given === undefined ? [] : [this.#fullName(given)];
      const image = await this.#ofDescriptor(row, names[0] ?? this.#source, []);
      images.push(
        ...this.#named({ ...image, isPulled: isPulledImage(row), registryDigest: registryDigestOf(row) }, names),
      );
    }
    return images;
  }

  async #ofDescriptor(row: Descriptor, name: string, indexes: readonly Descriptor[]): Promise<Unnamed> {
    const blob = await this.#blob(row);
    const manifest = await this.#manifest(blob);
    const own = { mediaType: manifest.mediaType ?? row.mediaType ?? mediaTypeOf(manifest), ...blob };
    if (manifest.manifests !== undefined) {
      const child = await this.#chooseManifest(manifest.manifests);
      if (child === undefined || indexes.length >= indexDepthMax) throw sourceError(`${name} is not for Linux`);
      const image = await this.#ofDescriptor(child, name, [...indexes, own]);
      // A runtime rejects an index from which it would take another manifest, or none.
      const isRuntimeChoice = child === runtimeManifest(manifest.manifests, this.#options.architecture);
      return isRuntimeChoice ? image : { ...image, indexes: [] };
    }
    const parts = childrenOf(manifest);
    const blobs: StagedBlob[] = [];
    for (const part of parts) blobs.push(await this.#blob(part));
    const [configFile = { size: 0 }, ...layers] = blobs;
    const config = await this.#config(configFile, name);
    const isUsable = ({ mediaType, size }: Descriptor, at: number): boolean =>
      mediaType !== undefined && size === blobs[at]?.size;
    if (this.#diffIds(config, layers.length, name) === undefined || !parts.every(isUsable)) {
      return this.#assemble(configFile, layers, name);
    }
    const { architecture } = config;
    // If an index does not state a manifest's platform, a runtime reads it from the configuration.
    const hasUsableVariant = row.platform !== undefined || isBaselineVariant(config['variant'], architecture);
    const keepsIndexes = architecture === this.#options.architecture && hasUsableVariant;
    return { architecture, manifest: own, indexes: keepsIndexes ? indexes : [] };
  }

  async #ofDockerSave(file: SourceFile): Promise<readonly StagedImage[]> {
    const rows = await this.#json(file);
    if (!Array.isArray(rows) || rows.length === 0 || !rows.every(isJsonObject))
      throw sourceError(`manifest.json of ${this.#source} lists no image`);
    const images: StagedImage[] = [];
    this.#requireAtMost(
      rows.reduce((sum, row) => sum + Math.max(listOf(row['RepoTags']).length, 1), 0),
      namesMax,
      'images',
    );
    for (const { Config: config, Layers: layers, RepoTags: tags } of rows) {
      this.#requireAtMost(listOf(layers).length, layersMax, 'layers in one image');
      const names = listOf(tags).map((tag) => this.#fullName(tag));
      const files = listOf(layers).map((layer) => this.#member(layer));
      images.push(...this.#named(await this.#assemble(this.#member(config), files, names[0] ?? this.#source), names));
    }
    return images;
  }

  /** Stages a layer that no manifest describes. The cluster may have its content, perhaps with another compression. */
  async #layer(file: SourceFile, diffId: string | undefined): Promise<Descriptor> {
    const { staging } = this.#options;
    const isUncompressed = file.digest !== undefined && file.digest === diffId;
    const known = diffId === undefined || isUncompressed ? undefined : staging.reuseLayer(diffId);
    if (known !== undefined) return known;
    const blob = await this.#store(file);
    const compression = blob.digest === diffId ? undefined : await compressionOf(staging.fileOf(blob.digest));
    if (compression === undefined && diffId !== undefined && blob.digest !== diffId) throw this.#corrupt(diffId);
    const suffix = compression === 'gzip' || compression === 'zstd' ? `+${compression}` : '';
    return { mediaType: layerType + suffix, ...blob };
  }

  /** Writes a manifest for an image that comes without a usable one. A complete configuration keeps its digest. */
  async #assemble(configFile: SourceFile, layerFiles: readonly SourceFile[], name: string): Promise<Unnamed> {
    const { staging } = this.#options;
    const write = (value: object): Promise<StagedBlob> => staging.write([Buffer.from(JSON.stringify(value))]);
    const settings = await this.#config(configFile, name);
    const listedDiffIds = this.#diffIds(settings, layerFiles.length, name);
    const layers: Descriptor[] = [];
    for (const [index, file] of layerFiles.entries()) layers.push(await this.#layer(file, listedDiffIds?.[index]));
    const diffIds = (): Promise<readonly string[]> => Promise.all(layers.map((layer) => this.#diffId(layer)));
    const stored =
      listedDiffIds === undefined
        ? await write({ os: 'linux', ...settings, rootfs: { type: 'layers', diff_ids: await diffIds() } })
        : await this.#store(configFile);
    const config = { mediaType: configType, ...stored };
    const manifest = await write({ schemaVersion: 2, mediaType: manifestType, config, layers });
    return { architecture: settings.architecture, manifest: { mediaType: manifestType, ...manifest }, indexes: [] };
  }

  /** Returns the digest of a layer's uncompressed content. */
  async #diffId({ mediaType, digest }: Descriptor): Promise<string> {
    if (mediaType === layerType) return digest;
    const file = this.#options.staging.fileOf(digest);
    const decompress = mediaType?.endsWith('gzip') === true ? createGunzip() : createZstdDecompress();
    return pipeline(createReadStream(file), decompress, digestOfStream);
  }
}

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The OCI annotation often holds only a tag, so it counts only when the source has no better name. */
function nameOf({ annotations }: Descriptor, acceptsReference: boolean): string | undefined {
  const reference = acceptsReference ? annotations?.['org.opencontainers.image.ref.name'] : undefined;
  return annotations?.[nameAnnotation] ?? reference;
}

/** Stages and verifies all images of an archive, an OCI layout, or an image name of Docker or Podman. */
export async function readImages(source: ImageSource, options: ReadOptions): Promise<readonly StagedImage[]> {
  try {
    return await new SourceReader(source, await openSource(source, options), options).images();
  } catch (err) {
    if (!(err instanceof SkippedLayerError) || options.skippedSizes === undefined) throw err;
    return readImages(source, { ...options, skippedSizes: undefined });
  }
}
