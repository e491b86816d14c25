import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import { nameAnnotation } from './layout-index.ts';
import { writeBlob } from './blob-writer.ts';
import type { Environment } from '../host/host-user.ts';
import {
  archivePrefix,
  compressionOf,
  openSource,
  readOutput,
  sourceError,
  withoutPrefix,
  type OpenedSource,
  type SourceFiles,
} from './image-source.ts';
import { configType, layerType } from './oci-layout.ts';
import {
  blobFile,
  childrenOf,
  digestOfStream,
  manifestBytesMax,
  manifestType,
  mediaTypeOf,
  parseOciManifest,
  type Descriptor,
  type OciManifest,
} from './oci.ts';

/** An image whose blobs are all in one directory. */
export interface StagedImage {
  /** The full name, such as docker.io/library/app:1. */
  readonly name: string;
  /** The digest of its configuration, which runtimes show as its ID. */
  readonly id: string;
  /** In GOARCH notation. It is not the nodes' if the source has nothing for them. */
  readonly architecture: string;
  /** The manifest for that architecture. */
  readonly manifest: Descriptor;
  /** The indexes above that manifest, the outermost first. Registries know the image by the outermost digest. */
  readonly indexes: readonly Descriptor[];
  /** The digests of its configuration and layers. */
  readonly parts: readonly string[];
}

export interface ReadOptions {
  /** Receives the blobs. */
  readonly blobs: string;
  readonly env: Environment;
  /** In GOARCH notation: amd64 or arm64. */
  readonly architecture: string;
}

type Unnamed = Omit<StagedImage, 'name'>;
const indexDepthMax = 8;
/** A runtime keeps only images that have a name. Pods use such an image by its ID. */
const namelessRepository = 'docker.io/library/imported';

/** Returns the name under which runtimes know an image. They ignore a tag that comes with a digest. */
export function fullImageName(name: string): string | undefined {
  return normalizeImage(name)?.replace(/:[^:/@]+@/, '@');
}

/** Reads the images of one source. */
class SourceReader {
  readonly #source: string;
  readonly #files: SourceFiles;
  readonly #options: ReadOptions;
  /** Keyed by file, because the images of one source share most of their layers. */
  readonly #stored = new Map<string, Descriptor>();
  readonly #reference: string | undefined;
  readonly #acceptsNameless: boolean;
  constructor(source: string, { files, reference }: OpenedSource, options: ReadOptions) {
    this.#source = withoutPrefix(source);
    this.#files = files;
    this.#reference = reference;
    this.#acceptsNameless = reference !== undefined || source.startsWith(archivePrefix);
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
    return [{ name: asked ?? `${namelessRepository}@${(image.indexes[0] ?? image.manifest).digest}`, ...image }];
  }

