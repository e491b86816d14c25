import { missingFeatureError, type DriverFeature } from '../../../cluster-model/contracts/driver-features.ts';
import { VagrantDriver } from './vagrant-driver.ts';
import type { BackendContext, ClusterBackend } from '../backend.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { bringUpOptions, fixedNodeOperations } from '../start-nodes.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export function vagrantBackend(context: BackendContext): ClusterBackend {
  const { stateDirectory, spec, host } = context;
  const driver = new VagrantDriver({ ...host, stateDirectory, spec });
  const reject = (feature: DriverFeature): never => {
    throw missingFeatureError(spec.driver, feature);
  };
  return {
    ...fixedNodeOperations(bringUpOptions(context, driver, kubeadmMode), context),
    // The host reaches the nodes directly.
    publishedPorts: () => [],
    require: reject,
    // The Vagrantfile checks the provider, the memory and the network.
    check: async () => [],
    delete: (down) => driver.down(down),
    save: async () => reject('save'),
    upgrade: async () => reject('upgrade'),
    load: async () => reject('load'),
    listImages: async () => reject('image'),
    tagImage: async () => reject('image'),
    pruneImages: async () => reject('image'),
    removeImages: async () => reject('image'),
  };
}
