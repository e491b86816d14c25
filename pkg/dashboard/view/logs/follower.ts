import type { ObjectId } from '../../../recording/history/change.ts';
import { containerRuns, isMadeUp, type ContainerRun } from '../../model/container-runs.ts';
import { modelOf, type Model } from '../../model/model.ts';
import { LogReader } from '../../source/log-reader.ts';
import type { Page } from '../store.ts';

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
function latestModel(page: Page): Model {
  return page.choice.time === undefined
    ? page.moment().model
    : modelOf(page.history.worldAfter(page.history.changes.length));
}

let follower: Follower | undefined;

/** Reads on while other views are open, so that the lines of pods that go are there afterwards. Undefined for a recording. */
export function followLogs(page: Page): Follower | undefined {
  const { transport } = page.source;
  if (transport === undefined) return undefined;
  if (follower !== undefined) return follower;
  const reader = new LogReader(
    transport,
    () => page.changed(),
    () => page.source.now(),
  );
  let seen = -1;
  const look = (): void => {
    const model = latestModel(page);
    for (const id of reader.workloads)
      reader.follow(
        id,
        runsOfWorkload(model, id).filter((run) => !isMadeUp(run)),
      );
  };
  follower = { reader, look };
  setInterval(() => {
    const { version } = page.history;
    // What failed is tried again even if nothing has changed, but not while the past is shown: that costs a whole model.
    if (version === seen && page.choice.time !== undefined) return;
    seen = version;
    look();
  }, lookMs);
  return follower;
}
