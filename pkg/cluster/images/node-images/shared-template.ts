/**
 * The template with the built-in images that all of a user's clusters share. Each of its snapshots is a reference to a
 * layer in the tree store, so seeding a node takes one link for each layer.
 */
import { realpathSync } from 'node:fs';
import { mkdir, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../../base/assert.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { cacheFiles } from '../../model/state/layout.ts';
import { hasText } from '../../model/state/stored-file.ts';
import { isLiveReference, treeStoreOnNode } from '../../model/state/tree-reference.ts';
import { readValue } from '../../host/proc.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { addTree, treeStoreOfCache } from '../../host/tree-store.ts';
import { ContainerdClient } from '../containerd/client.ts';
import { layerLocation } from '../containerd/root.ts';
import { builtImages } from '../oci/layout-index.ts';
import { OciLayout } from '../oci/oci-layout.ts';
import { chainIds } from '../oci/oci.ts';
import { copyBuiltInLayersCommand } from '../shared-layers/layer-commands.ts';
import { snapshotDirectories, snapshotsInRoot } from '../shared-layers/layer-store.ts';
import { layerLabel, lostLayers } from '../shared-layers/lost-layers.ts';
import { isComponentLayer } from '../store/built-in-images.ts';
import { withTemporaryContainerd } from './import-images.ts';
import { seedImages } from './seed-images.ts';

const leaseLifetimeMs = 3_600_000;

/** A template that is not yet in the store. */
export interface PreparedTemplate {
  readonly directory: string;
  /** The digest of each snapshot's blob, by the snapshot's number. */
  readonly blobs: ReadonlyMap<string, string>;
}

/** Returns the digest of each built-in layer's blob, by the layer's chain ID. */
function blobsByChainId(layoutDirectory: string): ReadonlyMap<string, string> {
  const layout = new OciLayout(layoutDirectory);
  const blobs = new Map<string, string>();
  for (const image of builtImages(layoutDirectory)) {
    const layers = layout.layersOf(image);
    for (const [index, chainId] of chainIds(layers.map(({ diffId }) => diffId)).entries()) {
      blobs.set(chainId, must(layers[index], 'each chain ID has a layer').descriptor.digest);
    }
  }
  return blobs;
}

/** Only containerd knows which snapshot has which layer. */
async function blobsBySnapshot(directory: string, layout: string): Promise<ReadonlyMap<string, string>> {
  const blobs = new Map<string, string>();
  await withTemporaryContainerd(directory, async ({ socket, root }) => {
    using client = new ContainerdClient(socket, 'shared-template');
    await client.createLease(leaseLifetimeMs);
    for (const [chainId, digest] of blobsByChainId(layout)) {
      const { entry } = layerLocation({ client, directory: root }, await client.createSnapshot('View', chainId));
      blobs.set(path.basename(entry), digest);
    }
    await client.releaseLease({ sync: true });
  });
  return blobs;
}

/** Fills `directory`, which is in `cache`, from the images that the cache has unpacked. */
export async function prepareSharedTemplate(cache: string, directory: string): Promise<PreparedTemplate> {
  const unpacked = cacheFiles.containerd.pathIn(cache);
  const digest = readValue(path.join(unpacked, 'digest'));
  const root = path.join(directory, 'root');
  await seedImages(path.join(unpacked, 'root'), root, digest);
  await replaceFile(path.join(directory, 'digest'), digest);
  if (snapshotDirectories(root).length === 0) return { directory, blobs: new Map() };

  const blobs = await blobsBySnapshot(directory, cacheFiles.layout.pathIn(cache));
  const workloads = snapshotDirectories(root).filter((snapshot) => !isComponentLayer(path.join(snapshot, 'fs')));
  await toolboxFor(root).mustRun(copyBuiltInLayersCommand(workloads), { fix: 'check that the disk has 2 GB free' });
  return { directory, blobs };
}

/** Moves a template and its layers into the store, and gives `cache` a reference to it. */
export async function storeSharedTemplate(template: PreparedTemplate, store: string, cache: string): Promise<void> {
  for (const [number, digest] of template.blobs) {
    const snapshot = path.join(template.directory, 'root', snapshotsInRoot, number);
    const layer = {
      label: layerLabel(digest),
      fill: (entry: string): Promise<void> => rename(snapshot, entry),
      target: (entry: string): string => path.join(treeStoreOnNode, path.basename(entry)),
    };
    await addTree(store, layer, snapshot);
  }
  const target = (entry: string): string => cacheFiles.sharedTemplate.pathIn(entry);
  const fill = async (entry: string): Promise<void> => {
    await mkdir(entry);
    await rename(template.directory, target(entry));
  };
  await addTree(store, { label: cacheFiles.sharedTemplate.name, fill, target }, target(cache));
}

/** Whether a cache refers to a template, and to all of its layers, none of which is known to be damaged. */
export function hasSharedTemplate(cache: string): boolean {
  const reference = cacheFiles.sharedTemplate.pathIn(cache);
  return isLiveReference(reference) && lostLayers(path.join(reference, 'root'), treeStoreOfCache(cache)).length === 0;
}

/** Returns the containerd root of a cache's shared template, if it has the images of `digest`. Drops any other. */
export async function sharedTemplateRoot(cache: string, digest: string): Promise<string | undefined> {
  const reference = cacheFiles.sharedTemplate.pathIn(cache);
  const isUsable = hasSharedTemplate(cache) && hasText(path.join(reference, 'digest'), digest);
  if (isUsable) return realpathSync(path.join(reference, 'root'));
  await rm(reference, { force: true });
  return undefined;
}
