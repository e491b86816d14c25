/**
 * A new node boots with all of the cluster's images, so that its first pods find them. The built-in ones come from
 * shared-template.ts, or else from built-in-template.ts. A second template adds the others, with links to the layers
 * that running nodes have.
 */
import { readFile, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import type { ClusterManifest } from '../../saved-files/cluster-file.ts';
import { imageAliases, type Alias } from '../../saved-files/image-aliases.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { removePath } from '../../host/removal.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { treeStoreOfCache } from '../../host/tree-store.ts';
import { treeStoreOnNode } from '../../model/state/tree-reference.ts';
import { sandboxFiles } from '../../model/state/layout.ts';
import { hasText, pathExists } from '../../model/state/stored-file.ts';
import { blobsOfImage, targetOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import {
  clusterBlobStores,
  imagesIfPresent,
  loadedImages,
  replacedLayouts,
  userImages,
  type ImagePlaces,
} from '../store/cluster-images.ts';
import { ContainerdClient } from '../containerd/client.ts';
import { installContent, nameImage } from '../containerd/install-image.ts';
import type { ContainerdRoot } from '../containerd/root.ts';
import type { LayerSharing } from '../containerd/share-layers.ts';
import { UnpackError } from '../containerd/unpack-error.ts';
import { withTemporaryContainerd } from './import-images.ts';
import { imageName, layoutImages, type LayoutImage } from '../oci/layout-index.ts';
import { NodeRuntime, type RuntimeAddress } from './node-runtime.ts';
import { digestOf, hasDigest, type Descriptor } from '../oci/oci.ts';
import { layerStoreOnNode, provideLayerStore } from '../shared-layers/layer-store.ts';
import { provideBuiltInTemplate } from './built-in-template.ts';
import { seedImages } from './seed-images.ts';
import { sharedTemplateRoot } from './shared-template.ts';

export interface TemplateOptions {
  readonly places: ImagePlaces;
  /** The containerd root with the built-in images, the layout that has them, and their hash. */
  readonly base: Readonly<Record<'root' | 'layout' | 'digest', string>>;
  /** The names by which the nodes' disks know the built-in images. Default: those of the saved cluster. */
  readonly builtInNames?: readonly string[] | undefined;
  readonly runningNodes: () => readonly RuntimeAddress[];
  readonly progress: (detail: string) => void;
  readonly warn: (text: string) => void;
}

const leaseLifetimeMs = 3_600_000;

const templateDirectory = ({ nodes }: ImagePlaces): string => sandboxFiles.nodeTemplate.pathIn(path.dirname(nodes));

/** Call it when the cluster's images change, because the template would keep the files of the former ones. */
export async function discardNodeTemplate(places: ImagePlaces): Promise<void> {
  await rm(path.join(templateDirectory(places), 'digest'), { force: true });
  await removePath(templateDirectory(places));
}

function damagedError(name: string): ClusterError {
  const fix = advice`if it is from a saved cluster, save that again; otherwise run ${coxswain('image remove', name)}`;
  return new ClusterError('bad-file', `the cluster's copy of the image ${name} is damaged`, fix);
}

async function requireIntact(blobs: readonly Descriptor[], name: string, stores: BlobStores): Promise<void> {
  for (const blob of blobs) {
    if (!(await hasDigest(stores.require(blob, name), blob.digest))) throw damagedError(name);
  }
}

/** Returns why the image cannot be unpacked here, as when root has saved it and an ordinary user restores it. */
async function tryInstall(image: StoredImage, stores: BlobStores, sharing: LayerSharing): Promise<string | undefined> {
  // Unpacking verifies the layers.
  await requireIntact(blobsOfImage({ ...image, layers: [] }), image.name, stores);
  try {
    await installContent(image, stores, sharing);
  } catch (err) {
    if (!(err instanceof UnpackError)) throw err;
    await requireIntact([err.layer.descriptor], image.name, stores);
    return err.forImage(image.name).message;
  }
  for (const { client } of sharing.targets) await nameImage(client, image);
  return undefined;
}

/** Returns the roots of the running nodes that can share their layers. Disposing of `leases` disconnects from them. */
async function connectDonors(
  nodes: readonly RuntimeAddress[],
  lease: string,
  leases: AsyncDisposableStack,
): Promise<readonly ContainerdRoot[]> {
  const connect = async (node: RuntimeAddress): Promise<ContainerdRoot | undefined> => {
    const root = await leases.use(new NodeRuntime(node, lease)).waitForRoot();
    if (root?.layerStore === undefined) return undefined;
    await root.client.createLease(leaseLifetimeMs);
    leases.defer(() => root.client.releaseLease().catch(() => undefined));
    return root;
  };
  // Sharing only saves space and time.
  const roots = await Promise.all(nodes.map((node) => connect(node).catch(() => undefined)));
  return roots.filter((root) => root !== undefined);
}

async function fillTemplate(
  directory: string,
  rows: readonly LayoutImage[],
  aliases: readonly Alias[],
  { places, runningNodes, progress, warn }: TemplateOptions,
): Promise<void> {
  const stores = clusterBlobStores(places);
  const lease = `node-template-${digestOf(`${process.pid} ${Date.now()}`).slice(-12)}`;
  const layerStore = await provideLayerStore(path.dirname(places.nodes));
  const treeStore = treeStoreOfCache(path.dirname(places.layout));
  await withTemporaryContainerd(directory, async ({ run, socket, root }) => {
    await run(['ln', '-s', path.resolve(layerStore), layerStoreOnNode]);
    if (treeStore !== undefined) await run(['ln', '-s', treeStore, treeStoreOnNode]);
    using client = new ContainerdClient(socket, lease);
    await client.createLease(leaseLifetimeMs);
    await using leases = new AsyncDisposableStack();
    const donors = await connectDonors(rows.length === 0 ? [] : runningNodes(), lease, leases);
    const targets = [{ client, directory: root, layerStore, treeStore }];
    const sharing = { targets, donors, isTemplate: true, run, progress };
    const failedDigests = new Set<string>();
    for (const row of rows) {
      const image = stores.image(row);
      if (image === undefined) await rejectIncomplete(row, stores, warn);
      else if (!failedDigests.has(targetOfImage(image).digest)) {
        const problem = await tryInstall(image, stores, sharing);
        if (problem !== undefined) {
          failedDigests.add(targetOfImage(image).digest);
          warn(`the nodes start without an image: ${problem}`);
        }
      }
    }
    for (const { from, to } of aliases) {
      const target = await client.imageTarget(from);
      if (target !== undefined) await client.setImage(to, target);
    }
    await client.releaseLease({ sync: true });
  });
}

/** An image that is intact but cannot run, such as an artifact that a node has pulled, only gets a warning. */
async function rejectIncomplete(row: LayoutImage, stores: BlobStores, warn: (text: string) => void): Promise<void> {
  const name = imageName(row);
  if (!stores.isComplete(row)) throw damagedError(name);
  await requireIntact(stores.blobsBelow(row), name, stores);
  warn(`the nodes start without an image: ${name} is not a container image for Linux`);
}

async function buildTemplate(
  rows: readonly LayoutImage[],
  aliases: readonly Alias[],
  options: TemplateOptions,
): Promise<string> {
  const { places, base } = options;
  const target = templateDirectory(places);
  const fresh = `${target}.new`;
  const digest = digestOf(JSON.stringify([base.root, base.digest, rows, aliases]));
  if (!hasText(path.join(target, 'digest'), digest)) {
    await removePath(fresh);
    await seedImages(base.root, path.join(fresh, 'root'), base.digest);
    await fillTemplate(fresh, rows, aliases, options);
    // Nodes get links to these files, and never check them.
    await toolboxFor(fresh).sync(fresh);
    await replaceFile(path.join(fresh, 'digest'), digest);
    await discardNodeTemplate(places);
    await rename(fresh, target);
  }
  return path.join(target, 'root');
}

async function savedManifest({ saved }: ImagePlaces): Promise<ClusterManifest | undefined> {
  const file = path.join(saved, '..', 'manifest.json');
  return pathExists(file) ? (JSON.parse(await readFile(file, 'utf8')) as ClusterManifest) : undefined;
}

/** Returns a function that provides a node's initial containerd root. Only the nodes that need images wait for them. */
export function nodeTemplates(options: TemplateOptions): (node: string) => Promise<string> {
  const { places, base } = options;
  const provideBuiltIn = async (): Promise<string> =>
    (await sharedTemplateRoot(path.dirname(places.layout), base.digest)) ??
    provideBuiltInTemplate(path.dirname(places.nodes), base.root, base.digest);
  let builtIn: Promise<string> | undefined;
  let building: Promise<string> | undefined;
  return async (node) => {
    const root = await (builtIn ??= provideBuiltIn());
    const manifest = await savedManifest(places);
    const aliases = imageAliases(
      options.builtInNames ?? manifest?.builtImages ?? [],
      layoutImages(base.layout).map(imageName),
    );
    const rows = [...replacedLayouts(places.replaced).flatMap(imagesIfPresent), ...userImages(places)];
    const wasSavedEmpty = manifest?.ownImages[node]?.length === 0 && loadedImages(places.layout).length === 0;
    if (aliases.length === 0 && (rows.length === 0 || wasSavedEmpty)) return root;
    return (building ??= buildTemplate(rows, aliases, { ...options, base: { ...base, root } }));
  };
}
