import { partsOf, type Change, type ObjectId } from '../../../history/change.ts';
import type { Trace } from '../../model/trace.ts';
import { shortName } from '../../model/short-name.ts';
import { describeChange } from '../../model/describe.ts';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';

/** The number of recent changes to offer. */
const shownMax = 60;

export interface RootSelectProps {
  readonly store: Store;
  readonly roots: readonly Change[];
  readonly start: Change;
}

/** Selects the change to trace. */
export function RootSelect({ store, roots, start }: RootSelectProps) {
  const newest = roots.slice(-shownMax);
  const shown = newest.includes(start) ? newest : [start, ...newest];
  const nameOf = (change: Change): string => store.t(describeChange(change)).replaceAll('`', '');
  return (
    <label>
      <span class="sr-only">{store.t({ en: 'Change to trace', ko: '추적할 변경' })}</span>
      <select
        value={start.revision}
        onChange={({ currentTarget }) => store.update({ trace: Number(currentTarget.value) })}
      >
        {shown.map((change) => (
          <option key={change.revision} value={change.revision}>
            {`${formatTime(change.at)}  ${nameOf(change)}`}
          </option>
        ))}
      </select>
    </label>
  );
}

interface PodSelectProps {
  readonly store: Store;
  readonly trace: Trace;
  readonly choose: (pod: ObjectId) => void;
}

/** Selects which of the affected pods the trace follows. */
export function PodSelect({ store, trace: { pod, pods }, choose }: PodSelectProps) {
  if (pod === undefined || pods.length < 2) return null;
  return (
    <label class="trace-pods">
      {store.t({
        en: `Showing one of ${pods.length} pods:`,
        ko: `파드 ${pods.length}개 중 하나 표시:`,
      })}{' '}
      <select value={pod} onChange={({ currentTarget }) => choose(currentTarget.value)}>
        {pods.map((id) => (
          <option key={id} value={id}>
            {shortName(partsOf(id).name)}
          </option>
        ))}
      </select>
    </label>
  );
}
