import { existsSync, rmSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import path from 'node:path';
import { ensureImages } from '../../../modes/bootstrap.ts';
import { savedMounts } from '../host-mounts.ts';
import { findExecutable } from '../../../host/find-executable.ts';
import { imagePlaces } from '../../../images/store/cluster-images.ts';
import { readReplacedBuilds } from '../../../images/retention/replaced-builds.ts';
import { isRoot } from '../../../host/user-namespace.ts';
import { currentRootfs } from '../../../host/rootfs.ts';
import { settingsWith } from '../../../model/settings/cluster-spec.ts';
import { openCluster, openCopy, openedManifest, type MigrateDisks } from '../../../saved/open-cluster.ts';
import { manifestRoomBytes, partialName, writeClusterFile } from '../../../saved-files/cluster-directory.ts';
import { copyCluster, type ClusterCopy } from '../../../saved/save-cluster.ts';
import { sandboxFiles, sandboxOf, cacheOf } from '../../../model/state/layout.ts';
import { reportFullDisk } from '../../../model/state/disk-full.ts';
import { cloneCache } from './clone-cache.ts';
import type { NamespacesOptions } from './options.ts';
import { listClusterImageUsers } from './namespaces-images.ts';
import type { SaveResult } from '../../../service/cluster-service.ts';
import { removePath, removePathSync } from '../../../host/removal.ts';

/** Copies a running cluster, and removes the copy after `use`, whatever the outcome. */
async function withCopy<T>(
  cluster: NamespacesOptions,
  disksOffset: number,
  use: (copy: ClusterCopy) => Promise<T>,
): Promise<T> {
  const { stateDirectory, driver, progress } = cluster;
  const nodes = driver.nodes();
  await cluster.mode.objectsInMemory?.flush();
  try {
    const kubernetesVersion = await cluster.mode.runningVersion(cluster, nodes);
    // The record of a restored cluster lacks the settings of its origin.
    const origin = await openedManifest(sandboxOf(stateDirectory));
    const settings = {
      createdWith: origin === undefined ? settingsWith(cluster.spec, 'isSaved') : origin.settings,
      kubernetesVersion,
      quick: driver.quick,
      fastTimers: cluster.spec.fastTimers,
      mounts: savedMounts(sandboxOf(stateDirectory)),
      disksOffset,
    };
    const hasReplacedBuilds = readReplacedBuilds(imagePlaces(stateDirectory).replaced).length > 0;
    const users = hasReplacedBuilds ? await listClusterImageUsers(stateDirectory).catch(() => undefined) : [];
    return await use(await copyCluster(stateDirectory, nodes, progress, settings, users));
  } finally {
    await removePath(sandboxFiles.saving.pathIn(sandboxOf(stateDirectory)));
  }
}

export function saveCluster(cluster: NamespacesOptions, file: string): Promise<SaveResult> {
  return withCopy(cluster, manifestRoomBytes, async ({ folder, pausedMs }) => {
    await cluster.progress.phase('file written', () =>
      reportFullDisk(path.dirname(file), writeClusterFile(folder, file)),
    );
    return { bytes: (await stat(file)).size, pausedMs };
  });
}

/** Removes what an unfinished `saveCluster` has written. Synchronous, for signal handlers. */
export function discardSave(stateDirectory: string, file: string): void {
  rmSync(partialName(file), { force: true });
  removePathSync(sandboxFiles.saving.pathIn(sandboxOf(stateDirectory)));
}

/** Gives `target` stopped nodes that are a copy of those of `source`, and the same images. */
export function copyIntoFork(source: NamespacesOptions, target: NamespacesOptions): Promise<void> {
  return withCopy(source, 0, async (copy) => {
    const cache = cacheOf(target.stateDirectory);
    if (!existsSync(cache)) await cloneCache(source.stateDirectory, cache);
    await openCopy(copy, target.stateDirectory, target.driver.hostPort, target.progress);
  });
}

/** Creates stopped nodes from a saved cluster. Returns false if the cluster was already restored from that file. */
export async function restoreCluster(
  cluster: NamespacesOptions,
  file: string,
  migrate?: MigrateDisks,
): Promise<boolean> {
  // Otherwise the disks are extracted with the root filesystem's tools, in a user namespace.
  const canUseHost = isRoot() && ['tar', 'zstd', 'gzip'].every((name) => findExecutable(name) !== undefined);
  if (!canUseHost && !existsSync(currentRootfs(cacheOf(cluster.stateDirectory)))) await ensureImages(cluster);
  return openCluster(file, cluster.stateDirectory, cluster.driver.hostPort, cluster.progress, migrate);
}
