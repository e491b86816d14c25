import { formatTime } from '../../../api/meta/time.ts';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../../generated/types/core-v1.ts';
import { fakeContainerStatus, fakeRuntimePrefix, gatedReadyCondition } from './pod-status.ts';

/** A new image restarts a running container, and a resize takes effect at once. */
function updatedStatuses(
  pod: Pod,
  containers: readonly Container[] | undefined,
  statuses: readonly ContainerStatus[] | undefined,
  now: string,
): readonly ContainerStatus[] | undefined {
  return containers?.map((container) => {
    const started = fakeContainerStatus(pod, container, 'Running', now);
    const status = statuses?.find(({ name }) => name === container.name) ?? started;
    if (status.state?.running === undefined) return status;
    if (status.image !== started.image) return { ...started, restartCount: status.restartCount + 1 };
    return { ...status, resources: started.resources, allocatedResources: started.allocatedResources };
  });
}

function specUpdate(pod: Pod, now: string): PodStatus {
  const { metadata, spec, status } = pod;
  const ephemeral = updatedStatuses(pod, spec.ephemeralContainers, status.ephemeralContainerStatuses, now);
  return {
    observedGeneration: metadata.generation,
    containerStatuses: updatedStatuses(pod, spec.containers, status.containerStatuses, now),
    initContainerStatuses: updatedStatuses(pod, spec.initContainers, status.initContainerStatuses, now),
    ephemeralContainerStatuses: ephemeral?.map((container) => ({ ...container, ready: false })),
  };
}

function readinessUpdate(pod: Pod, now: string): PodStatus | undefined {
  const { conditions = [] } = pod.status;
  if (!conditions.some(({ type, status }) => type === 'ContainersReady' && status === 'True')) return undefined;
  const ready = gatedReadyCondition(pod, conditions, now);
  if (conditions.every(({ type, status }) => type !== 'Ready' || status === ready.status)) return undefined;
  return { conditions: conditions.map((condition) => (condition.type === 'Ready' ? ready : condition)) };
}

/**
 * Returns the fields that a kubelet would report for a change of a running pod's spec or readiness gates, if there are
 * any. Other fields keep what a test has written.
 */
export function runningPodUpdate(pod: Pod, nowMs: number): PodStatus | undefined {
  const { metadata, spec, status } = pod;
  if (status.containerStatuses?.[0]?.containerID?.startsWith(fakeRuntimePrefix) !== true) return undefined;
  if ((status.observedGeneration ?? 1) < (metadata.generation ?? 1)) return specUpdate(pod, formatTime(nowMs));
  return spec.readinessGates === undefined ? undefined : readinessUpdate(pod, formatTime(nowMs));
}
