import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import {
  imageName,
  indexesOf,
  layoutImages,
  loadedAnnotation,
  nameAnnotation,
  registryDigestAnnotation,
} from './layout-index.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import { hostnameOfNode } from '../contracts/topology.ts';
import { addToLayout } from './add-to-layout.ts';
import type { Environment } from '../host/host-user.ts';
import { ociArchive } from './image-archives.ts';
import { engineImageId, engineReferenceOf, withoutPrefix } from './image-source.ts';
import { OciLayout } from './oci-layout.ts';
import { hostPlatform } from './oci.ts';
import { fullImageName, readImages, type StagedImage } from './read-images.ts';

type Node = Pick<ClusterNode, 'name' | 'hostname' | 'isUp' | 'exec'>;

/** Feeds a tar file of the host to `importCommand` on a node. */
export type ImportArchive = (node: Node, file: string) => Promise<void>;

/** Unlike a pull, it does not depend on the node's registry settings. */
export const importCommand = ['ctr', '--namespace', 'k8s.io', 'images', 'import', '-'];

/** How images reach the nodes. */
export type ImageDelivery =
  /**
   * The OCI layout that the cluster's registry serves, for later pulls and later nodes. Without `importArchive`, the
   * present nodes pull from it too.
   */
  | { readonly layout: string; readonly importArchive?: ImportArchive | undefined }
  | { readonly importArchive: ImportArchive }
  /** Loads an OCI archive of the host elsewhere. `nodes` are not used. */
  | { readonly loadArchive: (file: string) => Promise<readonly LoadedImage[]> };

export interface LoadOptions {
  /** Archives, OCI layout directories, and names of images in Docker or Podman. */
  readonly sources: readonly string[];
  readonly nodes: readonly Node[];
  readonly delivery: ImageDelivery;
  /** The nodes' architecture in GOARCH notation. Defaults to the host's. */
  readonly architecture?: string;
  readonly env?: Environment;
  readonly progress?: (detail: string) => void;
  /** Returns what the registry has under a name. The loaded image is served for as long as that stays the same. */
  readonly registryDigest?: (name: string) => Promise<string | undefined>;
}

export interface LoadedImage {
  /** The full name, such as docker.io/library/app:1. */
  readonly name: string;
  /** Pods can name the image by this digest. */
  readonly digest: string;
  /** The nodes that had another image under this name. */
  readonly replacedOn: readonly string[];
  /** The image's architecture, if it is not the nodes'. */
  readonly foreignArchitecture?: string;
}

interface ListedImage {
  readonly id: string;
  readonly repoTags?: readonly string[];
  readonly repoDigests?: readonly string[];
}

async function crictl(node: Node, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await node.exec(['crictl', ...args]);
  if (code !== 0) throw new Error(stderr.trim() || `crictl ${args.join(' ')} exited with code ${code}`);
  return stdout;
}

/** Returns the IDs of a node's images, by name. */
async function idsOn(node: Node): Promise<ReadonlyMap<string, string>> {
  const { images = [] } = JSON.parse(await crictl(node, 'images', '-o', 'json')) as {
    readonly images?: readonly ListedImage[];
  };
  return new Map(
    images.flatMap(({ id, repoTags = [], repoDigests = [] }) =>
      [...repoTags, ...repoDigests].map((name) => [name, id]),
    ),
  );
}

/** Writes an OCI archive of images whose blobs are in `staging`, and returns its path. */
async function writeArchive(staging: OciLayout, images: readonly StagedImage[], pins = true): Promise<string> {
  const manifests = images.flatMap(({ name, indexes, manifest }) => {
    const top = indexes[0] ?? manifest;
    // A pull also names an image by its digest.
    const pinned = `${name.replace(/(:[^:/]+|@.+)$/, '')}@${top.digest}`;
    return [...new Set([name, ...(pins ? [pinned] : [])])].map((each) => ({
      ...top,
      annotations: { [nameAnnotation]: each },
    }));
  });
  const file = path.join(staging.directory, 'images.tar');
  await writeFile(file, ociArchive(staging, manifests));
  return file;
}

/** Delivers the images to a node and checks the result. Returns the names under which it had other images. */
async function deliver(
  node: Node,
  images: readonly StagedImage[],
  send: (node: Node) => Promise<void>,
): Promise<ReadonlySet<string>> {
  if (!node.isUp) throw new Error('the node is not running');
  const before = await idsOn(node);
  await send(node);
  let missing = images;
  // After an import, containerd's CRI plugin learns of the images a moment later.
  for (let attempts = 0; missing.length > 0 && attempts < 10; attempts++) {
    const after = await idsOn(node);
    // Docker lists an image that was pulled by digest under the name of the cluster's registry.
    const hasId = (id: string): boolean => [...after.values()].includes(id);
    missing = missing.filter(({ name, id }) => (name.includes('@') ? !hasId(id) : after.get(name) !== id));
  }
  if (missing.length > 0) throw new Error(`missing ${missing.map(({ name }) => name).join(', ')}`);
  return new Set(images.filter(({ name, id }) => (before.get(name) ?? id) !== id).map(({ name }) => name));
}

