import { isSidecar } from '../../api/pod.ts';
import { afterExit } from '../../api/restart-rules.ts';
import type { Container, ContainerStatus, Pod } from '../../generated/types/core-v1.ts';

export type PodPhase = 'Pending' | 'Running' | 'Succeeded' | 'Failed';

export interface PhaseFacts {
  /** Whether no container will restart, regardless of restart policy. */
  readonly isTerminal: boolean;
  /** Whether a container has started after the init containers. */
  readonly isInitialized: boolean;
  /** Whether a waiting container restarts regardless of its policy, such as after an image change. */
  readonly isRestarting?: boolean;
  /** Whether all containers are about to restart for a RestartAllContainers rule. */
  readonly restartsAll?: boolean;
}

interface Exit {
  readonly exitCode: number;
  /** Whether the container waits for its next start. */
  readonly isWaiting: boolean;
  readonly startsAgain: boolean;
}

/** The state of a container. `waiting` means that it has never run. */
type Activity = 'unknown' | 'waiting' | 'running' | Exit;

const isExit = (activity: Activity): activity is Exit => typeof activity === 'object';

/** Computes the pod's phase from the statuses of its containers, of which some may be missing. */
export function podPhase(
  pod: Pod,
  statuses: readonly ContainerStatus[],
  { isTerminal, isInitialized, isRestarting = false, restartsAll = false }: PhaseFacts,
): PodPhase {
  const { initContainers = [], containers } = pod.spec;
  const statusOf = ({ name }: Container): ContainerStatus | undefined => statuses.find((one) => one.name === name);
  const activityOf = (container: Container): Activity => {
    const found = activity(pod, container, statusOf(container));
    return isExit(found) && (restartsAll || (isRestarting && found.isWaiting))
      ? { ...found, startsAgain: true }
      : found;
  };
  const init = initContainers.filter((container) => !isSidecar(container)).map(activityOf);
  if (init.some((one) => isExit(one) && one.exitCode !== 0 && !one.startsAgain)) return 'Failed';
  const sidecars = initContainers.filter(isSidecar);
  const isStarting = !isInitialized && sidecars.some((sidecar) => waitsForStart(statusOf(sidecar)));
  if (isStarting || !init.every(isExit)) return 'Pending';
  const main = containers.map(activityOf);
  const all = [...main, ...sidecars.map(activityOf)];
  if (all.includes('waiting') || all.includes('unknown')) return 'Pending';
  if (all.includes('running')) return 'Running';
  const exits = main.filter(isExit);
  if (exits.length === 0) return 'Pending';
  if (!isTerminal && exits.some(({ startsAgain }) => startsAgain)) return 'Running';
  return exits.every(({ exitCode, isWaiting }) => exitCode === 0 && !isWaiting) ? 'Succeeded' : 'Failed';
}

function activity(pod: Pod, container: Container, status: ContainerStatus | undefined): Activity {
  const { running, terminated, waiting } = status?.state ?? {};
  if (running !== undefined) return 'running';
  if (terminated === undefined && waiting === undefined) return 'unknown';
  const ended = terminated ?? status?.lastState?.terminated;
  if (ended === undefined) return 'waiting';
  const exitCode = ended.exitCode ?? 0;
  return { exitCode, isWaiting: terminated === undefined, startsAgain: afterExit(pod, container, exitCode) !== 'stay' };
}

/** Whether a sidecar has never started. */
function waitsForStart(status: ContainerStatus | undefined): boolean {
  const { running, terminated, waiting } = status?.state ?? {};
  if (status === undefined || terminated !== undefined) return false;
  if (running !== undefined) return status.started !== true;
  return waiting === undefined || status.lastState?.terminated === undefined;
}
