import { randomUUID } from 'node:crypto';
import type { SnapshotOptions } from '../../cluster-model/contracts/workload-cluster.ts';
import { cannotRestartPods, type ClusterAgents } from './contracts.ts';
import { onAllNodes } from './on-all-nodes.ts';
import { rollBack, type RollbackOptions } from './roll-back.ts';

type CheckpointOptions = SnapshotOptions & RollbackOptions;

async function removeUnusedCopies(agents: ClusterAgents): Promise<void> {
  const volumesIds = await agents.objects.listVolumesIds();
  await onAllNodes(agents, (node) => node.removeCopiesExcept(volumesIds));
}

/** Reads the objects and copies the volumes, while all pods that can write to those are paused. */
async function captureState(agents: ClusterAgents, volumesId: string, { note }: CheckpointOptions): Promise<void> {
  const volumes = await agents.objects.listVolumes();
  const pods = volumes.flatMap((volume) => volume.pods);
  try {
    await onAllNodes(agents, (node) => node.pausePods(pods));
    await agents.objects.capture();
    await onAllNodes(agents, async (node, name) => {
      for (const directory of (await node.copyVolumes(volumesId, volumes)) ?? []) {
        note(`A rollback will not restore ${directory} on ${name}, because this cluster has not provisioned it.`);
      }
    });
  } catch (err) {
    // The partial copy may have filled the disk, to which the pods are about to write again.
    await removeUnusedCopies(agents);
    throw err;
  } finally {
    await onAllNodes(agents, (node) => node.resume());
  }
}

async function saveCheckpoint(agents: ClusterAgents, name: string, options: CheckpointOptions): Promise<void> {
  const volumesId = randomUUID();
  try {
    const portsByNode = await onAllNodes(agents, (node) => node.listeningPorts());
    await captureState(agents, volumesId, options);
    await onAllNodes(agents, (node) => node.syncVolumes(volumesId));
    await agents.objects.commit(name, {
      volumesId,
      ...(options.restartPods === true && { restartPods: true }),
      nodes: [...agents.nodes.keys()].sort(),
      servedPorts: Object.fromEntries(portsByNode.flatMap((ports) => Object.entries(ports))),
    });
  } finally {
    await removeUnusedCopies(agents);
  }
}

/** Takes a checkpoint. If that fails or is interrupted, an earlier checkpoint with the same name stays whole. */
export async function takeCheckpoint(agents: ClusterAgents, name: string, options: CheckpointOptions): Promise<void> {
  if (options.restartPods !== true) return saveCheckpoint(agents, name, options);
  await onAllNodes(agents, async (node, nodeName) => {
    if (!(await node.canHoldStarts())) throw cannotRestartPods(nodeName);
  });
  await saveCheckpoint(agents, name, options);
  // The first test starts from the same state as every later one.
  await rollBack(agents, name, options);
}

export async function deleteCheckpoint(agents: ClusterAgents, name: string): Promise<void> {
  await agents.objects.remove(name);
  await removeUnusedCopies(agents);
}
