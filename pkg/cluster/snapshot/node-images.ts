import { existsSync, statSync } from 'node:fs';
import { isComponentImage } from '../images/built-in-images.ts';
import { listedImages } from '../images/ctr-tables.ts';
import { imageName, layoutImages, loadedNames, nameAnnotation, type LayoutImage } from '../images/layout-index.ts';
import { OciLayout } from '../images/oci-layout.ts';
import { blobFile, childrenOf, manifestType, readOciManifest } from '../images/oci.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { hostnameOfNode } from '../contracts/topology.ts';
import type { ClusterNode } from '../contracts/node.ts';

export async function imagesOf(node: ClusterNode): Promise<readonly LayoutImage[]> {
  const { code, stdout, stderr } = await node.exec(['ctr', '-n', 'k8s.io', 'images', 'ls']);
  if (code === 0) return listedImages(stdout);
  throw new ClusterError(
    'command-failed',
    `cannot list the images on ${hostnameOfNode(node)}: ${stderr.trim()}`,
    `check /var/log/containerd.log ("coxswain shell ${hostnameOfNode(node)}"); run "coxswain start" to restart stopped services`,
  );
}

/**
 * Returns a predicate for the images that every installation builds, as opposed to those that the user loaded. `layout`
 * contains both; see `loadedNames`.
 */
export function isBuiltImage(layout: string): (image: LayoutImage) => boolean {
  const digests = new Map(layoutImages(layout).map((image) => [imageName(image), image.digest]));
  const loaded = loadedNames(layout);
  const isBuilt = (name: string, digest: string): boolean =>
    isComponentImage(name) ||
    (digests.get(name) === digest && (loaded === undefined || (loaded.size > 0 && !loaded.has(name))));
  const builtDigests = new Set([...digests].flatMap(([name, digest]) => (isBuilt(name, digest) ? digest : [])));
  // Each pull also adds a digest reference.
  return (image) =>
    isBuilt(imageName(image), image.digest) || (imageName(image).includes('@') && builtDigests.has(image.digest));
}

/**
 * Returns the images that the user loaded, which pods may need even if no node has pulled them yet. `saved` is the
 * layout of the snapshot that the cluster was restored from, if any.
 */
export function userImages(layout: string, saved: string): readonly LayoutImage[] {
  const loaded = loadedNames(layout);
  return [
    ...(existsSync(saved) ? layoutImages(saved) : []),
    ...layoutImages(layout).filter((image) => loaded?.has(imageName(image)) === true),
  ];
}

const findBlob = (digest: string, stores: readonly string[]): string | undefined =>
  stores.map((store) => blobFile(store, digest)).find(existsSync);

/** Returns the digests of an image's blobs. For a multi-platform image, the platforms that are absent are skipped. */
function blobsOf(digest: string, stores: readonly string[]): readonly string[] {
  const file = findBlob(digest, stores);
  const manifest = file === undefined ? {} : (readOciManifest(file) ?? {});
  const children = childrenOf(manifest).map((child) => child.digest);
  if (manifest.manifests === undefined) return [digest, ...children];
  const platforms = children.filter((child) => findBlob(child, stores) !== undefined);
  return [digest, ...platforms.flatMap((platform) => blobsOf(platform, stores))];
}

/**
 * Returns whether the stores have all blobs of an image. A node does not download a layer that it has already unpacked,
 * so no store has the blob if that layer first arrived with another compression, as from `docker save`.
 */
export function isComplete(image: LayoutImage, stores: readonly string[]): boolean {
  return blobsOf(image.digest, stores).every((digest) => findBlob(digest, stores) !== undefined);
}

/** Writes an OCI layout with these images. Their blobs are searched in all `stores`. */
export async function writeLayout(
  directory: string,
  images: readonly LayoutImage[],
  stores: readonly string[],
): Promise<void> {
  const layout = new OciLayout(directory);
  for (const image of images) {
    for (const digest of blobsOf(image.digest, stores)) {
      const file = findBlob(digest, stores);
      if (file === undefined) {
        const problem = `blob ${digest} of the image ${imageName(image)} is missing`;
        throw new ClusterError('command-failed', problem, 'load the image again');
      }
      await layout.linkBlob(file, digest);
    }
  }
  await layout.writeIndex(
    images.map((image) => ({
      mediaType: image.mediaType ?? manifestType,
      digest: image.digest,
      size: statSync(blobFile(layout.blobs, image.digest)).size,
      annotations: { [nameAnnotation]: imageName(image) },
    })),
  );
}
