import type { Clusters } from '../../../pkg/cluster/clusters.ts';
import type { Session } from '../session.ts';
import { isKindCluster } from '../../../pkg/cluster/directories.ts';

/** The command sees only the clusters that it has created, so that "delete clusters --all" spares the others. */
export function kindClusters(session: Session): {
  readonly clusters: Clusters;
  readonly names: readonly string[];
} {
  const clusters = session.clusters();
  return { clusters, names: clusters.names().filter((name) => isKindCluster(clusters.locate(name))) };
}
