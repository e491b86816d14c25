import { isAtLeast, unrecordedVersion } from '../../../base/kubernetes-version.ts';
import { legacyClusterError } from '../../../cluster-model/contracts/driver-features.ts';
import type { EngineObjects } from '../docker/engine-objects.ts';
import { LegacyDriver } from './legacy-driver.ts';
import { withoutGoneCas } from '../../../host/host-paths.ts';
import { specOfNodes } from '../../../cluster-model/settings/cluster-spec.ts';
import type { BackendContext, ClusterBackend, StartedCluster, StartRequest } from '../backend.ts';
import { checkContainerSettings } from '../docker/docker-backend.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { bringUpOptions, moveToVersion, finishInterruptedShutdown, versionsOfNodes } from '../start-nodes.ts';
import type { ClusterNode } from '../../../cluster-model/contracts/node.ts';
import { bootNodes, rerunBootstrap, type Bootstrap } from '../../modes/bootstrap.ts';
import { must } from '../../../base/assert.ts';
import { KubeadmBootstrap } from '../../modes/kubeadm/kubeadm-bootstrap.ts';
import { shutDown } from '../../modes/shutdown/shut-down.ts';

/** Runs a Docker cluster of release 1.36.0 or 2.0.0, which has a container for each node. */
export function legacyDockerBackend(context: BackendContext, objects: EngineObjects): ClusterBackend {
  const { spec } = withoutGoneCas(context.spec);
  const driver = new LegacyDriver({ ...context.host, stateDirectory: context.stateDirectory, spec }, objects);
  // The containers have their images.
  const options = { ...bringUpOptions(context, driver, kubeadmMode), hasImages: true };
  let boot: { readonly nodes: readonly ClusterNode[]; readonly bootstrap: Bootstrap } | undefined;
  const backend = {
    async bootNodes({ recoversEtcd }: Pick<StartRequest, 'recoversEtcd'>): Promise<Bootstrap> {
      await finishInterruptedShutdown(options);
      const etcdRecovery = recoversEtcd === true ? context.host.print : undefined;
      const booted = await bootNodes({ ...options, etcdRecovery }, (images, detail) =>
        driver.up(images, detail, options.shutDown),
      );
      boot = { nodes: booted.nodes, bootstrap: new KubeadmBootstrap(options, booted) };
      return boot.bootstrap;
    },
    async finishStart(_?: StartRequest, notReady?: readonly string[]): Promise<StartedCluster> {
      const { nodes, bootstrap } = must(boot, 'the nodes boot first');
      const actual = { workers: specOfNodes(nodes).workers };
      return { nodes, notReady, versions: await versionsOfNodes(context, bootstrap), actual };
    },
  };
  return {
    ...backend,
    stop: (force) => shutDown(options, context.host, force),
    async status() {
      const nodes = await driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      const unrecorded = {
        ...(state !== 'none' && { kubernetesVersion: unrecordedVersion }),
        ...specOfNodes(nodes),
        apiPort: driver.hostPort,
      };
      // The port is a part of the control plane's container, so it cannot change even while that is stopped.
      return { state, nodes, holdsApiPort: true, unrecorded };
    },
    publishedPorts: () => objects.forwarder.ports(),
    require(feature) {
      if (feature !== 'load' && feature !== 'upgrade --kubernetes-version') throw legacyClusterError(feature);
    },
    async check() {
      driver.check();
      return checkContainerSettings(context.spec);
    },
    delete: (down) => objects.remove(down),
    save: () => Promise.reject(legacyClusterError('save')),
    async upgrade(version) {
      // The nodes keep the release in their image, so only the Kubernetes version can change.
      if (version === undefined) throw legacyClusterError('upgrade');
      // The newest version of release 2.0.0 is 1.37. Its kubeadm would fail after the change has been recorded.
      if (isAtLeast(version, '1.38')) throw legacyClusterError(`Kubernetes ${version}`);
      await rerunBootstrap(await backend.bootNodes({}));
      await moveToVersion(options, context, await backend.finishStart(), version);
    },
    load: (sources, progress) => driver.load(sources, progress),
    listImages: () => Promise.reject(legacyClusterError('image')),
    tagImage: () => Promise.reject(legacyClusterError('image')),
    pruneImages: () => Promise.reject(legacyClusterError('image')),
    removeImages: () => Promise.reject(legacyClusterError('image')),
  };
}
