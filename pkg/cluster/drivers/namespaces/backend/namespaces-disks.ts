/** Gives the nodes of a cluster in Linux namespaces their disks, before they boot. */
import { must } from '../../../../base/assert.ts';
import { copyFlagFiles } from '../../../host/host-paths.ts';
import { specOfNodes, specOfRanges, withChanges, type ClusterSpec } from '../../../model/settings/cluster-spec.ts';
import { checkConflicts } from '../../../model/settings/setting-conflicts.ts';
import { openedManifest, resetDisks } from '../../../saved/open-cluster.ts';
import { sandboxOf } from '../../../model/state/layout.ts';
import { writesToHost, type BackendContext, type StartRequest } from '../../backend.ts';
import type { NamespacesOptions } from './options.ts';
import { repairFiles } from './sandbox-files.ts';
import { copyIntoFork, restoreCluster } from './saved-clusters.ts';

export interface ProvidedDisks {
  /** Whether the disks refer to images that the state directory has, which must then stay as they are. */
  readonly hasImages: boolean;
  /** The settings that only the disks of a saved cluster have. */
  readonly settings: ClusterSpec;
}

async function restore(cluster: NamespacesOptions, context: BackendContext, file: string): Promise<ProvidedDisks> {
  const { stateDirectory, spec, host } = context;
  if (!(await restoreCluster(cluster, file, context.migrateDisks))) {
    host.print(`The cluster was already restored from ${file}; keeping its changes`);
  }
  const settings = specOfRanges(cluster.driver.ranges);
  // The saved cluster's pod range, which its manifest lacks, may be too small for more workers.
  const { nodes } = must(await openedManifest(sandboxOf(stateDirectory)), 'the cluster has been restored');
  const restored = withChanges(spec, settings);
  checkConflicts(restored, { ...restored, workers: specOfNodes(nodes).workers });
  return { hasImages: false, settings };
}

async function reset(cluster: NamespacesOptions, context: BackendContext, force: boolean): Promise<ProvidedDisks> {
  const { stateDirectory, spec, host, versions } = context;
  const halt = (): Promise<void> => host.progress.phase('nodes stopped', () => cluster.driver.halt());
  const stop = writesToHost(spec) && !force ? cluster.shutDown : halt;
  const isRestored = await resetDisks(sandboxOf(stateDirectory), stop, host.progress, context.migrateDisks);
  await versions.write({ kubernetesVersion: spec.kubernetesVersion, upgradingTo: undefined });
  return { hasImages: isRestored, settings: {} };
}

/** Repairs the cluster's files, and replaces the disks if the plan says so. Only a fork calls `openSource`. */
export async function provideDisks(
  cluster: NamespacesOptions,
  context: BackendContext,
  request: StartRequest,
  openSource: () => Promise<NamespacesOptions>,
): Promise<ProvidedDisks> {
  await copyFlagFiles(request.recorded, context.stateDirectory);
  if (cluster.driver.exists) await repairFiles(cluster);
  switch (request.plan) {
    case 'create':
    case 'start':
      return { hasImages: false, settings: {} };
    case 'restore':
      return restore(cluster, context, must(request.from, 'a restore has a file'));
    case 'fork':
      await copyIntoFork(await openSource(), cluster);
      return { hasImages: true, settings: {} };
    case 'reset':
      return reset(cluster, context, request.force === true);
  }
}
