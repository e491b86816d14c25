import type { ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import { podName } from '../contracts/labels.ts';

/** The waiting reasons that upstream explains in words. */
const explanations = new Map([
  ['ErrImagePull', "image can't be pulled"],
  ['ImagePullBackOff', 'trying and failing to pull image'],
]);

export function containerStatusOf(pod: Pod, name: string): ContainerStatus | undefined {
  const { containerStatuses = [], initContainerStatuses = [], ephemeralContainerStatuses = [] } = pod.status ?? {};
  const statuses = [...containerStatuses, ...initContainerStatuses, ...ephemeralContainerStatuses];
  return statuses.find((status) => status.name === name);
}

/** Returns upstream's error for a request for a log that does not exist. */
export function missingLogMessage(pod: Pod, name: string, isPrevious: boolean): string {
  const subject = `container "${name}" in pod "${podName(pod)}"`;
  const status = containerStatusOf(pod, name);
  if (status === undefined) return `${subject} is not available`;
  if (isPrevious) return `previous terminated ${subject} not found`;
  if ((status.state?.terminated ?? status.lastState?.terminated) !== undefined) return `${subject} is terminated`;
  const reason = status.state?.waiting?.reason ?? 'ContainerCreating';
  return `${subject} is waiting to start: ${explanations.get(reason) ?? reason}`;
}
