/** Keeps the files of a namespaces cluster intact. */
import { ensureImages } from '../../../modes/bootstrap.ts';
import { removeLeftovers } from '../../../../host/removal.ts';
import { Toolbox } from '../../../../host/toolbox.ts';
import { finishReset } from '../../../saved/open-cluster.ts';
import { sandboxOf } from '../../../../cluster-model/state/layout.ts';
import type { NamespacesOptions } from './options.ts';

/** Recovers from interrupted commands and from a damaged root filesystem, which running nodes would keep using. */
export async function repairFiles(cluster: NamespacesOptions): Promise<void> {
  const { stateDirectory, driver } = cluster;
  await finishReset(sandboxOf(stateDirectory));
  await removeLeftovers(stateDirectory);
  if (!(await driver.hasLostRootfs())) return;
  await ensureImages(cluster);
  if (driver.hasSandbox) await cluster.shutDown();
}

/** Runtimes and tools write the nodes' files without syncing them. */
export function syncFiles(stateDirectory: string): Promise<void> {
  return new Toolbox(stateDirectory).sync(sandboxOf(stateDirectory));
}
