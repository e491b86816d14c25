import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { blobsOfImage, targetOfImage, type BlobStores, type StoredImage } from './blob-stores.ts';
import { digestName, encodeIndex, imageName, nameAnnotation, type LayoutImage } from './layout-index.ts';
import { layoutMarker, type OciLayout } from './oci-layout.ts';
import { blobFile, type Descriptor } from './oci.ts';
import { tarStream, type TarEntry } from './tar-stream.ts';

/** An entry in the manifest.json of `docker save`. */
interface DockerArchiveImage {
  readonly Config: string;
  readonly RepoTags: readonly string[];
  readonly Layers: readonly string[];
}

/** Returns the path of a blob in an archive or a layout. */
export const blobName = (digest: string): string => `blobs/${digest.replace(':', '/')}`;

/** `blobs` has the files by their digests. */
function archive(files: Readonly<Record<string, string>>, blobs: ReadonlyMap<string, string>): AsyncGenerator<Buffer> {
  const entries = new Map<string, TarEntry>();
  for (const [name, content] of Object.entries(files)) entries.set(name, { type: 'file', mode: 0o644, content });
  for (const name of ['blobs', 'blobs/sha256']) entries.set(name, { type: 'directory', mode: 0o755 });
  for (const [digest, source] of blobs) entries.set(blobName(digest), { type: 'copy', mode: 0o644, source });
  return tarStream(entries);
}

function blobFiles(layout: OciLayout, digests: readonly string[]): ReadonlyMap<string, string> {
  return new Map(digests.map((digest) => [digest, blobFile(layout.blobs, digest)]));
}

function ociFiles(images: readonly LayoutImage[]): Readonly<Record<string, string>> {
  return { 'oci-layout': layoutMarker, 'index.json': encodeIndex(images) };
}

/** Reads an OCI archive on a node. Unlike a pull, it does not depend on the node's registry settings. */
export const importCommand = ['ctr', '--namespace', 'k8s.io', 'images', 'import', '-'];

export function namedRow(name: string, target: Descriptor): LayoutImage {
  return { ...target, annotations: { [nameAnnotation]: name } };
}

/** Streams images as an OCI archive. Blobs that the layout lacks are left out. */
export function ociArchive(layout: OciLayout, images: readonly LayoutImage[]): AsyncGenerator<Buffer> {
  return archive(ociFiles(images), blobFiles(layout, layout.blobsOf(images)));
}

/** Streams one image as an OCI archive that names it as a pull does: by its tag and by its digest. */
export function storedArchive(image: StoredImage, stores: BlobStores): AsyncGenerator<Buffer> {
  const target = targetOfImage(image);
  const rows = [...new Set([image.name, digestName(image.name, target.digest)])].map((name) => namedRow(name, target));
  const blobs = new Map(blobsOfImage(image).map((blob) => [blob.digest, stores.require(blob, image.name)]));
  return archive(ociFiles(rows), blobs);
}

/**
 * Streams images in the format of `docker save`, because Docker before version 25 cannot load an OCI archive. Names
 * with a digest are skipped: the format has only tags.
 */
export function dockerArchive(layout: OciLayout, images: readonly LayoutImage[]): AsyncGenerator<Buffer> {
  const byConfig = new Map<string, DockerArchiveImage>();
  const digests: string[] = [];
  for (const image of images.filter((each) => !imageName(each).includes('@'))) {
    const { config, layers = [] } = layout.manifest(image.digest) ?? {};
    if (config === undefined)
      throw new ClusterError(
        'bad-file',
        `${layout.directory} has no manifest for ${imageName(image)}`,
        'load or build the image again',
      );
    byConfig.set(config.digest, {
      Config: blobName(config.digest),
      RepoTags: [...(byConfig.get(config.digest)?.RepoTags ?? []), imageName(image)],
      Layers: layers.map(({ digest }) => blobName(digest)),
    });
    digests.push(config.digest, ...layers.map(({ digest }) => digest));
  }
  return archive({ 'manifest.json': JSON.stringify([...byConfig.values()]) }, blobFiles(layout, digests));
}
