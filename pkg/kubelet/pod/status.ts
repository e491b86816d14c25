import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type {
  Container,
  ContainerState,
  ContainerStatus,
  Pod,
  PodCondition,
  PodStatus,
} from '../../generated/types/core-v1.ts';
import type { ContainerUser } from '../../cri/client/messages.ts';
import { isSidecar } from '../../api/pod.ts';
import { type PodRuntimeState, type RuntimeContainer, readySandbox } from './runtime-state.ts';
import { qosClass } from '../../api/resources.ts';
import type { PodAmounts } from './allocated-resources.ts';
import { containerResourceStatus, podResourceStatus } from './resource-status.ts';
import { isInitialized, shouldRestart } from './actions.ts';
import { restartPolicyOf } from '../../api/restart-rules.ts';
import { formatTime } from '../../api/meta/time.ts';
import { podConditions } from './conditions.ts';
import type { PodTermination } from './termination.ts';
import { podPhase, type PodPhase } from './phase.ts';
import { endedStatuses, unknownEnd, withBoundedMessages } from './terminated-statuses.ts';
import { observedGeneration } from '../contracts/labels.ts';

/** The reason why a container is not running, as shown by `kubectl get pods`. */
export interface WaitingReason {
  readonly reason: string;
  readonly message: string;
}

export interface StatusInputs {
  /** The pod with its allocated resources. */
  readonly pod: Pod;
  /** The resources last applied to the pod and its containers. */
  readonly held?: PodAmounts;
  readonly resizeConditions?: readonly PodCondition[];
  readonly state: PodRuntimeState;
  /** The status in the API or the last computed one, to keep times and restart counts. */
  readonly previous: PodStatus | undefined;
  /** By container name. */
  readonly waiting: ReadonlyMap<string, WaitingReason>;
  readonly ready: (containerId: string) => boolean;
  readonly started: (containerId: string) => boolean;
  readonly hostIps: readonly string[];
  readonly nowMs: number;
  /** Whether all containers have exited and will not restart. */
  readonly terminated: boolean;
  /** Set if the kubelet terminated or rejected the pod (deadline, admission, eviction, shutdown). */
  readonly verdict?: PodTermination;
  readonly version?: KubernetesVersion;
}

function sandboxProblem({ state, version }: StatusInputs): string | undefined {
  if (version === undefined || !isAtLeast(version, '1.37')) return undefined;
  return state.sandboxes.length === 0 ? 'no pod sandbox exists' : 'pod sandbox is not ready';
}

/** Computes the complete status of one pod. Pure. */
export function podStatus(inputs: StatusInputs): PodStatus {
  const { pod, state, previous, nowMs } = inputs;
  const init = statuses(inputs, pod.spec.initContainers ?? [], previous?.initContainerStatuses, true);
  const main = statuses(inputs, pod.spec.containers, previous?.containerStatuses, false);
  const ephemeral = statuses(
    inputs,
    (pod.spec.ephemeralContainers ?? []) as readonly Container[],
    previous?.ephemeralContainerStatuses,
    false,
  );
  const running = [...init, ...main, ...ephemeral].some(({ state: container }) => container?.running !== undefined);
  // A pod does not count as failed while its containers still run.
  const verdict = running ? undefined : inputs.verdict;
  const phase = verdict === undefined ? phaseOf(inputs, init, main) : 'Failed';
  const ips =
    pod.spec.hostNetwork === true ? inputs.hostIps : (readySandbox(state)?.ips ?? state.sandboxes[0]?.ips ?? []);
  const podIps = ips.length > 0 ? ips : (previous?.podIPs ?? []).map(({ ip }) => ip);
  const conditions: readonly PodCondition[] = podConditions({
    pod,
    phase,
    statuses: [...init, ...main],
    previous: previous?.conditions ?? [],
    resize: inputs.resizeConditions ?? [],
    sandboxReady: readySandbox(state) !== undefined,
    sandboxProblem: sandboxProblem(inputs),
    disruption: verdict?.isDisruption === true ? (verdict.disruption ?? verdict.message) : undefined,
    nowMs,
  });
  const shown = inputs.terminated ? endedStatuses(pod, { init, main }) : { init, main };
  return {
    ...observedGeneration(pod),
    phase,
    conditions,
    ...(verdict === undefined ? {} : { reason: verdict.reason, message: verdict.message }),
    ...(inputs.hostIps[0] === undefined
      ? {}
      : { hostIP: inputs.hostIps[0], hostIPs: inputs.hostIps.map((ip) => ({ ip })) }),
    ...(podIps[0] === undefined ? {} : { podIP: podIps[0], podIPs: podIps.map((ip) => ({ ip })) }),
    startTime: previous?.startTime ?? formatTime(nowMs),
    ...(init.length === 0 ? {} : { initContainerStatuses: withBoundedMessages(pod, shown.init) }),
    containerStatuses: withBoundedMessages(pod, shown.main),
    ...(ephemeral.length === 0 ? {} : { ephemeralContainerStatuses: withBoundedMessages(pod, ephemeral) }),
    qosClass: qosClass(pod),
    ...podResourceStatus(pod, inputs.held ?? { containers: {} }),
  };
}

function phaseOf(
  { pod, terminated }: StatusInputs,
  init: readonly ContainerStatus[],
  main: readonly ContainerStatus[],
): PodPhase {
  const isInitialized = main.some(
    ({ state, lastState }) =>
      state?.running !== undefined || state?.terminated !== undefined || lastState?.terminated !== undefined,
  );
  const phase = podPhase(pod, [...init, ...main], {
    isTerminal: terminated,
    isInitialized,
    isRestarting: true,
  });
  // Do not keep waiting for containers that never started.
  return terminated && phase !== 'Succeeded' ? 'Failed' : phase;
}

