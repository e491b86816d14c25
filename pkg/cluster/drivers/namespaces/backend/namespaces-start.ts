/** The steps that start the nodes of a cluster in Linux namespaces. */
import { advice, coxswain } from '../../../../base/advice.ts';
import { must } from '../../../../base/assert.ts';
import { connectAdmin } from '../../../readiness/admin-client.ts';
import { untaintControlPlanes } from '../../../modes/kubeadm/control-planes.ts';
import { removeWorkers } from '../../../modes/kubeadm/remove-workers.ts';
import { reopenDockerEndpoint } from '../../../builder/docker-endpoint.ts';
import type { ClusterNode } from '../../../model/contracts/node.ts';
import { isControlPlane } from '../../../model/contracts/topology.ts';
import { stopWorkloads } from '../../../modes/shutdown/stop-workloads.ts';
import type { NamespacesOptions } from './options.ts';
import type { BackendContext, StartedCluster, StartRequest } from '../../backend.ts';
import { stepRunner } from '../../../host/step-runner.ts';
import { sandboxOf } from '../../../model/state/layout.ts';
import { type BootedNodes, bootNodes, type Bootstrap, startKubernetes } from '../../../modes/bootstrap.ts';
import { workloadsNotReady } from '../../../readiness/wait-for-pods.ts';
import { finishInterruptedShutdown, versionsOfNodes } from '../../start-nodes.ts';
import { requireServices } from '../require-services.ts';
import { provideDisks, type ProvidedDisks } from './namespaces-disks.ts';
import { namespacesImages } from './namespaces-images.ts';
import { syncFiles } from './sandbox-files.ts';

/** One start of a cluster in Linux namespaces. */
interface NamespacesStart {
  readonly cluster: NamespacesOptions;
  readonly context: BackendContext;
  readonly request: StartRequest;
  /** Only a fork calls this. */
  readonly openSource: () => Promise<NamespacesOptions>;
}

async function boot({ cluster, context, request }: NamespacesStart, disks: ProvidedDisks): Promise<BootedNodes> {
  const { driver, mode, stateDirectory } = cluster;
  await finishInterruptedShutdown(cluster);
  const options = {
    ...cluster,
    hasImages: request.hasImages === true || disks.hasImages,
    // Nodes that have disks, such as restored ones, have their keys too.
    earlyKeyCount: driver.exists ? 0 : mode.earlyKeyCount,
    etcdRecovery: request.recoversEtcd === true ? context.host.print : undefined,
  };
  const startedMs = Date.now();
  const booted = await bootNodes(options, (images, detail) => driver.up(images, detail, cluster.shutDown));
  await requireServices(sandboxOf(stateDirectory), driver.network, startedMs);
  return booted;
}

/**
 * Moves the control plane and the add-ons to this build, if they are those of another. That may repair the workloads,
 * so it returns those that are still not ready.
 */
async function upgradeComponents(
  { cluster, request }: NamespacesStart,
  bootstrap: Bootstrap,
  notReady: StartedCluster['notReady'],
): Promise<StartedCluster['notReady']> {
  const { driver, mode } = cluster;
  const mayHaveSavedDisks = request.plan === 'restore' || request.plan === 'reset';
  const isOutdated = mayHaveSavedDisks ? await mode.runsOtherBuild(cluster, driver.nodes()) : request.needsUpgrade;
  if (isOutdated !== true) return notReady;
  await mode.upgradeComponents(cluster, driver.nodes());
  return notReady && workloadsNotReady(bootstrap.waitUntilReady());
}

/** Drains and removes the workers that the user no longer wants. */
async function removeSurplusWorkers(
  { cluster, context }: NamespacesStart,
  nodes: readonly ClusterNode[],
): Promise<void> {
  const { driver } = cluster;
  const { progress, print } = context.host;
  const control = must(nodes.find(isControlPlane), 'a cluster that has started has a control plane');
  const powerOff = async (node: ClusterNode): Promise<void> => {
    // A drain leaves the pods of DaemonSets and static pods.
    if (node.isUp) await stopWorkloads([node], { ...cluster, print });
    await node.powerOff();
  };
  const remove = async (node: ClusterNode): Promise<void> => {
    // Otherwise a power cut could bring its Node object back.
    await cluster.mode.objectsInMemory?.flush();
    await driver.remove(node);
  };
  const untaint = async (): Promise<void> => {
    using client = connectAdmin(cluster.stateDirectory, cluster.clock);
    await untaintControlPlanes(client);
  };
  const left = context.spec.workers;
  await removeWorkers({ control, workers: driver.surplus, left, untaint, powerOff, remove, progress });
}

async function warnOfOtherBuild({ cluster, context, request }: NamespacesStart): Promise<void> {
  if (request.changes.kubernetesVersion !== undefined) return;
  if (!(await cluster.mode.runsOtherBuild(cluster, cluster.driver.nodes()))) return;
  context.host.print(advice`The cluster runs another build of Coxswain. Run ${coxswain('upgrade')} to upgrade it.`);
}

/** Completes the work on images and the build engine, and resolves when the cluster would survive a power cut. */
async function settleFiles({ cluster, context }: NamespacesStart): Promise<void> {
  await cluster.driver.finishSharing();
  await namespacesImages(context, cluster.driver).settle();
  await reopenDockerEndpoint({ ...context.host, stateDirectory: context.stateDirectory });
  await syncFiles(context.stateDirectory);
}

/** Each step is idempotent, so a second run completes whatever is missing. */
async function runSteps(start: NamespacesStart): Promise<StartedCluster> {
  const { cluster, context, request, openSource } = start;
  const { driver, stateDirectory, signal } = cluster;
  const step = stepRunner(stateDirectory, signal);
  const wasRunning = request.plan === 'start' && driver.hasSandbox;

  const disks = await step(() => provideDisks(cluster, context, request, openSource));
  const booted = await step(() => boot(start, disks));
  using bootstrap = cluster.mode.bootstrap(cluster, booted);
  const notReadyAtFirst = await startKubernetes(bootstrap, step);
  await step(() => removeSurplusWorkers(start, booted.nodes));
  const notReady = await step(() => upgradeComponents(start, bootstrap, notReadyAtFirst));
  const versions = await versionsOfNodes(context, bootstrap);
  if (wasRunning) await warnOfOtherBuild(start);
  await step(() => settleFiles(start));

  const { dashboardUrl, notice } = driver.network;
  return { nodes: driver.nodes(), notReady, versions, actual: disks.settings, dashboardUrl, notice };
}

/** A start trusts the build of the nodes that the user's clusters share. Only a failure makes it look for damage. */
export async function startNodes(start: NamespacesStart): Promise<StartedCluster> {
  const { driver, signal } = start.cluster;
  const attempt = (): Promise<StartedCluster> => runSteps(start).finally(() => driver.finishSharing());
  try {
    return await attempt();
  } catch (err) {
    if (signal?.aborted === true) throw err;
    await driver.verifyTrees('now');
    if (!driver.hasLostTrees) throw err;
    start.context.host.print("Warning: the nodes' software in the cache is damaged, so it is built again");
    return attempt();
  }
}
