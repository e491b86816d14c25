import { randomUUID } from 'node:crypto';
import type { SnapshotOptions } from '../model/contracts/workload-cluster.ts';
import { cannotRestartPods, cannotSaveVolume, type CheckpointPlan, type ClusterAgents } from './contracts.ts';
import { listImagesByNode, onAllNodes } from './on-all-nodes.ts';
import { rollBack, type RollbackOptions } from './roll-back.ts';

type CheckpointOptions = SnapshotOptions & RollbackOptions;

async function removeUnusedCopies(agents: ClusterAgents): Promise<void> {
  const volumesIds = await agents.objects.listVolumesIds();
  await onAllNodes(agents, (node) => node.removeCopiesExcept(volumesIds));
  await agents.images.removeExcept(volumesIds);
}

/** The pods still need their files from it, so the next checkpoint removes those. */
async function discardUnlessCommitted(agents: ClusterAgents, volumesId: string): Promise<void> {
  const volumesIds = await agents.objects.listVolumesIds();
  if (volumesIds.includes(volumesId)) return;
  await onAllNodes(agents, (node) => node.discardCopies(volumesId));
  await agents.images.removeExcept(volumesIds);
}

async function requireOwnVolumes(agents: ClusterAgents, { volumes }: CheckpointPlan): Promise<void> {
  if (volumes.length === 0) return;
  await onAllNodes(agents, async (node, name) => {
    for (const { requiredBy, path } of await node.findForeignVolumes(volumes)) {
      if (requiredBy === undefined) continue;
      throw cannotSaveVolume(requiredBy, `${path} is not a data directory on the own disk of ${name}`);
    }
  });
}

/** The pods stay down until the session ends, and their objects keep the status that they had before. */
async function shutDownPods(agents: ClusterAgents, volumesId: string, restartPods: boolean): Promise<CheckpointPlan> {
  await onAllNodes(agents, (node) => node.stopControllers());
  await onAllNodes(agents, async (node, name) => {
    if (!(await node.holdStarts())) throw cannotRestartPods(name);
  });
  // No other pod can start now.
  const plan = await agents.objects.planCheckpoint(restartPods);
  await onAllNodes(agents, (node) => node.recordSandboxes(plan.podsToShutDown.flat()));
  for (const uids of plan.podsToShutDown) {
    await onAllNodes(agents, (node) => node.shutDownPods(volumesId, uids));
  }
  return plan;
}

/** Reads the objects and copies the volumes, while no pod can write to those. */
async function captureState(agents: ClusterAgents, volumesId: string, plan: CheckpointPlan): Promise<void> {
  try {
    const images = await listImagesByNode(agents);
    await agents.images.save(volumesId, images);
    await onAllNodes(agents, (node) => node.pausePods(plan.podsToPause));
    await onAllNodes(agents, (node) => node.prepareCopy(plan.volumes));
    await agents.objects.capture();
    await onAllNodes(agents, (node, name) =>
      node.copyVolumes(volumesId, plan, images[name]?.map(({ id }) => id) ?? []),
    );
  } catch (err) {
    // The partial copy may have filled the disk, to which the pods are about to write again.
    await discardUnlessCommitted(agents, volumesId);
    throw err;
  } finally {
    await onAllNodes(agents, (node) => node.resumePods());
  }
}

/** Resolves with true if it has shut pods down. */
async function saveCheckpoint(agents: ClusterAgents, name: string, options: CheckpointOptions): Promise<boolean> {
  const { restartPods = true, progress } = options;
  let plan = await agents.objects.planCheckpoint(restartPods);
  await requireOwnVolumes(agents, plan);
  const portsByNode = await onAllNodes(agents, (node) => node.listeningPorts());
  const volumesId = randomUUID();
  const shutsDown = plan.podsToShutDown.length > 0;
  if (shutsDown) {
    progress('shutting down pods');
    plan = await shutDownPods(agents, volumesId, restartPods);
  }
  progress('copying objects and volumes');
  await captureState(agents, volumesId, plan);
  try {
    await onAllNodes(agents, (node) => node.syncVolumes(volumesId));
    await agents.objects.commit(name, {
      restartPods,
      hasEmptyDirs: true,
      volumesId,
      nodes: [...agents.nodes.keys()].sort(),
      servedPorts: Object.fromEntries(portsByNode.flatMap((ports) => Object.entries(ports))),
    });
  } catch (err) {
    await discardUnlessCommitted(agents, volumesId);
    throw err;
  }
  await removeUnusedCopies(agents);
  return shutsDown;
}

/**
 * Takes a checkpoint. If that fails or is interrupted, the pods start again with their files, and an earlier
 * checkpoint with the same name stays whole.
 */
export async function takeCheckpoint(agents: ClusterAgents, name: string, options: CheckpointOptions): Promise<void> {
  try {
    // The first test starts in the same way as every later one.
    if (await saveCheckpoint(agents, name, options)) await rollBack(agents, name, options);
  } finally {
    await onAllNodes(agents, (node) => node.end());
  }
}

export async function deleteCheckpoint(agents: ClusterAgents, name: string): Promise<void> {
  await agents.objects.remove(name);
  await removeUnusedCopies(agents);
}
