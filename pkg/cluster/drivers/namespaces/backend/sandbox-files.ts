/** Keeps the files of a namespaces cluster intact. */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { isDisposable } from '../../../../base/files/disposable-files.ts';
import { syncDirectory } from '../../../../base/files/replace-file.ts';
import { finishAll } from '../../../host/in-parallel.ts';
import { ensureImages } from '../../../modes/bootstrap.ts';
import { removeLeftovers } from '../../../host/removal.ts';
import { Toolbox } from '../../../host/toolbox.ts';
import { finishReset } from '../../../saved/open-cluster.ts';
import { ownedDirectoriesOf, sandboxFiles, sandboxOf } from '../../../model/state/layout.ts';
import type { NamespacesOptions } from './options.ts';

/** Recovers from interrupted commands and from a damaged root filesystem, which running nodes would keep using. */
export async function repairFiles(cluster: NamespacesOptions): Promise<void> {
  const { stateDirectory, driver } = cluster;
  await finishReset(sandboxOf(stateDirectory));
  await removeLeftovers(stateDirectory);
  // A user starts a running cluster to repair it.
  await driver.verifyTrees(driver.hasSandbox ? 'now' : 'if due');
  if (!(await driver.hasLostRootfs())) return;
  await ensureImages(cluster);
  if (driver.hasSandbox) await cluster.shutDown();
}

/** Writes the cluster's files to the disk, unless it is temporary. Runtimes and tools do not sync what they write. */
export async function syncFiles(stateDirectory: string): Promise<void> {
  if (isDisposable(stateDirectory)) return;
  const root = sandboxOf(stateDirectory);
  const beganMs = Date.now();
  const syncedMs = Number(sandboxFiles.synced.read(root));
  // The host's clock may have been set back.
  const sinceMs = syncedMs <= beganMs ? syncedMs : 0;
  await new Toolbox(stateDirectory).sync(ownedDirectoriesOf(stateDirectory), sinceMs);
  await finishAll([syncDirectory(stateDirectory), syncDirectory(path.dirname(stateDirectory))]);
  // If this file is lost or cut short, the next sync only takes longer.
  await writeFile(sandboxFiles.synced.pathIn(root), `${beganMs}\n`).catch(() => undefined);
}
