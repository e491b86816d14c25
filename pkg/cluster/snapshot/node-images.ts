import { existsSync, readFileSync } from 'node:fs';
import { copyFile, link, mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { imageName, layoutImages, loadedNames } from '../images/layout-index.ts';
import { ClusterError } from '../cluster-error.ts';
import type { ClusterNode } from '../node.ts';

/** A name that a machine's containerd has for an image, and what it means. */
export interface ImageName {
  readonly name: string;
  readonly digest: string;
  readonly type: string;
}

/** Of a line of "ctr images ls": REF TYPE DIGEST SIZE PLATFORMS LABELS. */
export function parseImageList(text: string): readonly ImageName[] {
  return text
    .split('\n')
    .slice(1)
    .flatMap((line) => {
      const [name = '', type = '', digest = ''] = line.split(/\s+/);
      // The runtime makes such a name for each image by itself.
      return digest.startsWith('sha256:') && !name.startsWith('sha256:') ? [{ name, type, digest }] : [];
    });
}

export async function imagesOf(node: ClusterNode): Promise<readonly ImageName[]> {
  const { code, stdout, stderr } = await node.exec(['ctr', '-n', 'k8s.io', 'images', 'ls']);
  if (code === 0) return parseImageList(stdout);
  throw new ClusterError(
    'command-failed',
    `the container runtime of ${node.name} does not list its images: ${stderr.trim()}`,
    `see /var/log/containerd.log there ("coxswain shell ${node.name}"); "coxswain start" restarts stopped services`,
  );
}

interface Descriptor {
  readonly digest: string;
}

/** Programs of the cluster itself; the end of the tag is that of the release. */
const programs = /^(docker\.io\/library\/coxswain(-ingress)?|registry\.k8s\.io\/(coredns\/coredns|pause)):/;

/**
 * Tells the images that every installation builds from those that somebody has brought. `layout` has both; see
 * `loadedNames`.
 */
export function isBuiltImage(layout: string): (image: Pick<ImageName, 'name' | 'digest'>) => boolean {
  const digests = new Map(layoutImages(layout).map((image) => [imageName(image), image.digest]));
  const loaded = loadedNames(layout);
  const isBuilt = (name: string, digest: string): boolean =>
    programs.test(name) ||
    (digests.get(name) === digest && (loaded === undefined || (loaded.size > 0 && !loaded.has(name))));
  const builtDigests = new Set([...digests].flatMap(([name, digest]) => (isBuilt(name, digest) ? digest : [])));
  // A name with a digest in place of the tag comes with each pull.
  return ({ name, digest }) => isBuilt(name, digest) || (name.includes('@') && builtDigests.has(digest));
}

/**
 * Images that somebody has brought, and that a pod may ask for although no machine has fetched them yet. `saved` is the
 * layout that came with the cluster, if one did.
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

/** In the first folder that has it. */
function findBlob(folders: readonly string[], digest: string): string | undefined {
  return folders.map((folder) => nameIn(folder, digest)).find((file) => existsSync(file));
}

/** Digests of an image and its parts. Of one for many processors, it has the parts that are there. */
function partsOf(folders: readonly string[], digest: string): readonly string[] {
  const file = findBlob(folders, digest);
  if (file === undefined) return [];
  const { manifests = [], config, layers = [] } = JSON.parse(readFileSync(file, 'utf8')) as Content;
  const below = [...(config === undefined ? [] : [config]), ...layers].map((row) => row.digest);
  return [digest, ...below, ...manifests.flatMap((row) => partsOf(folders, row.digest))];
}

/**
 * Writes an OCI layout with these images. `folders` have their parts: a machine that had unpacked a layer with another image
 * has not fetched it again. Parts are links if possible: nobody writes to them again.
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
          `a part of the image ${name} is missing on its machine (${part})`,
          `remove the image there ("crictl rmi ${name}"), or bring it again`,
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
