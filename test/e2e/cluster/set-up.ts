import { isClusterUp } from './cluster.ts';
import { recreateCluster } from './use-cluster.ts';

/** Builds the images and starts a new cluster, unless KEEP_CLUSTER=1 is set and one is already running. */
export default function setUp(): void {
  if (process.env['KEEP_CLUSTER'] !== '1' || !isClusterUp()) recreateCluster();
}
