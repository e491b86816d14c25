import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { Header } from 'tar';
import { blobFile, digestOf, indexType, manifestType, type Descriptor } from '../oci/oci.ts';
import { nameAnnotation } from '../oci/layout-index.ts';

export interface SampleBlob extends Descriptor {
  readonly bytes: Buffer;
}

export interface SampleLayer extends SampleBlob {
  readonly diffId: string;
}

export interface SampleImage {
  /** The topmost layer, which holds the file /id. */
  readonly layer: SampleLayer;
  readonly config: SampleBlob;
  readonly manifest: SampleBlob;
  /** Also lists a platform whose manifest does not exist. */
  readonly index: SampleBlob;
  readonly blobs: readonly SampleBlob[];
}

export const sampleArchitecture = process.arch === 'arm64' ? 'arm64' : 'amd64';

export function sampleBlob(content: Buffer | object, mediaType: string): SampleBlob {
  const bytes = Buffer.isBuffer(content) ? content : Buffer.from(JSON.stringify(content));
  return { mediaType, digest: digestOf(bytes), size: bytes.length, bytes };
}

export function descriptorOf({ mediaType = '', digest, size = 0 }: SampleBlob): Descriptor {
  return { mediaType, digest, size };
}

/** Returns a tar archive of files, and of symbolic links. */
export function tarOf(members: Readonly<Record<string, string | Buffer | { readonly link: string }>>): Buffer {
  const blocks = Object.entries(members).flatMap(([name, content]) => {
    const isLink = typeof content === 'object' && 'link' in content;
    const [block, bytes] = [Buffer.alloc(512), isLink ? Buffer.alloc(0) : Buffer.from(content)];
    const kind = isLink ? ({ type: 'SymbolicLink', linkpath: content.link } as const) : ({ type: 'File' } as const);
    new Header({ path: name, mode: 0o755, size: bytes.length, mtime: new Date(0), ...kind }).encode(block, 0);
    return [block, bytes, Buffer.alloc(-bytes.length & 511)];
  });
  return Buffer.concat([...blocks, Buffer.alloc(1024)]);
}

export function sampleLayer(files: Readonly<Record<string, string | Buffer>>): SampleLayer {
  const tar = tarOf(files);
  return { ...sampleBlob(gzipSync(tar), 'application/vnd.oci.image.layer.v1.tar+gzip'), diffId: digestOf(tar) };
}

export interface SampleOptions {
  readonly below?: readonly SampleLayer[];
  readonly layer?: SampleLayer;
  readonly architecture?: string;
  readonly created?: string;
  /** The settings of the image's containers, such as `Volumes`. */
  readonly config?: object;
  /** The image specification lets an index leave its media type to the Content-Type header. */
  readonly isUntyped?: boolean;
}

/** Returns an image whose file /id holds `id`. */
export function sampleImage(id: string, options: SampleOptions = {}): SampleImage {
  const { below = [], layer = sampleLayer({ id }), architecture = sampleArchitecture, isUntyped } = options;
  const { created = '2026-01-01T00:00:00Z' } = options;
  const layers = [...below, layer];
  const rootfs = { type: 'layers', diff_ids: layers.map(({ diffId }) => diffId) };
  const settings = { architecture, os: 'linux', created, config: { Cmd: ['sh'], ...options.config }, rootfs };
  const config = sampleBlob(settings, 'application/vnd.oci.image.config.v1+json');
  const parts = { config: descriptorOf(config), layers: layers.map(descriptorOf) };
  const manifest = sampleBlob({ schemaVersion: 2, mediaType: manifestType, ...parts }, manifestType);
  const manifests = [
    { mediaType: manifestType, digest: digestOf('absent'), size: 6, platform: { os: 'linux', architecture: 's390x' } },
    { ...descriptorOf(manifest), platform: { os: 'linux', architecture } },
  ];
  const index = sampleBlob(
    { schemaVersion: 2, ...(isUntyped !== true && { mediaType: indexType }), manifests },
    indexType,
  );
  return { layer, config, manifest, index, blobs: [...layers, config, manifest, index] };
}

/** Returns the files of an OCI layout with these images, by name. Its rows name each image's manifest or its index. */
export function sampleLayoutFiles(
  images: Readonly<Record<string, SampleImage>>,
  top: 'manifest' | 'index' = 'manifest',
): Readonly<Record<string, string | Buffer>> {
  const manifests = Object.entries(images).map(([name, image]) => ({
    ...descriptorOf(image[top]),
    annotations: { [nameAnnotation]: name },
  }));
  const blobs = Object.values(images).flatMap((image) => image.blobs);
  return {
    'oci-layout': '{"imageLayoutVersion":"1.0.0"}',
    'index.json': JSON.stringify({ schemaVersion: 2, manifests }),
    ...Object.fromEntries(blobs.map(({ digest, bytes }) => [blobFile('blobs/sha256', digest), bytes])),
  };
}

export function writeSampleLayout(directory: string, images: Readonly<Record<string, SampleImage>>): void {
  mkdirSync(path.join(directory, 'blobs/sha256'), { recursive: true });
  for (const [name, content] of Object.entries(sampleLayoutFiles(images)))
    writeFileSync(path.join(directory, name), content);
}
