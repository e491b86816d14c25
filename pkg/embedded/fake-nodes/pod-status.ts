import { isSidecar } from '../../api/pod.ts';
import { formatTime } from '../../api/meta/time.ts';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../generated/types/core-v1.ts';

/** What a kubelet says of a container that is at its beginning, and not in trouble. */
const beginning = new Set([undefined, 'ContainerCreating', 'PodInitializing']);

/** Whether a bound pod will run soon. One that cannot pull its image in the real cluster cannot do so here. */
export function isStarting({ status = {} }: Pod): boolean {
  const { phase = 'Pending', containerStatuses = [], initContainerStatuses = [] } = status;
  return (
    phase === 'Pending' &&
    [...containerStatuses, ...initContainerStatuses].every(({ state }) => beginning.has(state?.waiting?.reason))
  );
}

/** The status of a pod whose containers have started and are ready; those of a Job work on and on. */
export function runningStatus(pod: Pod, podIP: string, nowMs: number): PodStatus {
  const now = formatTime(nowMs);
  const statusOf = (container: Container, hasEnded: boolean): ContainerStatus => ({
    name: container.name,
    image: container.image ?? '',
    imageID: '',
    restartCount: 0,
    ready: true,
    started: !hasEnded,
    state: hasEnded
      ? { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } }
      : { running: { startedAt: now } },
  });
  const { containers, initContainers = [], readinessGates = [] } = pod.spec;
  const conditions = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'];
  return {
    phase: 'Running',
    startTime: now,
    podIP,
    podIPs: [{ ip: podIP }],
    containerStatuses: containers.map((container) => statusOf(container, false)),
    ...(initContainers.length > 0 && {
      initContainerStatuses: initContainers.map((container) => statusOf(container, !isSidecar(container))),
    }),
    conditions: [...conditions, ...readinessGates.map(({ conditionType }) => conditionType)].map((type) => ({
      type,
      status: 'True',
      lastTransitionTime: now,
    })),
  };
}
