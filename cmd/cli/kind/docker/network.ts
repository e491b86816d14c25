/** The engine's network `kind`, on which containers reach the API server by the name of its node. */
import { errorMessage } from '../../../../pkg/base/errors.ts';
import { driverTraits } from '../../../../pkg/cluster/model/contracts/driver-features.ts';
import { kindHostname } from '../../../../pkg/cluster/model/contracts/topology.ts';
import { clusterLabel } from '../../../../pkg/cluster/drivers/docker/cluster-engine.ts';
import { connectEngine } from '../../../../pkg/cluster/drivers/docker/engine.ts';
import { startApiRelay } from '../../../../pkg/cluster/drivers/docker/port-relay.ts';
import type { Session } from '../../session.ts';
import { kindClusters } from '../clusters.ts';
import type { EngineCommand } from './engine-command.ts';
import { kindNetwork } from './node-containers.ts';

/**
 * Creates the network, and connects those of the clusters that are running. A cluster of the docker driver joins it
 * with its own container. Without an engine, there is nothing to connect.
 */
export async function joinKindNetwork(
  engine: EngineCommand,
  names: readonly string[],
  session: Session,
): Promise<void> {
  const exists = async (): Promise<boolean> =>
    (await engine.capture(['inspect', '--type', 'network', kindNetwork])).code === 0;
  if (!(await exists()) && (await engine.capture(['network', 'create', kindNetwork])).code !== 0 && !(await exists()))
    return;
  const { clusters } = kindClusters(session);
  for (const name of names) {
    const cluster = clusters.open(name);
    const { stateDirectory } = cluster;
    const alias = kindHostname(name, 'm-k8s');
    if (!driverTraits[cluster.spec.driver].isSelfContained) {
      const { stdout } = await engine.capture(['ps', '--quiet', '--filter', `label=${clusterLabel}=${stateDirectory}`]);
      if (stdout !== '') await engine.capture(['network', 'connect', '--alias', alias, kindNetwork, stdout.trim()]);
    } else if ((await cluster.status()).state === 'running') {
      await connectEngine()
        .then(({ docker }) =>
          startApiRelay(docker, { stateDirectory, bundle: session.host().bundle }, kindNetwork, alias),
        )
        .catch((err: unknown) => session.warn(`containers cannot reach ${alias}: ${errorMessage(err)}`));
    }
  }
}
