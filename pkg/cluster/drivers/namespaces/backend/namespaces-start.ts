/** What `NamespacesBackend.finishStart` does once the nodes are ready. */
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
import type { BackendContext, StartRequest } from '../../backend.ts';
import { namespacesImages } from './namespaces-images.ts';
import { syncFiles } from './sandbox-files.ts';

/** One start of a cluster in Linux namespaces. */
interface NamespacesStart {
  readonly cluster: NamespacesOptions;
  readonly context: BackendContext;
  readonly request: StartRequest;
  readonly wasRunning: boolean;
}

/** Whether a start that has booted the nodes must also move the control plane and the add-ons to this build. */
export async function needsUpgrade(
  { cluster, request }: NamespacesStart,
  nodes: readonly ClusterNode[],
): Promise<boolean> {
  const mayHaveSavedDisks = request.plan === 'restore' || request.plan === 'reset';
  return mayHaveSavedDisks ? cluster.mode.runsOtherBuild(cluster, nodes) : request.needsUpgrade === true;
}

/** Drains and removes the workers that the user no longer wants. */
export async function removeSurplusWorkers(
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
  const untaint = (): Promise<void> => {
    const client = connectAdmin(cluster);
    return untaintControlPlanes(client).finally(() => client.close());
  };
  const left = context.spec.workers;
  await removeWorkers({ control, workers: driver.surplus, left, untaint, powerOff, remove, progress });
}

async function printNotices(start: NamespacesStart, nodes: readonly ClusterNode[]): Promise<void> {
  const { mode } = start.cluster;
  const { changes } = start.request;
  const { print } = start.context.host;
  const mayBeOlder = start.wasRunning && changes.kubernetesVersion === undefined;
  if (mayBeOlder && (await mode.runsOtherBuild(start.cluster, nodes))) {
    print(advice`The cluster runs another build of Coxswain. Run ${coxswain('upgrade')} to upgrade it.`);
  }
}

/** Completes the work on images and the build engine, and resolves when the cluster would survive a power cut. */
export async function settleFiles(start: NamespacesStart, nodes: readonly ClusterNode[]): Promise<void> {
  const { cluster, context } = start;
  await cluster.driver.finishSharing();
  await namespacesImages(context, cluster.driver).settle();
  await reopenDockerEndpoint({ ...context.host, stateDirectory: context.stateDirectory });
  await printNotices(start, nodes);
  await syncFiles(context.stateDirectory);
}
