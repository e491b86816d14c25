/**
 * The unpacked images of a cluster's cache are hard links to those of the user's other clusters, which a pod would see.
 * So nodes start from a template in which the layers of nginx and busybox are the cluster's own copies.
 */
import { statSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { removePath } from '../../host/removal.ts';
import { toolboxFor } from '../../host/toolbox.ts';
import { sandboxFiles } from '../../model/state/layout.ts';
import { hasText } from '../../model/state/stored-file.ts';
import { storeBuiltInLayersCommand } from '../shared-layers/layer-commands.ts';
import { provideLayerStore, snapshotDirectories } from '../shared-layers/layer-store.ts';
import { isComponentLayer } from '../store/built-in-images.ts';
import { seedImages } from './seed-images.ts';

/** Returns the template's containerd root. `digest` identifies the images of `cachedRoot`. */
export async function provideBuiltInTemplate(sandbox: string, cachedRoot: string, digest: string): Promise<string> {
  const directory = sandboxFiles.builtInTemplate.pathIn(sandbox);
  const root = path.join(directory, 'root');
  const stamp = path.join(directory, 'digest');
  // A damaged cache is unpacked again under the same digest.
  const version = `${digest} ${statSync(cachedRoot).ctimeMs}`;
  if (hasText(stamp, version)) return root;

  await rm(stamp, { force: true });
  await removePath(directory);
  await seedImages(cachedRoot, root, digest);
  const snapshots = snapshotDirectories(root).filter((snapshot) => !isComponentLayer(path.join(snapshot, 'fs')));
  if (snapshots.length > 0) {
    const command = storeBuiltInLayersCommand(await provideLayerStore(sandbox), snapshots);
    await toolboxFor(root).mustRun(command, { fix: 'check that the disk has 2 GB free' });
  }
  await replaceFile(stamp, version);
  return root;
}
