/** Finds out which images a cluster in Linux namespaces still needs. */
import path from 'node:path';
import { advice, type Advice, coxswain } from '../../../../base/advice.ts';
import { ClusterError } from '../../../model/contracts/cluster-error.ts';
import { listDirectory } from '../../../host/proc.ts';
import type { ImageUser } from '../../../images/retention/image-users.ts';
import { pruneAdvice } from '../../../images/retention/unused-images.ts';
import { imagePlaces } from '../../../images/store/cluster-images.ts';
import { checkpointPaths, pathOnDisk } from '../../../model/state/node-disk.ts';
import { listClusterImageUsers } from './namespaces-images.ts';

/** Returns the pods and workloads of the cluster, and those of its checkpoints. */
export async function listUsersForPrune(stateDirectory: string): Promise<readonly ImageUser[]> {
  const current = await listClusterImageUsers(stateDirectory).catch((cause: unknown) => {
    const problem = 'cannot find out which images pods use, because the API server does not respond';
    throw new ClusterError('not-up', problem, advice`run ${coxswain('start')}`, { cause });
  });
  // Other commands need not load the schemas of the API.
  const { checkpointImageUsers } = await import('../../../checkpoint/stored/checkpoint-images.ts');
  const { nodes } = imagePlaces(stateDirectory);
  const directories = listDirectory(nodes).map((name) => pathOnDisk(path.join(nodes, name), checkpointPaths.objects));
  return [current, ...(await Promise.all(directories.map(checkpointImageUsers)))].flat();
}

/** Returns a sentence if `coxswain image prune` would free much space. A build does not fail for lack of it. */
export function clusterPruneAdvice(stateDirectory: string): Promise<Advice | undefined> {
  return pruneAdvice(imagePlaces(stateDirectory), () => listUsersForPrune(stateDirectory)).catch(() => undefined);
}
