import { NamedClusters } from '../../../pkg/cluster/clusters.ts';
import type { Session } from '../session.ts';

/** The command sees only the clusters that it has created, so that "delete clusters --all" spares the others. */
export function kindClusters(session: Session): {
  readonly clusters: NamedClusters;
  readonly names: readonly string[];
} {
  const clusters = new NamedClusters(session.host());
  return { clusters, names: clusters.names().filter((name) => clusters.isKindCluster(name)) };
}
