import { formatTime } from '../../../api/meta/time.ts';
import { isSidecar } from '../../../api/pod.ts';
import type { Container, ContainerStatus, Pod, PodCondition, PodStatus } from '../../../generated/types/core-v1.ts';

export type FakePhase = 'Pending' | 'Running' | 'Succeeded';

export const fakeRuntimePrefix = 'none://';

export function fakeContainerStatus(
  pod: Pod,
  { name, image = '', resources = {} }: Container,
  phase: FakePhase,
  now: string,
): ContainerStatus {
  const isRunning = phase === 'Running';
  const common = { name, image, restartCount: 0, started: isRunning, ready: isRunning };
  if (phase === 'Pending') return { ...common, imageID: '', state: { waiting: { reason: 'ContainerCreating' } } };
  return {
    ...common,
    imageID: image,
    resources,
    allocatedResources: resources.requests,
    containerID: `${fakeRuntimePrefix}${pod.metadata.uid ?? ''}/${name}`,
    state: isRunning
      ? { running: { startedAt: now } }
      : { terminated: { exitCode: 0, reason: 'Completed', startedAt: now, finishedAt: now } },
  };
}

/** Returns the Ready condition of a pod whose containers are ready. */
export function gatedReadyCondition({ spec }: Pod, conditions: readonly PodCondition[], now: string): PodCondition {
  const isReady = (spec.readinessGates ?? []).every(({ conditionType }) =>
    conditions.some(({ type, status }) => type === conditionType && status === 'True'),
  );
  if (isReady) return { type: 'Ready', status: 'True', lastTransitionTime: now };
  return { type: 'Ready', status: 'False', reason: 'ReadinessGatesNotReady', lastTransitionTime: now };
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
  const condition = (type: string, holds: boolean): PodCondition => ({
    type,
    status: holds ? 'True' : 'False',
    lastTransitionTime: now,
    ...(!holds && { reason: phase === 'Succeeded' ? 'PodCompleted' : 'ContainersNotReady' }),
  });
  const initStatus = (container: Container): ContainerStatus =>
    isSidecar(container)
      ? fakeContainerStatus(pod, container, phase, now)
      : { ...fakeContainerStatus(pod, container, 'Succeeded', now), ready: true };
  const reported = [
    ...['PodScheduled', 'Initialized', ...trueConditions].map((type) => condition(type, true)),
    condition('ContainersReady', phase === 'Running'),
  ];
  const reportedTypes = ['Ready', 'PodReadyToStartContainers', ...reported.map(({ type }) => type)];
  const others = pod.status?.conditions?.filter(({ type }) => !reportedTypes.includes(type)) ?? [];
  return {
    phase,
    observedGeneration: pod.metadata.generation,
    startTime: now,
    containerStatuses: containers.map((container) => fakeContainerStatus(pod, container, phase, now)),
    ...(initContainers.length > 0 && { initContainerStatuses: initContainers.map(initStatus) }),
    conditions: [
      ...reported,
      phase === 'Running' ? gatedReadyCondition(pod, [...reported, ...others], now) : condition('Ready', false),
      { type: 'PodReadyToStartContainers', status: phase === 'Running' ? 'True' : 'False', lastTransitionTime: now },
      ...others,
    ],
  };
}
