import { partsOf } from '../../../recording/history/change.ts';
import type { ProblemInterval } from '../../model/problem-intervals.ts';
import type { Store } from '../store.ts';

interface RibbonProps {
  readonly store: Store;
  readonly percent: (at: number) => number;
  readonly times: readonly ProblemInterval[];
}

/** Troubles of the same time stand above one another, as far as there is room. */
const rowsMax = 3;

/** The first row that is free at the beginning of each; where none is, the last. */
function rowsOf(times: readonly ProblemInterval[]): readonly number[] {
  const ends = Array.from({ length: rowsMax }, () => -Infinity);
  return times.map(({ from, to = Infinity }) => {
    const free = ends.findIndex((end) => end < from);
    const row = free < 0 ? rowsMax - 1 : free;
    ends[row] = Math.max(ends[row] ?? to, to);
    return row;
  });
}

/** Red where something was in trouble. Leads to the moment at which it began, and to the reason. */
export function Ribbon({ store, percent, times }: RibbonProps) {
  const rows = rowsOf(times);
  return (
    <div class="ribbon">
      {times.map(({ key, workload, sentence, from, to }, place) => {
        const [left, right] = [percent(from), to === undefined ? 100 : percent(to)];
        if (right <= 0 || left >= 100) return null;
        const text = `${partsOf(workload).name}: ${store.t(sentence)}`;
        return (
          <button
            key={`${key} ${from}`}
            style={{ '--row': String(rows[place]), left: `${left}%`, width: `max(3px, ${right - left}%)` }}
            title={text}
            aria-label={text}
            onClick={() => store.update({ view: 'problems', time: to === undefined ? undefined : from, problem: key })}
          />
        );
      })}
    </div>
  );
}
