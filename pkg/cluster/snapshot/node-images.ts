import { existsSync, statSync } from 'node:fs';
import { isComponentImage } from '../images/built-in-images.ts';
import { listedImages } from '../images/ctr-tables.ts';
import { imageName, layoutImages, loadedNames, nameAnnotation, type LayoutImage } from '../images/layout-index.ts';
import { OciLayout } from '../images/oci-layout.ts';
import { blobFile, manifestType } from '../images/oci.ts';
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

/**
 * Writes an OCI layout with these images. Blobs are searched in all `stores`, because a node does not download a layer
 * that it has already unpacked. For a multi-platform image, the platforms that are absent are skipped.
 */
export async function writeLayout(
  directory: string,
  images: readonly LayoutImage[],
  stores: readonly string[],
): Promise<void> {
  const layout = new OciLayout(directory);
  const find = (digest: string): string | undefined => stores.map((store) => blobFile(store, digest)).find(existsSync);
  const copy = async (digest: string, name: string): Promise<void> => {
    const file = find(digest);
    if (file !== undefined) return layout.linkBlob(file, digest);
    throw new ClusterError(
      'command-failed',
      `blob ${digest} of the image ${name} is missing on its node`,
      `remove the image from the node ("crictl rmi ${name}"), or load it again`,
    );
  };
  const copyTree = async (digest: string, name: string): Promise<void> => {
    await copy(digest, name);
    const { manifests = [], config, layers = [] } = layout.manifest(digest) ?? {};
    for (const blob of [...(config === undefined ? [] : [config]), ...layers]) await copy(blob.digest, name);
    for (const child of manifests) if (find(child.digest) !== undefined) await copyTree(child.digest, name);
  };
  for (const image of images) await copyTree(image.digest, imageName(image));
  await layout.writeIndex(
    images.map((image) => ({
      mediaType: image.mediaType ?? manifestType,
      digest: image.digest,
      size: statSync(blobFile(layout.blobs, image.digest)).size,
      annotations: { [nameAnnotation]: imageName(image) },
    })),
  );
}
