import { unrecordedVersion } from '../../../base/kubernetes-version.ts';
import { stepRunner } from '../../host/step-runner.ts';
import { isControlPlane } from '../../model/contracts/topology.ts';
import { bootNodes, startKubernetes } from '../../modes/bootstrap.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { shutDown } from '../../modes/shutdown/shut-down.ts';
import { upgradeNodes } from '../../modes/upgrade/upgrade.ts';
import type { BackendContext, ClusterBackend } from '../backend.ts';
import { bringUpOptions, finishInterruptedShutdown, versionsOfNodes } from '../start-nodes.ts';
import { VagrantDriver } from './vagrant-driver.ts';

/** Runs a cluster on Vagrant's virtual machines. */
export function vagrantBackend(context: BackendContext): ClusterBackend {
  const { stateDirectory, spec, host } = context;
  const driver = new VagrantDriver({ ...host, stateDirectory, spec });
  const options = bringUpOptions(context, driver, kubeadmMode);
  return {
    async status() {
      const nodes = await driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      return { state, nodes, unrecorded: state === 'none' ? undefined : { kubernetesVersion: unrecordedVersion } };
    },
    // The Vagrantfile checks the provider, the memory and the network.
    check: async () => [],
    async start({ hasImages = false, recoversEtcd, needsUpgrade }) {
      const step = stepRunner(stateDirectory, host.signal);
      const etcdRecovery = recoversEtcd === true ? host.print : undefined;
      await step(() => finishInterruptedShutdown(options));
      const booted = await step(() =>
        bootNodes({ ...options, hasImages, etcdRecovery }, (_images, detail) => driver.up(detail, host.signal)),
      );
      using bootstrap = kubeadmMode.bootstrap(options, booted);
      const notReady = await startKubernetes(bootstrap, step);
      const versions = await versionsOfNodes(context, bootstrap);
      const workers = booted.nodes.filter((node) => !isControlPlane(node)).length;
      if (workers > spec.workers) host.print(`Keeping all ${workers} workers: the vagrant driver cannot remove nodes`);
      if (needsUpgrade === true) {
        await host.progress.phase('package installed', (detail) => driver.installPackage(detail, host.signal));
        await upgradeNodes(options, booted.nodes);
      }
      return { nodes: booted.nodes, notReady, versions, actual: { workers } };
    },
    upgrade: async () => upgradeNodes(options, await driver.nodes()),
    stop: (force) => shutDown(options, host, force),
    delete: (down) => driver.down(down),
    // The host reaches the nodes directly.
    publishedPorts: () => [],
  };
}