/** Returns the image of an engine if it is loaded on all nodes already. Saving it again could take minutes. */
async function findLoaded(source: string, options: LoadOptions): Promise<LoadedImage | undefined> {
  const { delivery, nodes, env = process.env } = options;
  const reference = engineReferenceOf(source);
  if (reference === undefined || !('layout' in delivery) || !nodes.every(({ isUp }) => isUp)) return undefined;
  const name = fullImageName(reference);
  const row = layoutImages(delivery.layout).findLast((image) => imageName(image) === name);
  if (name === undefined || row?.annotations?.[loadedAnnotation] === undefined) return undefined;
  const id = new OciLayout(delivery.layout).manifest(row.digest)?.config?.digest;
  const digest = indexesOf(row)[0] ?? row.digest;
  const ofEngine = await engineImageId(reference, env);
  if (ofEngine === undefined || (ofEngine !== id && ofEngine !== digest)) return undefined;
  if (row.annotations[registryDigestAnnotation] !== (await options.registryDigest?.(name))) return undefined;
  const onNodes = await Promise.all(nodes.map((node) => idsOn(node).catch(() => undefined)));
  return onNodes.every((ids) => ids?.get(name) === id) ? { name, digest, replacedOn: [] } : undefined;
}

async function loadStaged(options: LoadOptions, work: string): Promise<readonly LoadedImage[]> {
  const { sources, nodes, delivery, env = process.env, progress = () => undefined } = options;
  const architecture = options.architecture ?? hostPlatform().architecture;
  const staging = new OciLayout(work);
  const { blobs } = staging;
  const byName = new Map<string, StagedImage>();
  // Every source is read first, so that a bad one changes nothing.
  for (const source of sources) {
    progress(`reading ${withoutPrefix(source)}`);
    for (const image of await readImages(source, { blobs, env, architecture })) byName.set(image.name, image);
  }
  const images = [...byName.values()];
  if ('loadArchive' in delivery) {
    progress('copying to the cluster');
    return delivery.loadArchive(await writeArchive(staging, images, false));
  }
  if ('layout' in delivery) {
    const known = images.map(async ({ name }) => [name, await options.registryDigest?.(name)] as const);
    await addToLayout(delivery.layout, images, {
      blobs,
      architecture,
      registryDigests: new Map(await Promise.all(known)),
    });
  }
  const { importArchive } = delivery;
  const file = importArchive === undefined ? '' : await writeArchive(staging, images);
  const send = async (node: Node): Promise<void> => {
    if (importArchive !== undefined) await importArchive(node, file);
    else for (const { name } of images) await crictl(node, 'pull', name);
  };
  const hostnames = nodes.map(hostnameOfNode);
  progress(`copying to ${hostnames.join(', ') || 'the cluster'}`);
  const results = await Promise.allSettled(nodes.map((node) => deliver(node, images, send)));
  const failures = results.flatMap((result, at) =>
    result.status === 'rejected' ? [`${hostnames[at]}: ${errorMessage(result.reason)}`] : [],
  );
  if (failures.length > 0)
    throw new ClusterError(
      'command-failed',
      `not every node received the images: ${failures.join('; ')}`,
      nodes.every(({ isUp }) => isUp)
        ? 'check that the disk has free space, and read /var/log/containerd.log ("coxswain shell")'
        : 'run "coxswain start", then load the images again',
    );
  return images.map(({ name, indexes, manifest, architecture: actual }) => ({
    name,
    digest: (indexes[0] ?? manifest).digest,
    replacedOn: hostnames.filter((_, at) => results[at]?.status === 'fulfilled' && results[at].value.has(name)),
    ...(actual !== architecture && { foreignArchitecture: actual }),
  }));
}

/**
 * Puts images on nodes under their full names. An image from an OCI layout or from Docker 25 and later keeps its
 * digest, and every image keeps its ID. Throws ClusterError when a source is invalid or a node did not receive an
 * image.
 */
export async function loadImages(options: LoadOptions): Promise<readonly LoadedImage[]> {
  const layout = 'layout' in options.delivery ? options.delivery.layout : undefined;
  if (layout !== undefined && !existsSync(path.join(layout, 'index.json')))
    throw new ClusterError('not-up', 'there is no cluster to load images into', 'run "coxswain create" first');
  const present: LoadedImage[] = [];
  const sources: string[] = [];
  for (const source of options.sources) {
    const image = await findLoaded(source, options);
    if (image === undefined) sources.push(source);
    else present.push(image);
  }
  if (sources.length === 0) return present;
  const work = await mkdtemp(
    layout === undefined ? path.join(tmpdir(), 'coxswain-load-') : path.join(layout, '.load.'),
  );
  try {
    return [...present, ...(await loadStaged({ ...options, sources }, work))];
  } finally {
    await rm(work, { recursive: true, force: true });
  }
}

/** Returns what `coxswain load` prints. */
export function describeLoaded(images: readonly LoadedImage[]): string {
  const lines = images.flatMap(({ name, replacedOn, foreignArchitecture }) => [
    `image: ${name}`,
    ...(foreignArchitecture ? [`  built for ${foreignArchitecture}, so it runs only if the host has an emulator`] : []),
    ...replacedOn.map((node) => `  replaced on ${node}`),
  ]);
  return lines.map((line) => `${line}\n`).join('');
}
