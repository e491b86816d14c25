import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ProblemIntervals, type ProblemInterval } from '../../model/problem-intervals.ts';
import { diagnosisOptions, findProblemsIfLoaded, problemsLoaded } from '../lazy-problems.ts';
import type { Store } from '../store.ts';

/** The time slice after which the scan yields to the browser: half a frame. */
const sliceMs = 8;

/** Changes from different watches can arrive out of order by this much. */
const lateMs = 1000;

/** The interval at which partial results of a long scan are shown. */
const showMs = 500;

/** Safari has no requestIdleCallback. */
const whenIdle = (work: () => void): unknown =>
  'requestIdleCallback' in globalThis ? requestIdleCallback(work, { timeout: 500 }) : setTimeout(work, 50);

/** Returns the problem intervals, which are computed while the browser is idle. */
export function useProblemIntervals(store: Store): readonly ProblemInterval[] {
  const { history, source } = store;
  const walk = useMemo(
    () =>
      new ProblemIntervals(history, (model, { now }) =>
        findProblemsIfLoaded(model, diagnosisOptions(source.connection(), now)),
      ),
    [history],
  );
  const [times, show] = useState<readonly ProblemInterval[]>([]);
  const walking = useRef<ProblemIntervals | undefined>(undefined);
  useEffect(() => {
    if (walking.current === walk) return;
    walking.current = walk;
    let shownAt = performance.now();
    const go = (): void => {
      if (walking.current !== walk) return;
      const until = source.recording === undefined ? source.now() - lateMs : Infinity;
      const end = performance.now() + sliceMs;
      let more = true;
      while (more && performance.now() < end) more = walk.step(until);
      if (!more || end - shownAt > showMs) {
        store.intervals = walk.times;
        show(store.intervals);
        shownAt = end;
      }
      if (more) {
        whenIdle(go);
        return;
      }
      if ((history.changes.at(-1)?.at ?? 0) > until) setTimeout(go, lateMs);
      else walking.current = undefined;
    };
    // Wait for the first paint and for changes that arrive out of order.
    void problemsLoaded.then(() => setTimeout(() => whenIdle(go), lateMs));
  }, [walk, history.version]);
  return times;
}
