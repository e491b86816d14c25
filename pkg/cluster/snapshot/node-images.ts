import { existsSync, readFileSync } from 'node:fs';
import { copyFile, link, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { imageName, layoutImages, loadedNames } from '../images/layout-index.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';

/** An image reference in a node's containerd, and its target. */
export interface ImageName {
  readonly name: string;
  readonly digest: string;
  readonly type: string;
}

/** Parses the output of "ctr images ls", whose columns are REF TYPE DIGEST SIZE PLATFORMS LABELS. */
export function parseImageList(text: string): readonly ImageName[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [name = '', type = '', digest = ''] = line.split(/\s+/);
      // The runtime generates a sha256: name for every image.
      return digest.startsWith('sha256:') && !name.startsWith('sha256:') ? [{ name, type, digest }] : [];
    });
}

export async function imagesOf(node: ClusterNode): Promise<readonly ImageName[]> {
  const { code, stdout, stderr } = await node.exec(['ctr', '-n', 'k8s.io', 'images', 'ls']);
  if (code === 0) return parseImageList(stdout);
  throw new ClusterError(
    'command-failed',
    `cannot list the images on ${node.name}: ${stderr.trim()}`,
    `check /var/log/containerd.log ("coxswain shell ${node.name}"); run "coxswain start" to restart stopped services`,
  );
}

interface Descriptor {
  readonly digest: string;
}

/** The images of the cluster's own components. Their tags end with the release. */
const programs = /^(docker\.io\/library\/coxswain(-ingress)?|registry\.k8s\.io\/(coredns\/coredns|pause)):/;

/**
 * Returns a predicate for the images that every installation builds, as opposed to those that the user loaded. `layout`
 * contains both; see `loadedNames`.
 */
export function isBuiltImage(layout: string): (image: Pick<ImageName, 'name' | 'digest'>) => boolean {
  const digests = new Map(layoutImages(layout).map((image) => [imageName(image), image.digest]));
  const loaded = loadedNames(layout);
  const isBuilt = (name: string, digest: string): boolean =>
    programs.test(name) ||
    (digests.get(name) === digest && (loaded === undefined || (loaded.size > 0 && !loaded.has(name))));
  const builtDigests = new Set([...digests].flatMap(([name, digest]) => (isBuilt(name, digest) ? digest : [])));
  // Each pull also adds a digest reference.
  return ({ name, digest }) => isBuilt(name, digest) || (name.includes('@') && builtDigests.has(digest));
}

/**
 * Returns the images that the user loaded, which pods may need even if no node has pulled them yet. `saved` is the
 * layout of the snapshot that the cluster was restored from, if any.
 */
export function userImages(layout: string, saved: string): readonly ImageName[] {
  const loaded = loadedNames(layout);
  const images = [
    ...(existsSync(saved) ? layoutImages(saved) : []),
    ...layoutImages(layout).filter((image) => loaded?.has(imageName(image)) === true),
  ];
  return images.map((image) => ({
    name: imageName(image),
    digest: image.digest,
    type: image.mediaType ?? 'application/vnd.oci.image.manifest.v1+json',
  }));
}

interface Content {
  readonly manifests?: readonly Descriptor[];
  readonly config?: Descriptor;
  readonly layers?: readonly Descriptor[];
}

const nameIn = (folder: string, digest: string): string => path.join(folder, digest.replace('sha256:', ''));

/** Returns the blob's path in the first directory that has it. */
function findBlob(folders: readonly string[], digest: string): string | undefined {
  return folders.map((folder) => nameIn(folder, digest)).find((file) => existsSync(file));
}

/**
 * Returns the digests of an image and its blobs. For a multi-platform image, it skips the platforms that are absent.
 */
function partsOf(folders: readonly string[], digest: string): readonly string[] {
  const file = findBlob(folders, digest);
  if (file === undefined) return [];
  const { manifests = [], config, layers = [] } = JSON.parse(readFileSync(file, 'utf8')) as Content;
  const below = [...(config === undefined ? [] : [config]), ...layers].map((row) => row.digest);
  return [digest, ...below, ...manifests.flatMap((row) => partsOf(folders, row.digest))];
}

/**
 * Writes an OCI layout with these images. Blobs are searched in all `folders`, because a node does not download a layer
 * that it has already unpacked. Blobs are immutable, so they are hard-linked if possible.
 */
export async function writeLayout(
  layout: string,
  images: readonly ImageName[],
  folders: readonly string[],
): Promise<void> {
  const blobs = path.join(layout, 'blobs/sha256');
  await mkdir(blobs, { recursive: true });
  for (const { name, digest } of images) {
    for (const part of [digest, ...partsOf(folders, digest)]) {
      const [from, to] = [findBlob(folders, part), nameIn(blobs, part)];
      if (existsSync(to)) continue;
      if (from === undefined)
        throw new ClusterError(
          'command-failed',
          `blob ${part} of the image ${name} is missing on its node`,
          `remove the image from the node ("crictl rmi ${name}"), or load it again`,
        );
      await link(from, to).catch(() => copyFile(from, to));
    }
  }
  const manifests = images.map(({ name, type, digest }) => ({
    mediaType: type,
    digest,
    size: readFileSync(nameIn(blobs, digest)).length,
    annotations: { 'io.containerd.image.name': name },
  }));
  await writeFile(path.join(layout, 'oci-layout'), '{"imageLayoutVersion":"1.0.0"}\n');
  await writeFile(path.join(layout, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }));
}
