import { formatTime } from '../../api/meta/time.ts';
import { isSidecar } from '../../api/pod.ts';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../generated/types/core-v1.ts';

export type FakePhase = 'Pending' | 'Running' | 'Succeeded';

function containerStatus(pod: Pod, { name, image = '' }: Container, phase: FakePhase, now: string): ContainerStatus {
  const isRunning = phase === 'Running';
  const common = { name, image, restartCount: 0, started: isRunning, ready: isRunning };
  if (phase === 'Pending') return { ...common, imageID: '', state: { waiting: { reason: 'ContainerCreating' } } };
  return {
    ...common,
    imageID: image,
    containerID: `none://${pod.metadata.uid ?? ''}/${name}`,
    state: isRunning
      ? { running: { startedAt: now } }
      : { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } },
  };
}

/** Returns the status that a kubelet reports in this phase. `trueConditions` are additional condition types to set. */
export function fakePodStatus(
  pod: Pod,
  phase: FakePhase,
  nowMs: number,
  trueConditions: readonly string[] = [],
): PodStatus {
  const now = formatTime(nowMs);
  const { containers, initContainers = [] } = pod.spec;
  const condition = (type: string, holds: boolean): NonNullable<PodStatus['conditions']>[number] => ({
    type,
    status: holds ? 'True' : 'False',
    lastTransitionTime: now,
    ...(!holds && { reason: phase === 'Succeeded' ? 'PodCompleted' : 'ContainersNotReady' }),
  });
  const initStatus = (container: Container): ContainerStatus =>
    isSidecar(container)
      ? containerStatus(pod, container, phase, now)
      : { ...containerStatus(pod, container, 'Succeeded', now), ready: true };
  return {
    phase,
    startTime: now,
    containerStatuses: containers.map((container) => containerStatus(pod, container, phase, now)),
    ...(initContainers.length > 0 && { initContainerStatuses: initContainers.map(initStatus) }),
    conditions: [
      ...['PodScheduled', 'Initialized', ...trueConditions].map((type) => condition(type, true)),
      ...['ContainersReady', 'Ready'].map((type) => condition(type, phase === 'Running')),
    ],
  };
}
