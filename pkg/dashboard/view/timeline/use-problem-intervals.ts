import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { ProblemIntervals, type ProblemInterval } from '../../model/problem-intervals.ts';
import { findProblemsIfLoaded, problemsLoaded } from '../lazy-problems.ts';
import type { Store } from '../store.ts';

/** The walk stops for whatever else the browser has to do after so long: half of a frame. */
const sliceMs = 8;

/** Watches of other resources may bring changes that are as old as this. */
const lateMs = 1000;

/** A long history is shown part by part. */
const showMs = 500;

/** Not all browsers say when they have nothing to do. */
const whenIdle = (work: () => void): unknown =>
  'requestIdleCallback' in globalThis ? requestIdleCallback(work, { timeout: 500 }) : setTimeout(work, 50);

/** When anything was in trouble, as far as the browser has had time to look. */
export function useProblemIntervals({ history, source }: Store): readonly ProblemInterval[] {
  const walk = useMemo(() => new ProblemIntervals(history, findProblemsIfLoaded), [history]);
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
        show(walk.times);
        shownAt = end;
      }
      if (more) {
        whenIdle(go);
        return;
      }
      if ((history.changes.at(-1)?.at ?? 0) > until) setTimeout(go, lateMs);
      else walking.current = undefined;
    };
    // The first picture comes first, and late news finds its place.
    void problemsLoaded.then(() => setTimeout(() => whenIdle(go), lateMs));
  }, [walk, history.version]);
  return times;
}
