import { missingFeatureError, type DriverFeature } from '../../model/contracts/driver-features.ts';
import { VagrantDriver } from './vagrant-driver.ts';
import type { BackendContext, ClusterBackend } from '../backend.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { bringUpOptions, finishInterruptedShutdown, versionsOfNodes } from '../start-nodes.ts';
import { upgradeNodes } from '../../modes/upgrade/upgrade.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { bootNodes, type Bootstrap } from '../../modes/bootstrap.ts';
import { unrecordedVersion } from '../../../base/kubernetes-version.ts';
import { must } from '../../../base/assert.ts';
import { isControlPlane } from '../../model/contracts/topology.ts';
import { KubeadmBootstrap } from '../../modes/kubeadm/kubeadm-bootstrap.ts';
import { shutDown } from '../../modes/shutdown/shut-down.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export function vagrantBackend(context: BackendContext): ClusterBackend {
  const { stateDirectory, spec, host } = context;
  const driver = new VagrantDriver({ ...host, stateDirectory, spec });
  const reject = (feature: DriverFeature): never => {
    throw missingFeatureError(spec.driver, feature);
  };
  const options = bringUpOptions(context, driver, kubeadmMode);
  let boot: { readonly nodes: readonly ClusterNode[]; readonly bootstrap: Bootstrap } | undefined;
  return {
    async status() {
      const nodes = await driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      return { state, nodes, unrecorded: state === 'none' ? undefined : { kubernetesVersion: unrecordedVersion } };
    },
    async bootNodes({ hasImages = false, recoversEtcd }) {
      await finishInterruptedShutdown(options);
      const etcdRecovery = recoversEtcd === true ? host.print : undefined;
      const booted = await bootNodes({ ...options, hasImages, etcdRecovery }, (_images, detail) =>
        driver.up(detail, host.signal),
      );
      boot = { nodes: booted.nodes, bootstrap: new KubeadmBootstrap(options, booted) };
      return boot.bootstrap;
    },
    async finishStart({ needsUpgrade }, notReady) {
      const { nodes, bootstrap } = must(boot, 'the nodes boot first');
      const versions = await versionsOfNodes(context, bootstrap);
      const workers = nodes.filter((node) => !isControlPlane(node)).length;
      if (workers > spec.workers) host.print(`Keeping all ${workers} workers: the vagrant driver cannot remove nodes`);
      if (needsUpgrade === true) {
        await host.progress.phase('package installed', (detail) => driver.installPackage(detail, host.signal));
        await upgradeNodes(options, nodes);
      }
      return { nodes, notReady, versions, actual: { workers } };
    },
    stop: (force) => shutDown(options, host, force),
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
