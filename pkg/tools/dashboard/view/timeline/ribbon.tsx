import type { ProblemInterval } from '../../model/problem-intervals.ts';
import { scopedName } from '../../model/scope.ts';
import { problemText } from '../problem-card.tsx';
import type { Store } from '../store.ts';

interface RibbonProps {
  readonly store: Store;
  readonly percent: (at: number) => number;
  readonly times: readonly ProblemInterval[];
}

/** The number of rows for overlapping problems. */
const rowsMax = 3;

/** Assigns each interval to the first free row, or to the last row if none is free. */
function rowsOf(times: readonly ProblemInterval[]): readonly number[] {
  const ends = Array.from({ length: rowsMax }, () => -Infinity);
  return times.map(({ from, to = Infinity }) => {
    const free = ends.findIndex((end) => end < from);
    const row = free < 0 ? rowsMax - 1 : free;
    ends[row] = Math.max(ends[row] ?? to, to);
    return row;
  });
}

/** Draws a bar for each problem. Clicking it opens the problem. */
export function Ribbon({ store, percent, times }: RibbonProps) {
  const rows = rowsOf(times);
  return (
    <div class="ribbon">
      {times.map(({ key, workload, sentence, severity, from, to }, index) => {
        const [left, right] = [percent(from), to === undefined ? 100 : percent(to)];
        if (right <= 0 || left >= 100) return null;
        const text = `${scopedName(workload, store.scope)}: ${problemText(store, { severity, sentence })}`;
        return (
          <button
            key={`${key} ${from}`}
            style={{ '--row': String(rows[index]), left: `${left}%`, width: `max(3px, ${right - left}%)` }}
            data-severity={severity}
            title={text}
            aria-label={text}
            onClick={() => store.update({ view: 'problems', time: to === undefined ? undefined : from, problem: key })}
          />
        );
      })}
    </div>
  );
}
