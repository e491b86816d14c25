import { randomUUID } from 'node:crypto';
import type { ClusterAgents } from './contracts.ts';
import { onAllNodes } from './on-all-nodes.ts';

async function removeUnusedCopies(agents: ClusterAgents): Promise<void> {
  const volumesIds = await agents.objects.listVolumesIds();
  await onAllNodes(agents, (node) => node.removeCopiesExcept(volumesIds));
}

/** Reads the objects and copies the volumes, while all pods that can write to those are paused. */
async function captureState(agents: ClusterAgents, volumesId: string): Promise<void> {
  const volumes = await agents.objects.listVolumes();
  const pods = volumes.flatMap((volume) => volume.pods);
  try {
    await onAllNodes(agents, (node) => node.pausePods(pods));
    await agents.objects.capture();
    await onAllNodes(agents, (node) => node.copyVolumes(volumesId, volumes));
  } finally {
    await onAllNodes(agents, (node) => node.resume());
  }
}

/** Takes a checkpoint. If that fails or is interrupted, an earlier checkpoint with the same name stays whole. */
export async function takeCheckpoint(agents: ClusterAgents, name: string): Promise<void> {
  const volumesId = randomUUID();
  try {
    const portsByNode = await onAllNodes(agents, (node) => node.listeningPorts());
    await captureState(agents, volumesId);
    await onAllNodes(agents, (node) => node.syncVolumes(volumesId));
    await agents.objects.commit(name, {
      volumesId,
      nodes: [...agents.nodes.keys()].sort(),
      servedPorts: Object.fromEntries(portsByNode.flatMap((ports) => Object.entries(ports))),
    });
  } finally {
    await removeUnusedCopies(agents);
  }
}

export async function deleteCheckpoint(agents: ClusterAgents, name: string): Promise<void> {
  await agents.objects.remove(name);
  await removeUnusedCopies(agents);
}
