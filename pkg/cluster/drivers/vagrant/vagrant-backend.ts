import { missingFeatureError, type DriverFeature } from '../../../cluster-model/contracts/driver-features.ts';
import { VagrantDriver } from './vagrant-driver.ts';
import type { BackendContext, ClusterBackend, StartedCluster, StartRequest } from '../backend.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { bringUpOptions, fixedNodeOperations } from '../start-nodes.ts';
import { upgradeNodes } from '../../modes/upgrade/upgrade.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export function vagrantBackend(context: BackendContext): ClusterBackend {
  const { stateDirectory, spec, host } = context;
  const driver = new VagrantDriver({ ...host, stateDirectory, spec });
  const reject = (feature: DriverFeature): never => {
    throw missingFeatureError(spec.driver, feature);
  };
  const options = bringUpOptions(context, driver, kubeadmMode);
  const operations = fixedNodeOperations(options, context);
  const start = async (request: StartRequest): Promise<StartedCluster> => {
    const started = await operations.start(request);
    if (request.needsUpgrade === true) {
      await host.progress.phase('package installed', (detail) => driver.installPackage(detail, host.signal));
      await upgradeNodes(options, started.nodes);
    }
    return started;
  };
  return {
    ...operations,
    start,
    // The host reaches the nodes directly.
    publishedPorts: () => [],
    require: reject,
    // The Vagrantfile checks the provider, the memory and the network.
    check: async () => [],
    delete: (down) => driver.down(down),
    save: async () => reject('save'),
    upgrade: async (version) =>
      version === undefined ? upgradeNodes(options, await driver.nodes()) : reject('upgrade --kubernetes-version'),
    load: async () => reject('load'),
    listImages: async () => reject('image'),
    tagImage: async () => reject('image'),
    pruneImages: async () => reject('image'),
    removeImages: async () => reject('image'),
  };
}
