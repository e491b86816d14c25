import { advice, coxswain } from '../../base/advice.ts';
import { sleep, type Clock } from '../../base/clock.ts';
import { WorkloadsNotReadyError } from '../readiness/wait-for-pods.ts';
import { cannotRollBack, type CheckpointSummary, type ClusterAgents, type StartSummary } from './contracts.ts';
import { listImagesByNode, onAllNodes } from './on-all-nodes.ts';

/** An operator that keeps writing, such as a heartbeat in a status, must not keep a rollback from ending. */
const passesMax = 4;
/** The time for requests that were under way, and for operators, to write after a pass. */
const settleMs = 40;
const pollMsMin = 15;
const pollMsMax = 250;
/** How long to wait for workloads without any progress. */
const readyMs = 120_000;
/** kube-proxy can be configured not to report its progress, and a changed ConfigMap need not change a pod's files. */
const behindMs = 5_000;

export interface RollbackOptions {
  readonly clock: Clock;
  readonly progress: (detail: string) => void;
  /** Prints a line for the user. */
  readonly note: (text: string) => void;
  /** Keeps the images that were loaded under new names. The library's `reset` returns to a state that precedes them. */
  readonly keepsNewImages?: boolean;
}

/** Removes all differences from the checkpoint that it finds. Returns false if there were none but Events. */
async function runPass(agents: ClusterAgents, checkpoint: CheckpointSummary, clock: Clock): Promise<boolean> {
  const { objects } = agents;
  const volumes = await objects.listVolumes();
  const inspections = await onAllNodes(agents, (node) => node.inspect(checkpoint, volumes));
  const { hasChanges, podsToKill, podsToClear } = await objects.plan(inspections);
  const endingPods = [...podsToKill, ...podsToClear];
  // The kubelet would run preStop hooks and wait for grace periods, so the processes end before it learns anything.
  await onAllNodes(agents, (node) => node.killPods(endingPods));
  await onAllNodes(agents, (node) => node.clearPods(podsToClear));
  await objects.applyPlan();
  const hasChangedVolumes = inspections.some(({ changedVolumes }) => changedVolumes.length > 0);
  if (!hasChanges && !hasChangedVolumes && endingPods.length === 0) return false;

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
  await agents.images.restore(volumesId, await listImagesByNode(agents), { keepsNewImages });
  const summary = await agents.objects.startPods();
  await onAllNodes(agents, (node) => node.restorePodFiles(volumesId, summary.startingPods));
  await onAllNodes(agents, (node) => node.releaseStarts(summary.awaitedPods));
  await onAllNodes(agents, (node) => node.startControllers());
  return summary;
}

interface Pending {
  /** The rollback fails if these never become ready. */
  readonly workloads: readonly string[];
  readonly areNodesBehind: boolean;
}

async function findPending(agents: ClusterAgents): Promise<Pending> {
  const workloads = await agents.objects.listNotReady();
  if (workloads.length > 0) return { workloads, areNodesBehind: true };
  const expected = await agents.objects.nodeExpectations();
  const delays = await onAllNodes(agents, (node) => node.findDelays(expected));
  const silentPods = await agents.objects.describePods(delays.flatMap((delay) => delay.silentPods));
  return {
    workloads: silentPods.map((pod) => `${pod} (not listening on the port of its Service)`),
    areNodesBehind: delays.some(({ isBehind }) => isBehind),
  };
}

async function waitUntilReady(agents: ClusterAgents, { clock, progress }: RollbackOptions): Promise<void> {
  let fewestPending = Infinity;
  let progressAtMs = clock.monotonicMs();
  for (;;) {
    const { workloads, areNodesBehind } = await findPending(agents);
    if (workloads.length < fewestPending) {
      fewestPending = workloads.length;
      progressAtMs = clock.monotonicMs();
    }
    const waitedMs = clock.monotonicMs() - progressAtMs;
    if (workloads.length === 0 && (!areNodesBehind || waitedMs > behindMs)) return;
    if (waitedMs > readyMs) throw new WorkloadsNotReadyError(workloads);
    progress(`waiting for ${workloads[0] ?? 'kube-proxy and the kubelet'}`);
    await sleep(clock, Math.min(pollMsMin + waitedMs / 20, pollMsMax));
  }
}

/** Returns a running cluster to a checkpoint. It keeps no record of its own progress, so it can always be repeated. */
export async function rollBack(agents: ClusterAgents, name: string, options: RollbackOptions): Promise<void> {
  await onAllNodes(agents, (node) => node.checkSandboxes());
  const checkpoint = await agents.objects.select(name, [...agents.nodes.keys()].sort());
  options.progress('restoring objects and volumes');
  try {
    const { keptPods, reusablePods } = await restoreState(agents, checkpoint, options);
    if (keptPods.length > 0) options.note(`These pods keep running, with their memory: ${keptPods.join(', ')}`);
    await waitUntilReady(agents, options);
    await onAllNodes(agents, (node) => node.recordSandboxes(reusablePods));
  } finally {
    await onAllNodes(agents, (node) => node.end());
  }
}
