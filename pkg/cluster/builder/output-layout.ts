/**
 * A build leaves Buildah as an OCI layout. The layers that the cluster has are linked into it beforehand, so Buildah
 * does not write them, and the load does not read them.
 */
import { link, mkdir, readFile, rename } from 'node:fs/promises';
import { must } from '../../base/assert.ts';
import { writeBlob } from '../images/oci/blob-writer.ts';
import { layoutImages, nameAnnotation } from '../images/oci/layout-index.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { blobFile, type Descriptor, type OciManifest } from '../images/oci/oci.ts';
import { gzipCompression, type BuildahLayer } from './buildah-storage.ts';

const gzipLayerType = 'application/vnd.docker.image.rootfs.diff.tar.gzip';

/** The digests of the cluster's compressed blobs, by those of their content. */
export type CompressedLayers = ReadonlyMap<string, string>;

/**
 * Links the cluster's blobs of these layers into a new layout. Buildah looks for a layer under the digest of its
 * content, so a compressed blob has that name until `nameBuiltImage` corrects it.
 */
export async function linkKnownLayers(
  layout: string,
  clusterLayout: string,
  layers: readonly BuildahLayer[],
): Promise<CompressedLayers> {
  const source = new OciLayout(clusterLayout).blobs;
  const target = new OciLayout(layout).blobs;
  await mkdir(target, { recursive: true });
  // If a link fails, Buildah writes the layer.
  const tryLink = (digest: string, name: string): Promise<boolean> =>
    link(blobFile(source, digest), blobFile(target, name)).then(
      () => true,
      () => false,
    );
  const compressed = new Map<string, string>();
  for (const { 'diff-digest': diffId, 'compressed-diff-digest': digest, compression } of layers) {
    if (diffId === undefined || (await tryLink(diffId, diffId))) {
      continue;
    }
    if (digest !== undefined && compression === gzipCompression && (await tryLink(digest, diffId))) {
      compressed.set(diffId, digest);
    }
  }
  return compressed;
}

/** Gives the image that Buildah has written its names. Returns its ID. */
export async function nameBuiltImage(
  layout: string,
  names: readonly string[],
  compressed: CompressedLayers,
): Promise<string> {
  const output = new OciLayout(layout);
  const written = must(layoutImages(layout)[0], 'Buildah has written an image');
  const manifest = JSON.parse(await readFile(blobFile(output.blobs, written.digest), 'utf8')) as OciManifest;
  for (const [diffId, digest] of compressed) {
    await rename(blobFile(output.blobs, diffId), blobFile(output.blobs, digest));
  }
  const layers = (manifest.layers ?? []).map((layer): Descriptor => {
    const digest = compressed.get(layer.digest);
    return digest === undefined ? layer : { ...layer, mediaType: gzipLayerType, digest };
  });
  const blob = await writeBlob(output.blobs, [Buffer.from(JSON.stringify({ ...manifest, layers }))]);
  await output.writeIndex(names.map((name) => ({ ...written, ...blob, annotations: { [nameAnnotation]: name } })));
  return must(manifest.config, 'an image has a configuration').digest;
}
