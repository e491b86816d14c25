/** A temporary cluster ends with the process that has created it. */
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { ClusterHost } from '../drivers/backend.ts';
import { driverTraits } from '../model/contracts/driver-features.ts';
import type { StopOptions } from '../model/contracts/node.ts';
import type { RunningCluster } from '../cluster.ts';
import { hasSharedBuild } from '../rootfs/shared-cache.ts';
import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import { withClusterLock } from '../model/state/cluster-lock.ts';
import { currentOwner } from './cluster-owner.ts';
import { Clusters } from '../clusters.ts';
import { startReaper } from './reaper.ts';
import type { ClusterOwner } from '../model/state/formats.ts';

export interface RemovableCluster extends RunningCluster {
  /** Deletes the cluster. It can be called more than once. */
  readonly remove: (options?: StopOptions) => Promise<void>;
}

/** Parallel test files would each download and build the nodes. So while the user's cache lacks them, one goes first. */
async function afterFirstBuild(
  host: ClusterHost,
  lockDirectory: string,
  create: () => Promise<RunningCluster>,
): Promise<RunningCluster> {
  if (await hasSharedBuild(host.bundle)) return create();
  const onWait = (pid: number): void => host.print(`Waiting for another process to build the nodes (pid ${pid})`);
  const createUnlessBuilt = async (): Promise<RunningCluster | undefined> =>
    (await hasSharedBuild(host.bundle)) ? undefined : create();
  return (await withClusterLock(lockDirectory, onWait, createUnlessBuilt, { signal: host.signal })) ?? create();
}

/** Runs `start` for a cluster that is deleted when this process ends. */
export async function asTemporary(
  clusters: Clusters,
  stateDirectory: string,
  { driver }: ClusterSpec,
  start: (owner: ClusterOwner) => Promise<RunningCluster>,
): Promise<RemovableCluster> {
  const { host } = clusters;
  const owner = currentOwner();
  const dismissReaper = await startReaper(host, stateDirectory, owner.process);
  const remove = async (stopOptions?: StopOptions): Promise<void> => {
    const uninterrupted = new Clusters({ ...host, signal: new AbortController().signal }, clusters.root);
    await uninterrupted.deleteIfOwned(stateDirectory, owner.process, stopOptions);
    dismissReaper();
  };
  const create = (): Promise<RunningCluster> => start(owner);
  try {
    const usesSharedBuild = driver !== undefined && driverTraits[driver].isSelfContained;
    const running = await (usesSharedBuild ? afterFirstBuild(host, path.dirname(stateDirectory), create) : create());
    return { ...running, remove };
  } catch (err) {
    // An ordinary cluster would stay if only its workloads had failed.
    await remove({ force: true }).catch((cause: unknown) => host.print(`Warning: ${errorMessage(cause)}`));
    throw err;
  }
}
