import { missingFeatureError, type DriverFeature } from '../contracts/driver-features.ts';
import { VagrantDriver } from '../drivers/vagrant/vagrant-driver.ts';
import { shutDown } from '../shutdown/shut-down.ts';
import type { BackendContext, ClusterBackend } from './backend.ts';
import { bringUpOptions, reportKeptWorkers, startNodes, stateOfNodes } from './start-nodes.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export function vagrantBackend(context: BackendContext): ClusterBackend {
  const { stateDirectory, spec, host } = context;
  const driver = new VagrantDriver({ ...host, stateDirectory, spec });
  const options = bringUpOptions(context, driver);
  const reject = (feature: DriverFeature): never => {
    throw missingFeatureError(spec.driver, feature);
  };
  return {
    async status() {
      const nodes = await driver.nodes();
      return { state: stateOfNodes(nodes), nodes, installed: {} };
    },
    // The host reaches the nodes directly.
    publishedPorts: () => [],
    require: reject,
    // The Vagrantfile checks the provider, the memory and the network.
    check: async () => [],
    async start({ changes, hasImages = false }) {
      const started = await startNodes({ ...options, hasImages }, context);
      reportKeptWorkers(started.nodes, changes.workers, context);
      return { ...started, actual: {} };
    },
    stop: (force) => shutDown(options, host, force),
    delete: (down) => driver.down(down),
    save: async () => reject('save'),
    upgrade: async () => reject('upgrade'),
    load: async () => reject('load'),
  };
}
