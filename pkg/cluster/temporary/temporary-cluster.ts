/** A temporary cluster is a named cluster that ends with the process that has created it. */
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import type { ClusterHost } from '../drivers/backend.ts';
import { driverTraits, type DriverName } from '../../cluster-model/contracts/driver-features.ts';
import type { StopOptions } from '../../cluster-model/contracts/node.ts';
import type { RunningCluster } from '../cluster.ts';
import { hasSharedBuild } from '../../rootfs/shared-cache.ts';
import type { ClusterSpec } from '../../cluster-model/settings/cluster-spec.ts';
import { withClusterLock } from '../../cluster-model/state/cluster-lock.ts';
import { currentOwner } from './cluster-owner.ts';
import { NamedClusters, type CreateOptions } from '../clusters.ts';
import { startReaper } from './reaper.ts';

export function temporaryClusterName(): string {
  return `temporary-${randomBytes(4).toString('hex')}`;
}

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

/** Creates a cluster that is deleted when this process ends. Its name is that of its directory. */
export async function createTemporaryCluster(
  host: ClusterHost,
  stateDirectory: string,
  spec: ClusterSpec & { readonly driver: DriverName },
  options: Pick<CreateOptions, 'from' | 'fallback' | 'kubeconfig'>,
): Promise<RemovableCluster> {
  const { dir: parentDirectory, base: name } = path.parse(stateDirectory);
  const clusters = new NamedClusters(host, parentDirectory);
  await clusters.deleteAbandoned();
  clusters.checkFree(name);

  const owner = currentOwner();
  const dismissReaper = await startReaper(host, stateDirectory, owner.process);
  const remove = async (stopOptions?: StopOptions): Promise<void> => {
    const uninterrupted = new NamedClusters({ ...host, signal: new AbortController().signal }, parentDirectory);
    await uninterrupted.deleteIfOwned(name, owner.process, stopOptions);
    dismissReaper();
  };
  const create = (): Promise<RunningCluster> => clusters.create(name, spec, { ...options, owner });
  try {
    const usesSharedBuild = driverTraits[spec.driver].isSelfContained;
    return { ...(await (usesSharedBuild ? afterFirstBuild(host, parentDirectory, create) : create())), remove };
  } catch (err) {
    // An ordinary cluster would stay if only its workloads had failed.
    await remove({ force: true }).catch((cause: unknown) => host.print(`Warning: ${errorMessage(cause)}`));
    throw err;
  }
}
