import type { ObjectId } from '../../../recording/history/change.ts';
import { containerRuns, isFakeContainer, type ContainerRun } from '../../model/container-runs.ts';
import { modelOf, type Model } from '../../model/model.ts';
import { LogReader } from '../../source/log-reader.ts';
import type { Store } from '../store.ts';

const lookMs = 1000;

export interface Follower {
  readonly reader: LogReader;
  /** Looks for containers that have begun since. */
  readonly look: () => void;
}

export function runsOfWorkload({ workloads }: Model, id: ObjectId): readonly ContainerRun[] {
  const workload = workloads.find((one) => one.id === id);
  return (workload?.pods ?? []).flatMap((pod) => containerRuns(pod.id, pod.pod));
}

/** The cluster as it is now, wherever the cursor stands. */
function latestModel(store: Store): Model {
  return store.state.time === undefined
    ? store.snapshot().model
    : modelOf(store.history.stateAfter(store.history.changes.length));
}

let follower: Follower | undefined;

/** Reads on while other views are open, so that the lines of pods that go are there afterwards. Undefined for a recording. */
export function followLogs(store: Store): Follower | undefined {
  const { transport } = store.source;
  if (transport === undefined) return undefined;
  if (follower !== undefined) return follower;
  const reader = new LogReader(
    transport,
    () => store.redraw(),
    () => store.source.now(),
  );
  let seen = -1;
  const look = (): void => {
    const model = latestModel(store);
    for (const id of reader.workloads)
      reader.follow(
        id,
        runsOfWorkload(model, id).filter((run) => !isFakeContainer(run)),
      );
  };
  follower = { reader, look };
  setInterval(() => {
    const { version } = store.history;
    // What failed is tried again even if nothing has changed, but not while the past is shown: that costs a whole model.
    if (version === seen && store.state.time !== undefined) return;
    seen = version;
    look();
  }, lookMs);
  return follower;
}
