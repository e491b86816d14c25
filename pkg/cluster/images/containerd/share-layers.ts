/**
 * Unpacks each layer once for all nodes. One containerd extracts it, and the others get a link to its directory. An
 * overlay copies a file before it changes it, so nothing that a container writes reaches these files.
 */
import { must } from '../../../base/assert.ts';
import { entryLink, referencedLayerId } from '../../model/state/tree-reference.ts';
import { finishAll } from '../../host/in-parallel.ts';
import type { StoredImage } from '../oci/blob-stores.ts';
import type { StoredLayer } from '../oci/oci-layout.ts';
import { chainIds, formatBytes } from '../oci/oci.ts';
import { copyLayerCommand, linkLayerCommand } from '../shared-layers/layer-commands.ts';
import type { RunAsNodeRoot } from '../shared-layers/layer-store.ts';
import type { TemporarySnapshot } from './client.ts';
import { layerLocation, type ContainerdRoot } from './root.ts';
import { UnpackError } from './unpack-error.ts';

export interface LayerSharing {
  /** These get the image's layers. They must have its blobs. */
  readonly targets: readonly ContainerdRoot[];
  /** These may have some of the layers already. */
  readonly donors?: readonly ContainerdRoot[];
  /** Whether nodes will be seeded from the target, so that it shares even the layers that only it has. */
  readonly isTemplate?: boolean;
  readonly run: RunAsNodeRoot;
  readonly progress?: (detail: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** Returns how many of an image's layers a containerd has unpacked, and keeps those. */
async function keepUnpackedLayers({ client }: ContainerdRoot, chain: readonly string[]): Promise<number> {
  for (const [index, chainId] of [...chain.entries()].reverse()) {
    if (!(await client.hasSnapshot(chainId))) continue;
    await client.keep('snapshot', chainId);
    if (await client.hasSnapshot(chainId)) return index + 1;
  }
  return 0;
}

interface LayerSnapshot {
  readonly root: ContainerdRoot;
  readonly snapshot: TemporarySnapshot;
}

async function extract({ root, snapshot }: LayerSnapshot, layer: StoredLayer, signal?: AbortSignal): Promise<void> {
  const diffId = await root.client.unpack(layer.descriptor, snapshot, signal).catch((cause: unknown) => {
    signal?.throwIfAborted();
    throw UnpackError.fromRuntime(layer, cause);
  });
  if (diffId !== layer.diffId) throw UnpackError.forOtherContent(layer);
}

/** Returns the command that fills empty snapshots with the layer of `source`. */
function fillCommand(source: LayerSnapshot, empty: readonly LayerSnapshot[], isTemplate: boolean): readonly string[] {
  const { entry, directory } = layerLocation(source.root, source.snapshot);
  const targets = empty.map(({ root, snapshot }) => layerLocation(root, snapshot).entry);
  const { layerStore } = source.root;
  // A node that booted before the cluster referred to the tree store has not mounted it.
  const needsTreeStore = [entry, entryLink.pathIn(entry)].some((file) => referencedLayerId(file) !== undefined);
  const seesStores = ({ root }: LayerSnapshot): boolean =>
    root.layerStore !== undefined && (!needsTreeStore || root.treeStore !== undefined);
  const canShare = layerStore !== undefined && empty.every(seesStores);
  const hasOtherUsers = isTemplate || targets.length > 0;
  return canShare && hasOtherUsers
    ? linkLayerCommand(layerStore, entry, targets)
    : copyLayerCommand(directory, targets);
}

/** Makes sure that all targets have all layers of an image unpacked. Throws UnpackError for an invalid layer. */
export async function shareLayers(image: StoredImage, sharing: LayerSharing): Promise<void> {
  const { targets, donors = [], isTemplate = false, run, progress, signal } = sharing;
  const chain = chainIds(image.layers.map(({ diffId }) => diffId));
  const counts = new Map<ContainerdRoot, number>();
  await finishAll([...targets, ...donors].map(async (root) => counts.set(root, await keepUnpackedLayers(root, chain))));
  for (const [index, layer] of image.layers.entries()) {
    const hasLayer = (root: ContainerdRoot): boolean => (counts.get(root) ?? 0) > index;
    const lacking = targets.filter((root) => !hasLayer(root));
    if (lacking.length === 0) continue;
    signal?.throwIfAborted();
    const size = formatBytes(layer.descriptor.size ?? 0);
    progress?.(`unpacking layer ${index + 1} of ${chain.length} of ${image.name} (${size})`);
    const chainId = must(chain[index], 'each layer has a chain ID');
    const newLayers = await Promise.all(
      lacking.map(async (root) => ({ root, snapshot: await root.client.createSnapshot('Prepare', chain[index - 1]) })),
    );
    const donor = [...targets, ...donors].find(hasLayer);
    const source =
      donor === undefined
        ? must(newLayers[0], 'a target lacks the layer')
        : { root: donor, snapshot: await donor.client.createSnapshot('View', chainId) };
    if (donor === undefined) await extract(source, layer, signal);
    const emptyLayers = newLayers.filter((newLayer) => newLayer !== source);
    await run(fillCommand(source, emptyLayers, isTemplate));
    await finishAll(newLayers.map(({ root, snapshot }) => root.client.commitSnapshot(snapshot, chainId)));
  }
}
