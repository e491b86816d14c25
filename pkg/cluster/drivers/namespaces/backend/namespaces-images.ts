import { SystemClock } from '../../../../base/clock.ts';
import { silentLogger } from '../../../../base/log.ts';
import { SystemRandom } from '../../../../base/random.ts';
import { hostnameOfNode } from '../../../model/contracts/topology.ts';
import { containerUrl } from '../../docker/container-address.ts';
import { listUsersWith, runInSandbox, runningRuntimes, startJanitor } from '../../../network/uplink/image-host.ts';
import type { NamespaceDriver } from '../namespace-driver.ts';
import { tagAtLoad } from '../../../network/uplink/registry-config.ts';
import { provideConnectionFile } from '../../../host/connection.ts';
import type { ImageNode } from '../../../images/changes/node-set.ts';
import { imagePlaces } from '../../../images/store/cluster-images.ts';
import { ImageManager } from '../../../images/image-manager.ts';
import type { ImageUser } from '../../../images/retention/image-users.ts';
import { clusterSettingsOf } from '../../../model/settings/cluster-spec.ts';
import { sandboxOf } from '../../../model/state/layout.ts';
import type { BackendContext } from '../../backend.ts';

export function listClusterImageUsers(stateDirectory: string): Promise<readonly ImageUser[]> {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  return listUsersWith(provideConnectionFile(stateDirectory), deps);
}

/** Returns the image commands for the running nodes of a cluster in Linux namespaces. */
export function namespacesImages(
  { stateDirectory, spec, host }: BackendContext,
  driver: NamespaceDriver,
): ImageManager {
  const { env, signal } = host;
  const root = sandboxOf(stateDirectory);
  const allNodes = driver.nodes();
  const nodes = runningRuntimes(root).flatMap((address): ImageNode[] => {
    const node = allNodes.find((each) => hostnameOfNode(each) === address.hostname);
    return node === undefined ? [] : [{ ...address, exec: (command, options) => node.exec(command, options) }];
  });
  return new ImageManager({
    places: imagePlaces(stateDirectory),
    nodes,
    hasStoppedNodes: nodes.length < allNodes.length,
    run: (command) => runInSandbox(root, command),
    startJanitor: nodes.length === 0 ? undefined : (workDirectory) => startJanitor(root, workDirectory),
    listUsers: () => listClusterImageUsers(stateDirectory),
    registryDigest: (name) =>
      tagAtLoad(root, name, {
        network: clusterSettingsOf(spec).network,
        env,
        containerUrl: (url) => containerUrl(url, env),
      }),
    env,
    signal,
  });
}
