import { isSidecar } from '../../api/pod.ts';
import type { ContainerState, ContainerStateTerminated, ContainerStatus, Pod } from '../../generated/types/core-v1.ts';

/** The limit for all termination messages of a pod, so that its status stays within etcd's size limit. */
const messageBytesMax = 12 * 1024;

/** The state of a container whose exit was not observed. It may have failed. */
export const unknownEnd: ContainerState = {
  terminated: {
    exitCode: 137,
    reason: 'ContainerStatusUnknown',
    message: 'The container could not be located when the pod was terminated',
  },
};

/** The end of a running container that has disappeared from the runtime. */
export const lostEnd: ContainerStateTerminated = {
  exitCode: 137,
  reason: 'ContainerStatusUnknown',
  message: 'The container could not be located when the pod was deleted.  The container used to be Running',
};

const hasRun = ({ state, lastState }: ContainerStatus): boolean =>
  state?.waiting === undefined || lastState?.terminated !== undefined;

/**
 * Returns the container statuses of a terminated pod. A waiting container that could have started counts as failed.
 * Those after an unfinished init container could not have started, and are unchanged.
 */
export function endedStatuses(
  pod: Pod,
  { init, main }: { readonly init: readonly ContainerStatus[]; readonly main: readonly ContainerStatus[] },
): { readonly init: readonly ContainerStatus[]; readonly main: readonly ContainerStatus[] } {
  const end = (status: ContainerStatus): ContainerStatus =>
    status.state?.terminated === undefined ? { ...status, state: unknownEnd } : status;
  const started = Math.max(1, init.findLastIndex(hasRun) + 1);
  return {
    init: init.map((status, index) => (index < started ? end(status) : status)),
    main: isInitialized(pod, init, main) ? main.map(end) : main,
  };
}

function isInitialized(pod: Pod, init: readonly ContainerStatus[], main: readonly ContainerStatus[]): boolean {
  const last = init.at(-1);
  if (last === undefined || main.some(hasRun)) return true;
  const container = pod.spec.initContainers?.find(({ name }) => name === last.name);
  if (container !== undefined && isSidecar(container))
    return last.state?.running !== undefined && last.started === true;
  return [last.state, last.lastState].some((state) => state?.terminated?.exitCode === 0);
}

/** Truncates each container's termination message to an equal share of the limit. */
export function withBoundedMessages(pod: Pod, statuses: readonly ContainerStatus[]): readonly ContainerStatus[] {
  const { containers, initContainers = [], ephemeralContainers = [] } = pod.spec;
  const bytesMax = Math.floor(
    messageBytesMax / (containers.length + initContainers.length + ephemeralContainers.length),
  );
  const bounded = (state: ContainerState | undefined): ContainerState | undefined => {
    const message = state?.terminated?.message;
    if (message === undefined || Buffer.byteLength(message) <= bytesMax) return state;
    // Do not split a character.
    const start = new TextDecoder().decode(Buffer.from(message).subarray(0, bytesMax), { stream: true });
    return { terminated: { ...state?.terminated, message: start } } as ContainerState;
  };
  return statuses.map((status) => {
    const [state, lastState] = [bounded(status.state), bounded(status.lastState)];
    return state === status.state && lastState === status.lastState
      ? status
      : ({ ...status, state, lastState } as ContainerStatus);
  });
}
