import { advice, coxswain } from '../../base/advice.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import type { FileSetId } from '../../kubelet/contracts/rollback-calls.ts';
import { cannotRollBack, type CheckpointSummary, type ClusterAgents, type StartSummary } from './contracts.ts';
import { findLateFiles } from './find-late-files.ts';
import { listImagesByNode, onAllNodes } from './on-all-nodes.ts';
import { type Judge, type WaitOptions, waitUntilReady } from './wait-until-ready.ts';

/** An operator that keeps writing, such as a heartbeat in a status, must not keep a rollback from ending. */
const passesMax = 4;
/** The time for requests that were under way, and for operators, to write after a pass. */
const settleMs = 40;

export interface RollbackOptions extends WaitOptions {
  /** Prints a line for the user. */
  readonly note: (text: string) => void;
  /** Keeps the images that were loaded under new names. The library's `reset` returns to a state that precedes them. */
  readonly keepsNewImages?: boolean;
}

/** Removes all differences from the checkpoint that it finds. Returns false if there were none but Events. */
async function runPass(agents: ClusterAgents, checkpoint: CheckpointSummary, clock: Clock): Promise<boolean> {
  const { objects } = agents;
  const volumeUse = await objects.listVolumes();
  const inspections = await onAllNodes(agents, (node) => node.inspect(checkpoint, volumeUse));
  const { hasChanges, podsToKill, podsToClear, losingSandbox } = await objects.plan(inspections);
  // The kubelet would run preStop hooks and wait for grace periods, so the processes end before it learns anything.
  await onAllNodes(agents, (node) => node.killPods(podsToKill));
  await onAllNodes(agents, (node) => node.clearPods(podsToClear, losingSandbox));
  await objects.applyPlan();
  const hasChangedVolumes = inspections.some(({ changedVolumes }) => changedVolumes.length > 0);
  if (!hasChanges && !hasChangedVolumes && podsToKill.length + podsToClear.length === 0) return false;

  const restored = onAllNodes(agents, async (node, name) => {
    await node.waitForRemoval(podsToKill);
    const changedVolumes = inspections.find((inspection) => inspection.node === name)?.changedVolumes ?? [];
    await node.restoreVolumes(checkpoint.volumesId, changedVolumes);
  });
  await Promise.all([restored, sleep(clock, settleMs)]);
  return true;
}

async function restoreState(
  agents: ClusterAgents,
  checkpoint: CheckpointSummary,
  lateFiles: readonly FileSetId[],
  { clock, keepsNewImages = false }: RollbackOptions,
): Promise<StartSummary> {
  const stopped = await onAllNodes(agents, (node) => node.stopControllers());
  if (!stopped.includes(true)) {
    throw cannotRollBack(
      'kube-controller-manager is not running',
      advice`run ${coxswain('start')}, and roll back again`,
    );
  }
  await onAllNodes(agents, (node) => node.holdStarts());
  for (let pass = 1; pass <= passesMax; pass++) {
    if (!(await runPass(agents, checkpoint, clock))) break;
  }
  const { volumesId } = checkpoint;
  await onAllNodes(agents, (node) => node.restoreIdleVolumes(volumesId));
  await agents.images.restore(volumesId, await listImagesByNode(agents), { keepsNewImages });
  const summary = await agents.objects.startPods();
  await onAllNodes(agents, (node) => node.restorePodFiles(checkpoint, summary.startingPods));
  await onAllNodes(agents, (node) => node.releaseStarts(volumesId, summary, lateFiles));
  await onAllNodes(agents, (node) => node.startControllers());
  return summary;
}

async function selectCheckpoint(agents: ClusterAgents, name: string): Promise<CheckpointSummary> {
  await onAllNodes(agents, (node) => node.checkSandboxes());
  return agents.objects.select(name, [...agents.nodes.keys()].sort());
}

async function noteLateFiles(
  agents: ClusterAgents,
  lateFiles: readonly FileSetId[],
  { note }: RollbackOptions,
): Promise<void> {
  if (lateFiles.length === 0) return;
  const pods = await agents.objects.describePods([...new Set(lateFiles.map((id) => id.replace(/\/.*/, '')))]);
  note(`These start only with fresh files, so they get their saved files after each start: ${pods.join(', ')}`);
}

/** Returns a running cluster to a checkpoint. It keeps no record of its own progress, so it can always be repeated. */
export async function rollBack(agents: ClusterAgents, name: string, options: RollbackOptions): Promise<void> {
  let checkpoint = await selectCheckpoint(agents, name);
  const { volumesId } = checkpoint;
  let start: StartSummary | undefined;
  const boot = async (lateFiles: readonly FileSetId[], judge?: Judge): Promise<readonly FileSetId[]> => {
    const isFirst = start === undefined;
    if (!isFirst) checkpoint = await selectCheckpoint(agents, name);
    options.progress(isFirst ? 'restoring objects and volumes' : 'finding the containers that need fresh files');
    start = await restoreState(agents, checkpoint, lateFiles, options);
    if (isFirst && start.keptPods.length > 0) {
      options.note(`These pods keep running, with their memory: ${start.keptPods.join(', ')}`);
    }
    return waitUntilReady(agents, options, judge);
  };
  try {
    const recorded = await onAllNodes(agents, (node) => node.readLateFiles(volumesId));
    if (recorded.every((lateFiles) => lateFiles !== undefined)) {
      await boot(recorded.flat());
    } else {
      const lateFiles = await findLateFiles(boot, options.clock);
      await onAllNodes(agents, (node) => node.writeLateFiles(volumesId, lateFiles));
      await noteLateFiles(agents, lateFiles, options);
    }
    await onAllNodes(agents, (node) => node.finishBoots());
    await onAllNodes(agents, (node) => node.recordSandboxes(start?.reusablePods ?? []));
  } finally {
    await onAllNodes(agents, (node) => node.end());
  }
}
