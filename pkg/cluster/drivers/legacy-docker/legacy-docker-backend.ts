import { isAtLeast } from '../../../base/kubernetes-version.ts';
import { legacyClusterError } from '../../../cluster-model/contracts/driver-features.ts';
import type { EngineObjects } from '../docker/engine-objects.ts';
import { LegacyDriver } from './legacy-driver.ts';
import { withoutGoneCas } from '../../../host/host-paths.ts';
import { specOfNodes } from '../../../cluster-model/settings/cluster-spec.ts';
import type { BackendContext, ClusterBackend } from '../backend.ts';
import { checkContainerSettings } from '../docker/docker-backend.ts';
import { kubeadmMode } from '../../modes/kubeadm/kubeadm-mode.ts';
import { bringUpOptions, fixedNodeOperations, moveToVersion, repairNodes } from '../start-nodes.ts';

/** Runs a Docker cluster of release 1.36.0 or 2.0.0, which has a container for each node. */
export function legacyDockerBackend(context: BackendContext, objects: EngineObjects): ClusterBackend {
  const { spec } = withoutGoneCas(context.spec);
  const driver = new LegacyDriver({ ...context.host, stateDirectory: context.stateDirectory, spec }, objects);
  // The containers have their images.
  const options = { ...bringUpOptions(context, driver, kubeadmMode), hasImages: true };
  const operations = fixedNodeOperations(options, context);
  return {
    ...operations,
    async status() {
      const status = await operations.status();
      const unrecorded = { ...status.unrecorded, ...specOfNodes(status.nodes), apiPort: driver.hostPort };
      // The port is a part of the control plane's container, so it cannot change even while that is stopped.
      return { ...status, holdsApiPort: true, unrecorded };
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
      await moveToVersion(options, context, await repairNodes(options, context), version);
    },
    load: (sources, progress) => driver.load(sources, progress),
    listImages: () => Promise.reject(legacyClusterError('image')),
    tagImage: () => Promise.reject(legacyClusterError('image')),
    pruneImages: () => Promise.reject(legacyClusterError('image')),
    removeImages: () => Promise.reject(legacyClusterError('image')),
  };
}
