/** The nodes of release 2.3.0 and older share unpacked layers as hard links, which pods can see. */
import { realpathSync } from 'node:fs';
import path from 'node:path';
import { attempt, errorMessage } from '../../base/errors.ts';
import { toolboxFor } from '../host/toolbox.ts';
import { scriptCommand } from '../host/shell-script.ts';
import { discardNodeTemplate } from '../images/node-images/node-template.ts';
import { mergeLayersCommand } from '../images/shared-layers/layer-commands.ts';
import { nodeContainerdRoots, provideLayerStore, snapshotDirectories } from '../images/shared-layers/layer-store.ts';
import { isComponentLayer } from '../images/store/built-in-images.ts';
import { imagePlaces } from '../images/store/cluster-images.ts';
import { isFullDisk } from '../model/state/disk-full.ts';
import { sandboxFiles, sandboxOf } from '../model/state/layout.ts';
import { StoredPath } from '../model/state/stored-file.ts';
import type { Migration, MigrationContext } from './migration.ts';

/** Releases 2.4.0 and 2.5.0 wrote this file after the conversion. */
const convertedMarker = new StoredPath('layers-converted');

interface LinkedLayer {
  /** It exceeds the number of snapshots if a cache has links too. */
  readonly treeCount: number;
  readonly snapshots: readonly string[];
}

async function findLinkedLayers(sandbox: string): Promise<readonly LinkedLayer[]> {
  const isCandidate = (snapshot: string): boolean => {
    const files = path.join(snapshot, 'fs');
    return /\/\d+$/.test(snapshot) && attempt(() => realpathSync(files)) === files && !isComponentLayer(files);
  };
  const snapshots = nodeContainerdRoots(realpathSync(sandbox)).flatMap(snapshotDirectories).filter(isCandidate);
  if (snapshots.length === 0) return [];
  const output = await toolboxFor(sandbox).mustRun(scriptCommand('describe-layers.sh', snapshots));
  const lines = output.split('\n');
  const layers = new Map<string, LinkedLayer>();
  for (const [index, snapshot] of snapshots.entries()) {
    const [count, hash] = lines[index]?.split(' ') ?? [];
    const treeCount = Number(count);
    if (hash === undefined || treeCount <= 1) continue;
    layers.set(hash, { treeCount, snapshots: [...(layers.get(hash)?.snapshots ?? []), snapshot] });
  }
  return [...layers.values()];
}

/** Moves such layers to the layer store. After a failure, the images are still usable. */
async function convert(sandbox: string, progress: (detail: string) => void): Promise<void> {
  await discardNodeTemplate(imagePlaces(path.dirname(sandbox)));
  const store = await provideLayerStore(sandbox);
  const layers = await findLinkedLayers(sandbox);
  for (const [index, { treeCount, snapshots }] of layers.entries()) {
    progress(`layer ${index + 1} of ${layers.length}`);
    const method = treeCount > snapshots.length ? 'copy' : 'move';
    await toolboxFor(sandbox).mustRun(mergeLayersCommand(store, method, snapshots));
  }
}

async function migrate({ stateDirectory, progress, signal }: MigrationContext): Promise<void> {
  const sandbox = sandboxOf(stateDirectory);
  if (!sandboxFiles.nodes.existsIn(sandbox) || convertedMarker.existsIn(sandbox)) return;
  try {
    await progress.phase('image layers converted', (detail) => convert(sandbox, detail));
  } catch (err) {
    // A second run can succeed in these cases. In the others, the cluster would never start again.
    if (signal?.aborted === true || isFullDisk(err)) throw err;
    progress.note(`Warning: pods see extra links to the files of older images: ${errorMessage(err)}`);
  }
}

export const convertLinkedLayers: Migration = { migrate };
