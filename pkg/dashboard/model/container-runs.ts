import type { ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { ObjectId } from '../../recording/history/change.ts';
import type { LogSource } from './log-buffer.ts';

/** One run of a container whose log a machine still has. */
export interface ContainerRun extends LogSource {
  /** It ended, and another run has taken its place. */
  readonly previous: boolean;
  /** More lines may come. */
  readonly live: boolean;
}

function runsOf(pod: ObjectId, { name, containerID, state, lastState }: ContainerStatus): readonly ContainerRun[] {
  const runs: ContainerRun[] = [];
  const last = lastState?.terminated?.containerID ?? '';
  const own = containerID ?? '';
  if (last !== '' && last !== own) runs.push({ id: last, pod, container: name, previous: true, live: false });
  // While a container waits to run again, its status still names the run that ended.
  if (own !== '' && (state?.running !== undefined || state?.terminated !== undefined || own === last))
    runs.push({ id: own, pod, container: name, previous: false, live: state?.running !== undefined });
  return runs;
}

/** The logs that can be read of a pod, in the order in which they began: init containers first. */
export function containerRuns(id: ObjectId, { status }: Pod & ApiObject): readonly ContainerRun[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses].flatMap((one) =>
    runsOf(id, one),
  );
}

/** Nodes of a control plane without machines (`pkg/embedded`) say that containers run, and name them so. */
export const isFakeContainer = ({ id }: Pick<LogSource, 'id'>): boolean => id.startsWith('none://');
