/** Looks up the names that shell completion offers. */
import { services } from '../../pkg/client/resources.ts';
import { hostnameOfNode } from '../../pkg/cluster/model/contracts/topology.ts';
import { checkpointPaths } from '../../pkg/cluster/model/state/node-disk.ts';
import { checkpointNames } from '../../pkg/cluster/checkpoint/stored/checkpoint-names.ts';
import type { LocalCluster } from '../../pkg/cluster/cluster.ts';
import type { Clusters } from '../../pkg/cluster/clusters.ts';
import { runningNode } from '../../pkg/cluster/operations/running-node.ts';
import { connectAdmin } from '../../pkg/cluster/readiness/admin-client.ts';
import { selectCluster } from '../../pkg/cluster/select.ts';
import type { KnownNames } from './completion.ts';

async function listServices({ stateDirectory }: LocalCluster): Promise<readonly string[]> {
  using client = connectAdmin(stateDirectory);
  const { items } = await client.list(services);
  return items.map(({ metadata: { namespace, name } }) => (namespace === 'default' ? name : `${namespace}/${name}`));
}

async function listCheckpoints(cluster: LocalCluster): Promise<readonly string[]> {
  const { stdout } = await runningNode(await cluster.status()).exec(['ls', checkpointPaths.objects]);
  return checkpointNames(stdout.split('\n'));
}

export function knownNames(clusters: Clusters): KnownNames {
  const open = (cluster: string | undefined): LocalCluster =>
    clusters.open(selectCluster(clusters, { cluster }).stateDirectory);
  return {
    cluster: async () => clusters.names(),
    node: async (cluster) => (await open(cluster).status()).nodes.map(hostnameOfNode),
    service: (cluster) => listServices(open(cluster)),
    checkpoint: (cluster) => listCheckpoints(open(cluster)),
  };
}
