/**
 * A node's built-in layers can be references to the user's tree store, which the user may remove. The ID of each entry
 * starts with the digest of the layer's blob, and the node has its own link to that blob. So it can unpack it again.
 */
import { realpathSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { entryLink, isLiveReference, referencedLayerId } from '../../model/state/tree-reference.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import type { BlobStores } from '../oci/blob-stores.ts';
import { hasDigest } from '../oci/oci.ts';
import { unpackLayerCommand } from './layer-commands.ts';
import { snapshotDirectories, snapshotsInRoot } from './layer-store.ts';

/** Returns the start of the ID that a layer has in the tree store. */
export const layerLabel = (digest: string): string => digest.replace('sha256:', '');

function isLost(file: string, store: string | undefined): boolean {
  const id = referencedLayerId(file);
  return id !== undefined && (store === undefined || !isLiveReference(file, path.join(store, id)));
}

/** Returns the snapshots of a containerd root whose entries in the store are missing or damaged. */
export function lostLayers(containerdRoot: string, store: string | undefined): readonly string[] {
  return snapshotDirectories(containerdRoot).filter((snapshot) => isLost(snapshot, store));
}

/** Gives a node its own copies of the lost layers. Returns false if one of them cannot be restored. */
export async function restoreLostLayers(
  containerdRoot: string,
  store: string | undefined,
  blobs: BlobStores,
): Promise<boolean> {
  // deploy/node/copy-layers.sh keeps a reference in its copies, which a load would pass on to other nodes.
  const keptLinks = snapshotDirectories(containerdRoot).map((snapshot) => entryLink.pathIn(snapshot));
  const lostLinks = keptLinks.filter((link) => isLost(link, store));
  const snapshots = lostLayers(containerdRoot, store);
  if (lostLinks.length === 0 && snapshots.length === 0) return true;
  // A pod could lead the host to its own files.
  const directory = path.join(realpathSync(containerdRoot), snapshotsInRoot);
  if (realpathSync(directory) !== directory) return false;

  for (const link of lostLinks) await rm(link);
  for (const snapshot of snapshots) {
    const digest = `sha256:${referencedLayerId(snapshot)?.split('-')[0]}`;
    const blob = blobs.find({ digest });
    if (blob === undefined || !(await hasDigest(blob, digest))) return false;
    const fix = 'check that the disk has 2 GB free';
    await toolboxFor(containerdRoot).mustRun(unpackLayerCommand(snapshot, blob), { fix });
  }
  return true;
}
