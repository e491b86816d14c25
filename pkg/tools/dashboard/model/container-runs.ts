import type { ContainerStatus, Pod } from '../../../generated/types/core-v1.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { ObjectId } from '../../history/change.ts';
import type { LogSource } from './log-buffer.ts';

/** One run of a container whose log is still on the node. */
export interface ContainerRun extends LogSource {
  /** True if the container has restarted since this run. */
  readonly previous: boolean;
  /** True while the container is running. */
  readonly live: boolean;
}

function runsOf(pod: ObjectId, { name, containerID, state, lastState }: ContainerStatus): readonly ContainerRun[] {
  const runs: ContainerRun[] = [];
  const last = lastState?.terminated?.containerID ?? '';
  const own = containerID ?? '';
  if (last !== '' && last !== own) runs.push({ id: last, pod, container: name, previous: true, live: false });
  // During restart back-off, the status still has the ID of the terminated container.
  if (own !== '' && (state?.running !== undefined || state?.terminated !== undefined || own === last))
    runs.push({ id: own, pod, container: name, previous: false, live: state?.running !== undefined });
  return runs;
}

/** Returns the readable logs of a pod in start order, with init containers first. */
export function containerRuns(id: ObjectId, { status }: Pod & ApiObject): readonly ContainerRun[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].flatMap((one) =>
    runsOf(id, one),
  );
}

/** Fake nodes (`pkg/libraries/embedded`) report containers with this ID scheme. They have no logs. */
export const isFakeContainer = ({ id }: Pick<LogSource, 'id'>): boolean => id.startsWith('none://');
