import type { ObjectId } from '../../../history/change.ts';
import { containerRuns, isFakeContainer, type ContainerRun } from '../../model/container-runs.ts';
import { modelOf, type Model } from '../../../diagnosis/model/model.ts';
import { LogReader } from '../../source/log-reader.ts';
import type { Store } from '../store.ts';

const syncMs = 1000;

export interface Follower {
  readonly reader: LogReader;
  /** Starts following the containers that have started since the last call. */
  readonly sync: () => void;
}

/** Returns the container runs of a workload, of an intermediate owner such as a ReplicaSet, or of a single pod. */
export function runsOfWorkload({ workloads, cluster }: Model, id: ObjectId): readonly ContainerRun[] {
  const uid = cluster.get(id)?.metadata.uid;
  const pods =
    workloads.find((one) => one.id === id)?.pods ??
    workloads.flatMap((one) => one.pods.filter((pod) => pod.id === id || pod.owner === uid));
  return pods.flatMap((pod) => containerRuns(pod.id, pod.pod));
}

/** Returns the current model, regardless of the cursor. */
function latestModel(store: Store): Model {
  return store.state.time === undefined
    ? store.snapshot().model
    : modelOf(store.history.stateAfter(store.history.changes.length));
}

let follower: Follower | undefined;

/**
 * Returns the shared log follower, or undefined for a recording. It keeps running in other views, so that the logs of
 * deleted pods are preserved.
 */
export function followLogs(store: Store): Follower | undefined {
  const { transport } = store.source;
  if (transport === undefined) return undefined;
  if (follower !== undefined) return follower;
  const reader = new LogReader(
    transport,
    () => store.redraw(),
    () => store.source.now(),
  );
  let syncedVersion = -1;
  const sync = (): void => {
    const model = latestModel(store);
    for (const id of reader.workloads)
      reader.follow(
        id,
        runsOfWorkload(model, id).filter((run) => !isFakeContainer(run)),
      );
  };
  follower = { reader, sync };
  setInterval(() => {
    const { version } = store.history;
    // Retry failed streams even without changes, but not while the cursor is in the past, where that builds a second
    // model.
    if (version === syncedVersion && store.state.time !== undefined) return;
    syncedVersion = version;
    sync();
  }, syncMs);
  return follower;
}
