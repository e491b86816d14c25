import type { ContainerStatus, SandboxStatus } from '../../cri/client/messages.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** One container in the runtime, with the kubelet's annotations. */
export interface RuntimeContainer extends ContainerStatus {
  readonly sandboxId: string;
  /** The id in statuses: `containerd://ID`, prefixed with the runtime's name. */
  readonly reference: string;
  readonly restartCount: number;
  /** The hash of the container's spec at creation. */
  readonly hash: string;
  /** Set if the kubelet stopped it in order to restart it, regardless of exit code and restart policy. */
  readonly isReplaced?: true;
}

/** The runtime's state of one pod; both lists are sorted newest first. */
export interface PodRuntimeState {
  readonly uid: string;
  readonly name: string;
  readonly namespace: string;
  readonly sandboxes: readonly SandboxStatus[];
  readonly containers: readonly RuntimeContainer[];
}

export function emptyRuntimeState(uid: string, name: string, namespace: string): PodRuntimeState {
  return { uid, name, namespace, sandboxes: [], containers: [] };
}

/** Returns the newest container with this name. */
export function latestContainer(state: PodRuntimeState, name: string): RuntimeContainer | undefined {
  return state.containers.find((container) => container.name === name);
}

/** Returns the state without the containers of other sandboxes. */
export function inSandbox(state: PodRuntimeState, id: string | undefined): PodRuntimeState {
  return { ...state, containers: state.containers.filter(({ sandboxId }) => sandboxId === id) };
}

/** Whether a main container was created, which shows that all init containers had passed. */
export function hasMainContainer(pod: Pod, state: PodRuntimeState): boolean {
  return pod.spec.containers.some(({ name }) => latestContainer(state, name) !== undefined);
}

export function isRunning(
  container: RuntimeContainer | undefined,
): container is RuntimeContainer & { readonly state: 'CONTAINER_RUNNING' } {
  return container?.state === 'CONTAINER_RUNNING';
}

export function runningContainers(state: PodRuntimeState): readonly RuntimeContainer[] {
  return state.containers.filter(
    (container) => container.state === 'CONTAINER_RUNNING' || container.state === 'CONTAINER_UNKNOWN',
  );
}

export function readySandbox(state: PodRuntimeState): SandboxStatus | undefined {
  return state.sandboxes.find((sandbox) => sandbox.state === 'SANDBOX_READY');
}

/** Reports whether no sandbox or container was created, removed or changed state. */
export function sameStates(before: PodRuntimeState, after: PodRuntimeState): boolean {
  const print = (state: PodRuntimeState): string =>
    [...state.sandboxes, ...state.containers].map((part) => `${part.id}${part.state}`).join();
  return print(before) === print(after);
}
