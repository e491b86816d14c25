import { createHash } from 'node:crypto';
import { createReadStream, existsSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { isJsonObject, objectOrEmpty, parseJsonObject } from '../../../base/json.ts';

export interface Descriptor {
  readonly mediaType?: string;
  readonly digest: string;
  readonly size?: number;
  readonly platform?: { readonly architecture?: string; readonly os?: string; readonly variant?: string };
  readonly annotations?: Readonly<Record<string, string>>;
  /** Set for a layer that registries do not store. */
  readonly urls?: readonly string[];
}

/** An image manifest, or an index of manifests. */
export interface OciManifest {
  readonly schemaVersion?: number;
  readonly mediaType?: string;
  readonly manifests?: readonly Descriptor[];
  readonly config?: Descriptor;
  readonly layers?: readonly Descriptor[];
}

export const manifestType = 'application/vnd.oci.image.manifest.v1+json';
export const indexType = 'application/vnd.oci.image.index.v1+json';
/** The limit of containerd and of the reference registry. */
export const manifestBytesMax = 4 * 1024 * 1024;

/** How many indexes can be above a manifest. */
export const indexDepthMax = 8;

export function isDigest(text: unknown): text is string {
  return typeof text === 'string' && /^sha256:[0-9a-f]{64}$/.test(text);
}

export function digestOf(content: string | Uint8Array): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`;
}

export async function digestOfStream(stream: AsyncIterable<Buffer>): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of stream) hash.update(chunk);
  return `sha256:${hash.digest('hex')}`;
}

export async function hasDigest(file: string, digest: string): Promise<boolean> {
  return existsSync(file) && (await digestOfStream(createReadStream(file, { highWaterMark: 2 ** 20 }))) === digest;
}

/** Returns the file of a digest in a directory of blobs. */
export function blobFile(directory: string, digest: string): string {
  return path.join(directory, path.basename(digest.replace(/^sha256:/, '')));
}

const isOptionalText = (value: unknown): boolean => typeof (value ?? '') === 'string';

function isDescriptor(value: unknown): boolean {
  if (!isJsonObject(value)) return false;
  const { digest, size, mediaType, platform, annotations } = value;
  const { os, architecture, variant } = objectOrEmpty(platform);
  const texts = [mediaType, os, architecture, variant, ...Object.values(objectOrEmpty(annotations))];
  return isDigest(digest) && typeof (size ?? 0) === 'number' && texts.every(isOptionalText);
}

/** Returns undefined unless the text is a manifest or an index whose descriptors are valid, with SHA-256 digests. */
export function parseOciManifest(text: string): OciManifest | undefined {
  const parsed = parseJsonObject(text);
  if (parsed === undefined) return undefined;
  // BuildKit writes null for an image without layers.
  const value: typeof parsed = parsed['layers'] === null ? { ...parsed, layers: [] } : parsed;
  const { manifests, config, layers = [], mediaType } = value;
  const parts = manifests ?? (Array.isArray(layers) ? [config, ...(layers as readonly unknown[])] : undefined);
  const isValid = Array.isArray(parts) && parts.every(isDescriptor) && isOptionalText(mediaType);
  return isValid ? (value as OciManifest) : undefined;
}

/** Returns undefined if the file is missing or is not a manifest or an index. It reads at most 4 MiB. */
export function readOciManifest(file: string): OciManifest | undefined {
  const size = statSync(file, { throwIfNoEntry: false })?.size ?? Infinity;
  return size > manifestBytesMax ? undefined : parseOciManifest(readFileSync(file, 'utf8'));
}

/** Returns what a manifest or an index refers to. */
export function childrenOf({ manifests, config, layers = [] }: OciManifest): readonly Descriptor[] {
  return manifests ?? [...(config === undefined ? [] : [config]), ...layers];
}

/** A manifest need not state its media type. */
export function mediaTypeOf(manifest: OciManifest): string {
  return manifest.mediaType ?? (manifest.manifests === undefined ? manifestType : indexType);
}

/** Returns the name under which a runtime keeps each unpacked layer. It depends on the layers below. */
export function chainIds(diffIds: readonly string[]): readonly string[] {
  const chain: string[] = [];
  for (const diffId of diffIds) chain.push(chain.length === 0 ? diffId : digestOf(`${chain.at(-1)} ${diffId}`));
  return chain;
}

/** Formats a size with decimal units, as Docker and crictl do. */
export function formatBytes(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const rounded = Number(bytes.toPrecision(3));
  const exponent = Math.min(Math.floor(Math.log10(Math.max(rounded, 1)) / 3), units.length - 1);
  return `${rounded / 1000 ** exponent} ${units[exponent]}`;
}

/** Returns the platform of the images that nodes on this host run. */
export function hostPlatform(): { readonly architecture: string; readonly os: string } {
  return { architecture: process.arch === 'arm64' ? 'arm64' : 'amd64', os: 'linux' };
}
