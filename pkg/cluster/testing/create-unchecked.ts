import type { ClusterSpec } from '../model/settings/cluster-spec.ts';
import type { Clusters } from '../clusters.ts';
import { createCluster, type CreatedCluster, type CreateRequest } from '../create.ts';

/** Creates a cluster as if the host had passed its checks. */
export function createUnchecked(
  clusters: Clusters,
  cluster: string,
  spec: ClusterSpec,
  request: Partial<CreateRequest> = {},
): Promise<CreatedCluster> {
  return createCluster(clusters, { ...request, cluster, spec }, { checkDriver: async () => [] });
}