  #fullName(name: unknown): string {
    const full = typeof name === 'string' ? fullImageName(name) : undefined;
    if (full === undefined) throw sourceError(`${this.#source} has an invalid image name: ${JSON.stringify(name)}`);
    return full;
  }

  #member(name: unknown): string {
    const file = typeof name === 'string' ? this.#files(name) : undefined;
    if (file === undefined) throw sourceError(`${this.#source} is incomplete: ${JSON.stringify(name)} is missing`);
    return file;
  }

  async #text(file: string): Promise<string> {
    if ((await stat(file)).size > manifestBytesMax)
      throw sourceError(`${this.#source} has a manifest that is larger than 4 MiB`);
    return readFile(file, 'utf8');
  }

  async #json(file: string): Promise<unknown> {
    const text = await this.#text(file);
    try {
      return JSON.parse(text);
    } catch (cause) {
      throw sourceError(`${this.#source} has a manifest or a configuration that is not JSON`, cause);
    }
  }

  async #manifest(file: string): Promise<OciManifest> {
    const manifest = parseOciManifest(await this.#text(file));
    if (manifest === undefined) throw sourceError(`${this.#source} has an invalid manifest or index`);
    return manifest;
  }

  /** Copies a file to the blobs, unless it is there already. */
  async #store(file: string): Promise<Descriptor> {
    const { blobs } = this.#options;
    if (path.dirname(file) === blobs) return { digest: `sha256:${path.basename(file)}`, size: (await stat(file)).size };
    const stored = this.#stored.get(file) ?? (await writeBlob(blobs, createReadStream(file)));
    this.#stored.set(file, stored);
    return stored;
  }

  /** Returns the verified copy of a blob of a layout. */
  async #blob({ digest }: Descriptor): Promise<string> {
    const stored = await this.#store(this.#member(`blobs/${digest.replace(':', '/')}`));
    if (stored.digest !== digest)
      throw sourceError(`${this.#source} is corrupt: the content of ${digest} does not match its digest`);
    return blobFile(this.#options.blobs, digest);
  }

  async #config(file: string, name: string): Promise<JsonObject & { readonly architecture: string }> {
    const config = await this.#json(file);
    const { architecture, os = 'linux' } = isJsonObject(config) ? config : ({} as JsonObject);
    if (typeof architecture !== 'string' || os !== 'linux')
      throw sourceError(`${name} is for ${String(os)}/${String(architecture)}, and the nodes run Linux`);
    return { ...(config as JsonObject), architecture };
  }

  /** An engine saves the whole index of an image, but only the platforms that it has pulled. */
  async #hasContent({ digest }: Descriptor): Promise<boolean> {
    const fileOf = (blob: string): string | undefined => this.#files(`blobs/${blob.replace(':', '/')}`);
    const file = fileOf(digest);
    if (file === undefined) return false;
    const { layers = [] } = await this.#manifest(file);
    return layers.every((layer) => fileOf(layer.digest) !== undefined);
  }

  /** Prefers the nodes' architecture. An emulator, such as Rosetta, may run another one. */
  async #chooseManifest(rows: readonly Descriptor[]): Promise<Descriptor | undefined> {
    const ofLinux = rows.filter(({ platform }) => platform?.os === 'linux');
    const candidates = [
      ...ofLinux.filter(({ platform }) => platform?.architecture === this.#options.architecture),
      ...rows.filter(({ platform }) => platform === undefined),
      ...ofLinux,
    ];
    for (const row of candidates) if (await this.#hasContent(row)) return row;
    return candidates[0];
  }

  async #ofIndex(rows: readonly Descriptor[]): Promise<readonly StagedImage[]> {
    const images: StagedImage[] = [];
    for (const row of rows) {
      const given = nameOf(row, true);
      // Signatures and attestations refer to their image, and have no name.
      if (given === undefined && row.annotations?.['io.containerd.manifest.subject'] !== undefined) continue;
      const names = given === undefined ? [] : [this.#fullName(given)];
      images.push(...this.#named(await this.#ofDescriptor(row, names[0] ?? this.#source, []), names));
    }
    return images;
  }

  async #ofDescriptor(row: Descriptor, name: string, indexes: readonly Descriptor[]): Promise<Unnamed> {
    const file = await this.#blob(row);
    const manifest = await this.#manifest(file);
    const own = {
      mediaType: manifest.mediaType ?? row.mediaType ?? mediaTypeOf(manifest),
      ...(await this.#store(file)),
    };
    if (manifest.manifests !== undefined) {
      const child = await this.#chooseManifest(manifest.manifests);
      if (child === undefined || indexes.length >= indexDepthMax) throw sourceError(`${name} is not for Linux`);
      return this.#ofDescriptor(child, name, [...indexes, own]);
    }
    const parts = childrenOf(manifest);
    const files: string[] = [];
    for (const part of parts) files.push(await this.#blob(part));
    const [configFile = '', ...layers] = files;
    const config = await this.#config(configFile, name);
    const sizes = await Promise.all(files.map(async (part) => (await stat(part)).size));
    const isUsable = ({ mediaType, size }: Descriptor, at: number): boolean =>
      mediaType !== undefined && size === sizes[at];
    if (!isJsonObject(config['rootfs']) || !parts.every(isUsable)) return this.#assemble(configFile, layers, name);
    const digests = parts.map(({ digest }) => digest);
    const { architecture } = config;
    // A runtime ignores an index that has nothing for its own platform.
    const usable = architecture === this.#options.architecture ? indexes : [];
    return { id: digests[0] ?? '', architecture, manifest: own, indexes: usable, parts: digests };
  }

  async #ofDockerSave(file: string): Promise<readonly StagedImage[]> {
    const rows = await this.#json(file);
    if (!Array.isArray(rows) || rows.length === 0 || !rows.every(isJsonObject))
      throw sourceError(`manifest.json of ${this.#source} lists no image`);
    const images: StagedImage[] = [];
    for (const { Config: config, Layers: layers, RepoTags: tags } of rows) {
      const names = (Array.isArray(tags) ? tags : []).map((tag) => this.#fullName(tag));
      const files = (Array.isArray(layers) ? layers : []).map((layer) => this.#member(layer));
      images.push(...this.#named(await this.#assemble(this.#member(config), files, names[0] ?? this.#source), names));
    }
    return images;
  }

  /** Writes a manifest for an image that comes without a usable one. A complete configuration keeps its digest. */
  async #assemble(configFile: string, layerFiles: readonly string[], name: string): Promise<Unnamed> {
    const { blobs } = this.#options;
    const write = (value: object): Promise<Descriptor> => writeBlob(blobs, [Buffer.from(JSON.stringify(value))]);
    const settings = await this.#config(configFile, name);
    const layers: Descriptor[] = [];
    for (const file of layerFiles) {
      const compression = await compressionOf(file);
      const suffix = compression === 'gzip' || compression === 'zstd' ? `+${compression}` : '';
      layers.push({ mediaType: layerType + suffix, ...(await this.#store(file)) });
    }
    const diffIds = (): Promise<readonly string[]> => Promise.all(layers.map((layer) => this.#diffId(layer)));
    const stored = isJsonObject(settings['rootfs'])
      ? await this.#store(configFile)
      : await write({ os: 'linux', ...settings, rootfs: { type: 'layers', diff_ids: await diffIds() } });
    const config = { mediaType: configType, ...stored };
    const manifest = await write({ schemaVersion: 2, mediaType: manifestType, config, layers });
    const parts = [config, ...layers].map(({ digest }) => digest);
    const { architecture } = settings;
    return { id: config.digest, architecture, manifest: { mediaType: manifestType, ...manifest }, indexes: [], parts };
  }

  /** Returns the digest of a layer's uncompressed content. */
  async #diffId({ mediaType, digest }: Descriptor): Promise<string> {
    if (mediaType === layerType) return digest;
    const file = blobFile(this.#options.blobs, digest);
    if (mediaType?.endsWith('gzip') === true) return pipeline(createReadStream(file), createGunzip(), digestOfStream);
    return readOutput(['zstd', '-dc', '--', file], this.#options.env, digestOfStream);
  }
}

/** The OCI annotation often holds only a tag, so it counts only when the source has no better name. */
function nameOf({ annotations }: Descriptor, acceptsReference: boolean): string | undefined {
  const reference = acceptsReference ? annotations?.['org.opencontainers.image.ref.name'] : undefined;
  return annotations?.[nameAnnotation] ?? reference;
}

/** Reads and verifies all images of an archive, an OCI layout, or an image name of Docker or Podman. */
export async function readImages(source: string, options: ReadOptions): Promise<readonly StagedImage[]> {
  return new SourceReader(source, await openSource(source, options.blobs, options.env), options).images();
}