function statuses(
  inputs: StatusInputs,
  containers: readonly Container[],
  previous: readonly ContainerStatus[] | undefined,
  init: boolean,
): readonly ContainerStatus[] {
  return containers.map((container) =>
    containerStatus(
      inputs,
      container,
      previous?.find(({ name }) => name === container.name),
      init,
    ),
  );
}

function containerStatus(
  inputs: StatusInputs,
  container: Container,
  previous: ContainerStatus | undefined,
  init: boolean,
): ContainerStatus {
  const { pod, state } = inputs;
  const own = state.containers.filter(({ name }) => name === container.name);
  const [last, before] = own;
  const hasInit = (pod.spec.initContainers ?? []).length > 0;
  const starting: WaitingReason = { reason: hasInit ? 'PodInitializing' : 'ContainerCreating', message: '' };
  const idle: ContainerState = { waiting: { reason: starting.reason } };
  let current = last === undefined ? lostState(inputs, container, previous, idle) : runtimeState(last, idle);
  let lastState =
    before?.state === 'CONTAINER_EXITED'
      ? runtimeState(before, {})
      : last === undefined
        ? {}
        : keptLastState(previous, last);
  const waiting = inputs.waiting.get(container.name) ?? (last?.isReplaced === true ? starting : undefined);
  const ended = last === undefined || last.state === 'CONTAINER_EXITED' || last.state === 'CONTAINER_CREATED';
  if (waiting !== undefined && ended && !inputs.terminated && shouldRestart(pod, container, last)) {
    if (last?.state === 'CONTAINER_EXITED') lastState = current;
    else if (last === undefined)
      lastState =
        previous?.state?.terminated === undefined
          ? (previous?.lastState ?? {})
          : { terminated: previous.state.terminated };
    current = { waiting: { reason: waiting.reason, ...(waiting.message === '' ? {} : { message: waiting.message }) } };
  }
  const running = current.running !== undefined && last !== undefined;
  const doneInit = init && !isSidecar(container) && current.terminated?.exitCode === 0;
  const started = running ? inputs.started(last.id) : false;
  return {
    name: container.name,
    state: current,
    lastState,
    ready: doneInit || (running && started && inputs.ready(last.id) && !(init && !isSidecar(container))),
    restartCount: last?.restartCount ?? previous?.restartCount ?? 0,
    image: last === undefined || last.image === '' ? (container.image ?? '') : displayImage(container, last),
    imageID: last?.imageRef ?? '',
    ...(last === undefined ? {} : { containerID: last.reference }),
    started,
    ...(running && container.lifecycle?.stopSignal !== undefined ? { stopSignal: container.lifecycle.stopSignal } : {}),
    ...(last?.user !== undefined && { user: userStatus(last.user) }),
    ...containerResourceStatus(container, last, inputs.held?.containers[container.name]),
    ...mountFields(container),
  };
}

function userStatus({ uid, gid, groups }: ContainerUser): ContainerStatus['user'] {
  return { linux: { uid, gid, ...(groups.length > 0 && { supplementalGroups: groups }) } };
}

/** Returns the name in the spec if the runtime reports only the image's id. */
function displayImage(container: Container, last: RuntimeContainer): string {
  return last.image.startsWith('sha256:') ? (container.image ?? last.image) : last.image;
}

function keptLastState(previous: ContainerStatus | undefined, last: RuntimeContainer): ContainerState {
  if (last.restartCount === 0) return {};
  if (previous?.containerID === last.reference) return previous.lastState ?? {};
  return previous?.state?.terminated === undefined
    ? (previous?.lastState ?? {})
    : { terminated: previous.state.terminated };
}

const forgotten =
  'Unable to get init container status: the runtime has removed it. The containers after it have started, so it succeeded.';

/** Returns the state of a container that the runtime does not know. Its last API status shows whether it ever ran. */
function lostState(
  inputs: StatusInputs,
  container: Container,
  previous: ContainerStatus | undefined,
  idle: ContainerState,
): ContainerState {
  const isInit = (inputs.pod.spec.initContainers ?? []).includes(container) && !isSidecar(container);
  if (isInit && isInitialized(inputs.pod, inputs.state))
    return { terminated: previous?.state?.terminated ?? { exitCode: 0, reason: 'Completed', message: forgotten } };
  if (previous?.state?.terminated !== undefined) {
    const again = !inputs.terminated && restartPolicyOf(inputs.pod, container) === 'Always';
    return again ? idle : { terminated: previous.state.terminated };
  }
  return previous?.state?.running !== undefined && inputs.terminated ? unknownEnd : idle;
}

function runtimeState(container: RuntimeContainer, idle: ContainerState): ContainerState {
  switch (container.state) {
    case 'CONTAINER_RUNNING':
      return { running: { startedAt: formatTime(container.startedAtNs / 1e6) } };
    case 'CONTAINER_EXITED': {
      const message = container.message;
      return {
        terminated: {
          exitCode: container.exitCode,
          reason: container.reason === '' ? (container.exitCode === 0 ? 'Completed' : 'Error') : container.reason,
          ...(message === '' ? {} : { message }),
          startedAt: formatTime(container.startedAtNs / 1e6),
          finishedAt: formatTime(container.finishedAtNs / 1e6),
          containerID: container.reference,
        },
      };
    }
    case 'CONTAINER_CREATED':
    case 'CONTAINER_UNKNOWN':
      return idle;
  }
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
