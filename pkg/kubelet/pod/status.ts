import { formatTime } from '../../api/meta/time.ts';
import { isPodTerminal } from '../../api/pod.ts';
import { qosClass } from '../../api/resources.ts';
import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Container, ContainerStatus, PodCondition, PodStatus } from '../../generated/types/core-v1.ts';
import { observedGeneration } from '../contracts/labels.ts';
import { restartAllCause, sandboxChange } from './actions.ts';
import { podConditions } from './conditions.ts';
import { apiContainerStatus, type ContainerStatusInputs, type StatusSubject } from './container-status.ts';
import { podPhase, type PodPhase } from './phase.ts';
import { sortPodIps } from './pod-ips.ts';
import { podResourceStatus } from './resource-status.ts';
import { hasMainContainer, inSandbox, readySandbox } from './runtime-state.ts';
import { endedStatuses, withBoundedMessages } from './terminated-statuses.ts';
import { deadlineExceeded, type PodTermination } from './termination.ts';

export interface StatusInputs extends ContainerStatusInputs {
  readonly resizeConditions?: readonly PodCondition[];
  /** The status in the API or the last computed one, to keep times and restart counts. */
  readonly previous: PodStatus | undefined;
  readonly hostIps: readonly string[];
  readonly nowMs: number;
  /** Set if the kubelet terminated or rejected the pod (deadline, admission, eviction, shutdown). */
  readonly verdict?: PodTermination;
  readonly version: KubernetesVersion;
}

type Statuses = Readonly<Record<StatusSubject['kind'], readonly ContainerStatus[]>>;

/** Computes the complete status of one pod. Pure. */
export function podStatus(inputs: StatusInputs): PodStatus {
  const { pod, state, previous, nowMs } = inputs;
  const restartsAll = !inputs.terminated && restartAllCause(pod, state) !== undefined;
  const all = containerStatuses(inputs, restartsAll);
  const { init, main, ephemeral } = all;
  const running = [...init, ...main, ...ephemeral].some(({ state: container }) => container?.running !== undefined);
  // A pod does not count as failed while its containers still run.
  const verdict = running ? undefined : inputs.verdict;
  const reached = phaseOf(inputs, all, { restartsAll, hasFailed: verdict !== undefined });
  // Do not keep waiting for containers that never started. The conditions still say that they are not ready.
  const phase = inputs.terminated && reached !== 'Succeeded' ? 'Failed' : reached;
  const conditions = podConditions({
    pod,
    // A pod leaves its Services as soon as its deadline has passed.
    phase: inputs.verdict?.reason === deadlineExceeded.reason ? 'Failed' : reached,
    statuses: [...init, ...main],
    previous: previous?.conditions ?? [],
    resize: inputs.resizeConditions ?? [],
    // containerd can still list a sandbox as ready just after it has stopped it, and no status follows the final one.
    sandboxReady: !inputs.terminated && !sandboxChange(pod, state).changed,
    sandboxProblem: sandboxProblem(inputs),
    restartsAll,
    disruption: verdict?.isDisruption === true ? (verdict.disruption ?? verdict.message) : undefined,
    nowMs,
  });
  const shown = inputs.terminated ? endedStatuses(pod, { init, main }) : { init, main };
  // A reason belongs to the phase, and lasts as long as it does.
  const { reason, message } = verdict ?? (pod.status?.phase === phase ? pod.status : {});
  return {
    ...observedGeneration(pod),
    phase,
    conditions,
    ...(reason !== undefined && { reason }),
    ...(message !== undefined && { message }),
    ...addresses(inputs),
    startTime: previous?.startTime ?? formatTime(nowMs),
    ...(init.length === 0 ? {} : { initContainerStatuses: withBoundedMessages(pod, shown.init) }),
    containerStatuses: withBoundedMessages(pod, shown.main),
    ...(ephemeral.length === 0 ? {} : { ephemeralContainerStatuses: withBoundedMessages(pod, ephemeral) }),
    qosClass: qosClass(pod),
    ...podResourceStatus(pod, inputs.held ?? { containers: {} }, phase),
  };
}

/** Init containers are listed in the order of the spec, the others by name. */
function containerStatuses(inputs: StatusInputs, restartsAll: boolean): Statuses {
  const { pod, previous } = inputs;
  const isRestartingAll =
    restartsAll ||
    (previous?.conditions ?? []).some(({ type, status }) => type === 'AllContainersRestarting' && status === 'True');
  const of = (
    kind: StatusSubject['kind'],
    containers: readonly Container[] = [],
    known: readonly ContainerStatus[] = [],
  ): ContainerStatus[] =>
    containers.map((container) =>
      apiContainerStatus(inputs, {
        container,
        kind,
        isRestartingAll,
        previous: known.find(({ name }) => name === container.name),
      }),
    );
  const byName = (a: ContainerStatus, b: ContainerStatus): number => (a.name < b.name ? -1 : 1);
  return {
    init: of('init', pod.spec.initContainers, previous?.initContainerStatuses),
    main: of('main', pod.spec.containers, previous?.containerStatuses).sort(byName),
    ephemeral: of('ephemeral', pod.spec.ephemeralContainers, previous?.ephemeralContainerStatuses).sort(byName),
  };
}

function phaseOf(
  { pod, state, terminated }: StatusInputs,
  { init, main }: Statuses,
  { restartsAll, hasFailed }: { readonly restartsAll: boolean; readonly hasFailed: boolean },
): PodPhase {
  // A terminal phase in the API is final, even if a controller has set it while the containers were running.
  if (isPodTerminal(pod)) return pod.status?.phase as PodPhase;
  if (hasFailed) return 'Failed';
  return podPhase(pod, [...init, ...main], {
    isTerminal: terminated,
    isInitialized: hasMainContainer(pod, inSandbox(state, state.sandboxes[0]?.id)),
    isRestarting: true,
    restartsAll,
  });
}

function addresses({ pod, state, previous, hostIps }: StatusInputs): PodStatus {
  const own = (readySandbox(state) ?? state.sandboxes[0])?.ips ?? [];
  const ips = pod.spec.hostNetwork === true ? hostIps : sortPodIps(own, hostIps);
  const podIps = ips.length > 0 ? ips : (previous?.podIPs ?? []).map(({ ip }) => ip);
  return {
    ...(hostIps[0] !== undefined && { hostIP: hostIps[0], hostIPs: hostIps.map((ip) => ({ ip })) }),
    ...(podIps[0] !== undefined && { podIP: podIps[0], podIPs: podIps.map((ip) => ({ ip })) }),
  };
}

function sandboxProblem({ state, version }: StatusInputs): string | undefined {
  if (version === undefined || !isAtLeast(version, '1.37')) return undefined;
  return state.sandboxes.length === 0 ? 'no pod sandbox exists' : 'pod sandbox is not ready';
}
