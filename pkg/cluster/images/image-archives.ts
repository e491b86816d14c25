import { ClusterError } from '../contracts/cluster-error.ts';
import { encodeIndex, imageName, type LayoutImage } from './layout-index.ts';
import { layoutMarker, type OciLayout } from './oci-layout.ts';
import { blobFile } from './oci.ts';
import { tarStream, type TarEntry } from './tar-stream.ts';

/** An entry in the manifest.json of `docker save`. */
interface DockerArchiveImage {
  readonly Config: string;
  readonly RepoTags: readonly string[];
  readonly Layers: readonly string[];
}

const blobName = (digest: string): string => `blobs/${digest.replace(':', '/')}`;

function archive(
  layout: OciLayout,
  files: Readonly<Record<string, string>>,
  digests: readonly string[],
): AsyncGenerator<Buffer> {
  const entries = new Map<string, TarEntry>();
  for (const [name, content] of Object.entries(files)) entries.set(name, { type: 'file', mode: 0o644, content });
  for (const name of ['blobs', 'blobs/sha256']) entries.set(name, { type: 'directory', mode: 0o755 });
  for (const digest of digests)
    entries.set(blobName(digest), { type: 'copy', mode: 0o644, source: blobFile(layout.blobs, digest) });
  return tarStream(entries);
}

/** Streams images as an OCI archive, which `ctr images import` reads. */
export function ociArchive(layout: OciLayout, images: readonly LayoutImage[]): AsyncGenerator<Buffer> {
  return archive(layout, { 'oci-layout': layoutMarker, 'index.json': encodeIndex(images) }, layout.blobsOf(images));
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
  return archive(layout, { 'manifest.json': JSON.stringify([...byConfig.values()]) }, digests);
}
