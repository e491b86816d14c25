import { type Clock, sleep } from '../../base/clock.ts';
import type { FileSetId, PendingBoot } from '../../kubelet/contracts/rollback-calls.ts';
import { WorkloadsNotReadyError } from '../readiness/wait-for-pods.ts';
import type { ClusterAgents } from './contracts.ts';
import { onAllNodes } from './on-all-nodes.ts';

const pollMsMin = 15;
const pollMsMax = 250;
/** How long to wait for workloads without any progress. */
export const readyMs = 120_000;
/** kube-proxy can be configured not to report its progress, and a changed ConfigMap need not change a pod's files. */
const behindMs = 5_000;

export interface WaitOptions {
  readonly clock: Clock;
  readonly progress: (detail: string) => void;
}

export interface Stall {
  /** The files that were there when a container exited. */
  readonly suspects: readonly FileSetId[];
  /** The files of the pods that are not ready. */
  readonly unreadyFiles: readonly FileSetId[];
  /** Whether all that is not ready is a pod whose container has exited. */
  readonly areOthersReady: boolean;
  /** The time since the last progress. It is infinite if a pod has failed for good. */
  readonly waitedMs: number;
}

/** Returns the saved files that are to blame, or none in order to go on waiting. */
export type Judge = (stall: Stall) => readonly FileSetId[];

interface Pending {
  /** The rollback fails if these never become ready. */
  readonly workloads: readonly string[];
  readonly areNodesBehind: boolean;
}

async function listBoots(agents: ClusterAgents, awaitsAll: boolean): Promise<readonly PendingBoot[]> {
  return (await onAllNodes(agents, (node) => node.listPendingBoots(awaitsAll))).flat();
}

async function findPending(agents: ClusterAgents, allBoots: readonly PendingBoot[]): Promise<Pending> {
  const boots = allBoots.filter(({ isComplete }) => !isComplete);
  const workloads = await agents.objects.listNotReady();
  if (workloads.length > 0) return { workloads, areNodesBehind: true };
  if (boots.length > 0) {
    const pods = await agents.objects.describePods(boots.map(({ uid }) => uid));
    return { workloads: pods.map((pod) => `${pod} (starting with its files)`), areNodesBehind: true };
  }
  const expected = await agents.objects.nodeExpectations();
  const delays = await onAllNodes(agents, (node) => node.findDelays(expected));
  const silentPods = await agents.objects.describePods(delays.flatMap((delay) => delay.silentPods));
  return {
    workloads: silentPods.map((pod) => `${pod} (not listening on the port of its Service)`),
    areNodesBehind: delays.some(({ isBehind }) => isBehind),
  };
}

async function describeStall(
  agents: ClusterAgents,
  boots: readonly PendingBoot[],
  workloads: readonly string[],
  waitedMs: number,
): Promise<Stall> {
  const names = await agents.objects.describePods(boots.map(({ uid }) => uid));
  const isOf = (workload: string, index: number): boolean => workload.startsWith(`${names[index]} `);
  const unready = boots.filter((boot, index) => !boot.isComplete || workloads.some((each) => isOf(each, index)));
  const arePodsOnly = workloads.every((workload) => boots.some((_, index) => isOf(workload, index)));
  return {
    suspects: unready.flatMap(({ suspects }) => suspects),
    unreadyFiles: unready.flatMap(({ fileSets }) => fileSets),
    areOthersReady: arePodsOnly && unready.every(({ suspects }) => suspects.length > 0),
    waitedMs,
  };
}

/**
 * Waits until all is ready that was ready in the checkpoint. With a judge, it also waits until each program has started,
 * and returns early with the files that the judge blames.
 */
export async function waitUntilReady(
  agents: ClusterAgents,
  { clock, progress }: WaitOptions,
  judge?: Judge,
): Promise<readonly FileSetId[]> {
  let fewestPending = Infinity;
  let progressAtMs = clock.monotonicMs();
  for (;;) {
    const boots = await listBoots(agents, judge !== undefined);
    let pending: Pending;
    try {
      pending = await findPending(agents, boots);
    } catch (err) {
      const blamed = judge?.(await describeStall(agents, await listBoots(agents, true), [], Infinity)) ?? [];
      if (blamed.length === 0) throw err;
      return blamed;
    }
    const { workloads, areNodesBehind } = pending;
    if (workloads.length < fewestPending) {
      fewestPending = workloads.length;
      progressAtMs = clock.monotonicMs();
    }
    const waitedMs = clock.monotonicMs() - progressAtMs;
    if (workloads.length === 0 && (!areNodesBehind || waitedMs > behindMs)) return [];
    const blamed = judge?.(await describeStall(agents, boots, workloads, waitedMs)) ?? [];
    if (blamed.length > 0) return blamed;
    if (waitedMs > readyMs) throw new WorkloadsNotReadyError(workloads);
    progress(`waiting for ${workloads[0] ?? 'kube-proxy and the kubelet'}`);
    await sleep(clock, Math.min(pollMsMin + waitedMs / 20, pollMsMax));
  }
}
