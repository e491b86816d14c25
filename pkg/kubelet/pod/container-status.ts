import { formatTime } from '../../api/meta/time.ts';
import { isSidecar } from '../../api/pod.ts';
import type { Container, ContainerState, ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import type { ContainerUser } from '../../cri/client/messages.ts';
import { shouldRestart } from './actions.ts';
import { amountsOfContainer, type PodAmounts } from './allocated-resources.ts';
import { containerResourceStatus } from './resource-status.ts';
import { hasMainContainer, type PodRuntimeState, readySandbox, type RuntimeContainer } from './runtime-state.ts';
import { lostEnd, unknownEnd } from './terminated-statuses.ts';

/** The reason why a container is not running, as shown by `kubectl get pods`. */
export interface WaitingReason {
  readonly reason: string;
  readonly message: string;
}

export interface ContainerStatusInputs {
  /** The pod with its allocated resources. */
  readonly pod: Pod;
  /** The resources last applied to the pod and its containers. */
  readonly held?: PodAmounts;
  readonly state: PodRuntimeState;
  /** By container name. */
  readonly waiting: ReadonlyMap<string, WaitingReason>;
  readonly ready: (containerId: string) => boolean;
  readonly started: (containerId: string) => boolean;
  /** Whether all containers have exited and will not restart. */
  readonly terminated: boolean;
}

export interface StatusSubject {
  readonly container: Container;
  readonly kind: 'init' | 'main' | 'ephemeral';
  readonly previous: ContainerStatus | undefined;
  /** Whether the kubelet has been removing containers for a RestartAllContainers rule. */
  readonly isRestartingAll: boolean;
}

interface States {
  readonly state: ContainerState;
  readonly lastState: ContainerState;
  readonly restartCount: number;
}

const restartingAll = {
  reason: 'RestartingAllContainers',
  message: 'The container is removed because RestartAllContainers in place',
};
const forgottenInit = {
  exitCode: 0,
  reason: 'Completed',
  message:
    'Unable to get init container status from container runtime and pod has been initialized, treat it as exited normally',
};

/** Computes the status of one container. Pure. */
export function apiContainerStatus(inputs: ContainerStatusInputs, subject: StatusSubject): ContainerStatus {
  const { container, kind, previous } = subject;
  const [last, before] = inputs.state.containers.filter(({ name }) => name === container.name);
  const found = last === undefined ? missingStates(inputs, subject) : runtimeStates(inputs, subject, last, before);
  const states = withWaitingReason(inputs, subject, last, found);
  const started = last?.state === 'CONTAINER_RUNNING' && inputs.started(last.id);
  const ready =
    kind === 'init' && !isSidecar(container)
      ? states.state.terminated?.exitCode === 0
      : kind !== 'ephemeral' && started && inputs.ready(last.id) && !hasNewerSandbox(inputs.state, last);
  const stopSignal = last?.state === 'CONTAINER_RUNNING' ? container.lifecycle?.stopSignal : undefined;
  // A terminated container keeps its image, id and user when the runtime has removed it.
  const isKept = last === undefined && previous?.state?.terminated !== undefined && states.state === previous.state;
  return {
    name: container.name,
    image: last === undefined || last.image === '' ? (container.image ?? '') : displayImage(container, last),
    imageID: last?.imageRef ?? '',
    ...(isKept && previous),
    ...states,
    ready,
    ...(kind !== 'ephemeral' && { started }),
    ...(last !== undefined && { containerID: last.reference }),
    ...(stopSignal !== undefined && { stopSignal }),
    ...(last?.user !== undefined && { user: userStatus(last.user) }),
    ...containerResourceStatus(container, last, amountsOfContainer(inputs.held, container.name)),
    ...mountFields(container),
  };
}

/**
 * Whether the pod's address belongs to another sandbox than the container's. containerd can list a container as running
 * after a call to stop it has returned, until it has cleaned up after the process.
 */
function hasNewerSandbox(state: PodRuntimeState, container: RuntimeContainer): boolean {
  const sandbox = readySandbox(state);
  return sandbox !== undefined && sandbox.id !== container.sandboxId;
}

/** Returns the status of a container that has yet to be created, and that will have the same restart count. */
export function statusBeforeStart({ name, image, restartCount }: ContainerStatus): ContainerStatus {
  const state = { waiting: { reason: 'ContainerCreating' } };
  return { name, image, imageID: '', restartCount, ready: false, started: false, state };
}

function startingReason({ spec }: Pod): string {
  return (spec.initContainers ?? []).length > 0 ? 'PodInitializing' : 'ContainerCreating';
}

/** Returns the states of a container that the runtime does not know. Its previous status shows whether it ever ran. */
function missingStates(
  { pod, state: runtime }: ContainerStatusInputs,
  { container, kind, previous, isRestartingAll }: StatusSubject,
): States {
  const { state = {}, lastState = {}, restartCount = 0 } = previous ?? {};
  if (isRestartingAll && kind !== 'ephemeral' && (state.running ?? state.terminated) !== undefined)
    return {
      state: { waiting: restartingAll },
      lastState: { terminated: { exitCode: 137, ...restartingAll } },
      restartCount: restartCount + 1,
    };
  if (state.terminated !== undefined) return { state, lastState, restartCount };
  if (kind === 'init' && !isSidecar(container) && !isRestartingAll && hasMainContainer(pod, runtime))
    return { state: { terminated: forgottenInit }, lastState, restartCount };
  const waiting = { waiting: { reason: startingReason(pod) } };
  if (state.running === undefined || lastState.terminated !== undefined)
    return { state: waiting, lastState, restartCount };
  // Without a last state, it would count as never started, and the pod would return to Pending.
  const restarts = pod.metadata.deletionTimestamp === undefined ? 1 : 0;
  return { state: waiting, lastState: { terminated: lostEnd }, restartCount: restartCount + restarts };
}

function runtimeStates(
  { pod }: ContainerStatusInputs,
  { previous }: StatusSubject,
  last: RuntimeContainer,
  before: RuntimeContainer | undefined,
): States {
  const lastState = before?.state === 'CONTAINER_EXITED' ? exitState(before) : keptLastState(previous, last);
  const restartCount = Math.max(last.restartCount, previous?.restartCount ?? 0);
  if (last.state === 'CONTAINER_RUNNING')
    return { state: { running: { startedAt: formatTime(last.startedAtNs / 1e6) } }, lastState, restartCount };
  if (last.state === 'CONTAINER_EXITED') return { state: exitState(last), lastState, restartCount };
  // A container that has run must not look as if it had never started.
  const hasRun = last.state === 'CONTAINER_UNKNOWN' && last.startedAtNs > 0;
  const state = hasRun ? unknownEnd : { waiting: { reason: startingReason(pod) } };
  return { state, lastState, restartCount };
}

/** A container that is due to start again is waiting, if the kubelet knows why it has not started. */
function withWaitingReason(
  { pod, state, waiting, terminated }: ContainerStatusInputs,
  { container, kind }: StatusSubject,
  last: RuntimeContainer | undefined,
  states: States,
): States {
  const isReplaced = last?.isReplaced === true && !terminated;
  const why = waiting.get(container.name) ?? (isReplaced ? { reason: startingReason(pod), message: '' } : undefined);
  if (why === undefined || !shouldRestart(pod, container, last)) return states;
  if (terminated && last?.isReplaced === true) return states;
  // The successor of a replaced container may be starting while the pod is deleted, so its exit is not final yet.
  if (pod.metadata.deletionTimestamp !== undefined && !isReplaced) return states;
  const hasCompleted = last?.state === 'CONTAINER_EXITED' && last.exitCode === 0 && !isReplaced;
  if (kind === 'init' && hasCompleted && last.sandboxId === state.sandboxes[0]?.id) return states;
  return {
    state: { waiting: { reason: why.reason, ...(why.message !== '' && { message: why.message }) } },
    lastState: states.state.terminated === undefined ? states.lastState : states.state,
    restartCount: states.restartCount,
  };
}

function keptLastState(previous: ContainerStatus | undefined, last: RuntimeContainer): ContainerState {
  if (last.restartCount === 0) return {};
  const isSuccessor = previous?.containerID !== last.reference && previous?.state?.terminated !== undefined;
  return (isSuccessor ? previous.state : previous?.lastState) ?? {};
}

function exitState({
  exitCode,
  reason,
  message,
  startedAtNs,
  finishedAtNs,
  reference,
}: RuntimeContainer): ContainerState {
  return {
    terminated: {
      exitCode,
      reason: reason === '' ? (exitCode === 0 ? 'Completed' : 'Error') : reason,
      ...(message !== '' && { message }),
      startedAt: formatTime(startedAtNs / 1e6),
      finishedAt: formatTime(finishedAtNs / 1e6),
      containerID: reference,
    },
  };
}

function userStatus({ uid, gid, groups }: ContainerUser): ContainerStatus['user'] {
  return { linux: { uid, gid, ...(groups.length > 0 && { supplementalGroups: groups }) } };
}

/** Returns the name in the spec if the runtime reports only the image's id. */
function displayImage(container: Container, last: RuntimeContainer): string {
  return last.image.startsWith('sha256:') ? (container.image ?? last.image) : last.image;
}

const isRecursive = ({ recursiveReadOnly }: { readonly recursiveReadOnly?: string | undefined }): boolean =>
  recursiveReadOnly === 'Enabled' || recursiveReadOnly === 'IfPossible';

function mountFields(container: Container): Partial<ContainerStatus> {
  const mounts = container.volumeMounts ?? [];
  if (mounts.length === 0) return {};
  return {
    volumeMounts: mounts.map((mount) => ({
      name: mount.name,
      mountPath: mount.mountPath,
      ...(mount.readOnly === true
        ? { readOnly: true, recursiveReadOnly: isRecursive(mount) ? 'Enabled' : 'Disabled' }
        : {}),
    })),
  };
}
