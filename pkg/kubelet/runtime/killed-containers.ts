// When a sandbox ends, the runtime can report the exits of its containers first. A restart at that moment would fail,
// and count as another crash. So the kubelet waits briefly, and checks the sandbox again.
import type { PodActions } from '../pod/actions.ts';
import { latestContainer, type PodRuntimeState, type RuntimeContainer } from '../pod/runtime-state.ts';

/** The period of upstream's relists, so a restart is about as late as it can be there. */
const settleMs = 1000;
const exitCodeOfSigkill = 137;

function mayHaveDiedWithSandbox({ state, exitCode, reason, isReplaced }: RuntimeContainer): boolean {
  return state === 'CONTAINER_EXITED' && exitCode === exitCodeOfSigkill && reason !== 'OOMKilled' && !isReplaced;
}

/** Returns the containers that were killed from outside, and are about to restart in the present sandbox. */
export function killedContainers(actions: PodActions, state: PodRuntimeState): readonly RuntimeContainer[] {
  if (actions.createSandbox) return [];
  return [...actions.initToStart, ...actions.containersToStart]
    .flatMap(({ name }) => latestContainer(state, name) ?? [])
    .filter(mayHaveDiedWithSandbox);
}

/** Returns how long the runtime may still need to report that the sandbox of these containers has ended. */
export function settleDelayMs(killed: readonly RuntimeContainer[], nowMs: number): number {
  const delays = killed.map(({ finishedAtNs }) => Math.ceil(finishedAtNs / 1e6 + settleMs - nowMs));
  // An exit in the future means that the clock was set back.
  return Math.max(0, ...delays.filter((delayMs) => delayMs <= 2 * settleMs));
}
