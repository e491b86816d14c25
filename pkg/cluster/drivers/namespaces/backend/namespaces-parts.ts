/** What the service of a cluster works with, if its nodes are Linux namespaces. */
import { advice, coxswain } from '../../../../base/advice.ts';
import { buildInCluster } from '../../../builder/build-image.ts';
import type { BuildRequest, BuiltImage } from '../../../builder/build-request.ts';
import { openDockerEndpoint } from '../../../builder/docker-endpoint.ts';
import { removeFromEngine } from '../../../builder/prune-cache.ts';
import { CheckpointImages } from '../../../images/retention/checkpoint-images.ts';
import { imagePlaces } from '../../../images/store/cluster-images.ts';
import { ClusterError, notRunningError } from '../../../model/contracts/cluster-error.ts';
import { hostnameOfNode } from '../../../model/contracts/topology.ts';
import { cacheOf } from '../../../model/state/layout.ts';
import { finishClusterSetup } from '../../../modes/finish-setup.ts';
import type { ClusterParts } from '../../../service/cluster-service.ts';
import type { BackendContext } from '../../backend.ts';
import { withAgents } from './namespaces-checkpoints.ts';
import { namespacesImages } from './namespaces-images.ts';
import type { NamespacesOptions } from './options.ts';
import { clusterPruneAdvice, listUsersForPrune } from './prune-images.ts';
import { saveCluster } from './saved-clusters.ts';

/** Commands that use the tools of the root filesystem would fail with obscure errors. */
async function requireRootfs({ driver, stateDirectory }: NamespacesOptions): Promise<void> {
  if (!(await driver.hasLostRootfs())) return;
  const message = `the nodes' root filesystem in ${cacheOf(stateDirectory)} is damaged`;
  throw new ClusterError('bad-file', message, advice`run ${coxswain('start')} to build it again`);
}

/** Stopped nodes would keep their old images, so a change needs all nodes. */
function requireAllNodes({ driver }: NamespacesOptions): void {
  const stopped = driver.nodes().find(({ isUp }) => !isUp);
  if (stopped !== undefined) throw notRunningError(hostnameOfNode(stopped));
}

/** Makes a running cluster ready to be saved or forked. */
export async function prepareCopy(cluster: NamespacesOptions, context: BackendContext): Promise<void> {
  await requireRootfs(cluster);
  await namespacesImages(context, cluster.driver).settle();
}

async function build(cluster: NamespacesOptions, context: BackendContext, request: BuildRequest): Promise<BuiltImage> {
  // What would fail the load is reported before the build.
  requireAllNodes(cluster);
  const { stateDirectory, host, loadBuiltImage: load } = context;
  const advising = clusterPruneAdvice(stateDirectory);
  const built = await buildInCluster(request, { ...host, stateDirectory, load }).catch(async (err: unknown) => {
    // This looks at every file, and the load of a successful build does that anyway.
    await requireRootfs(cluster);
    throw err;
  });
  const pruneAdvice = await advising;
  if (pruneAdvice !== undefined) host.progress.note(pruneAdvice);
  return built;
}

export function namespacesParts(cluster: NamespacesOptions, context: BackendContext): ClusterParts {
  const { driver, stateDirectory } = cluster;
  const target = { ...context.host, stateDirectory };
  return {
    async images(use) {
      if (use === 'change') {
        await requireRootfs(cluster);
        requireAllNodes(cluster);
      }
      return namespacesImages(context, driver);
    },
    listImageUsers: () => listUsersForPrune(stateDirectory),
    withAgents(use) {
      const images = new CheckpointImages(imagePlaces(stateDirectory), (restoration) =>
        namespacesImages(context, driver).restoreNames(restoration),
      );
      return withAgents({ nodes: driver.nodes(), images }, use);
    },
    async finishSetup() {
      if (!driver.nodes().some((node) => node.isPaused)) await finishClusterSetup(cluster);
    },
    async save(file) {
      await prepareCopy(cluster, context);
      return saveCluster(cluster, file);
    },
    builder: {
      build: (request) => build(cluster, context, request),
      open: (cacheBytesMax) => openDockerEndpoint(target, cacheBytesMax),
      forgetImages: (names, cacheBytesMax) => removeFromEngine(target, names, cacheBytesMax),
    },
  };
}
