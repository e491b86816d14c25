import { partsOf, type Change, type ObjectId } from '../../../recording/history/change.ts';
import type { Trace } from '../../model/trace.ts';
import { shortName } from '../../model/short-name.ts';
import { describeChange } from '../../model/describe.ts';
import { formatTime } from '../format-time.ts';
import type { Store } from '../store.ts';

/** The newest journeys that can be chosen; older ones by their tick in the timeline. */
const shownMax = 60;

interface RootSelectProps {
  readonly store: Store;
  readonly roots: readonly Change[];
  readonly start: Change;
}

/** A choice among the changes that began something. */
export function RootSelect({ store, roots, start }: RootSelectProps) {
  const newest = roots.slice(-shownMax);
  const shown = newest.includes(start) ? newest : [start, ...newest];
  const nameOf = (change: Change): string => store.t(describeChange(change)).replaceAll('`', '');
  return (
    <label>
      <span class="unseen">{store.t({ en: 'Follow this change', ko: '따라갈 변경' })}</span>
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

/** A choice among the pods that go the same way. */
export function PodSelect({ store, trace: { pod, pods }, choose }: PodSelectProps) {
  if (pod === undefined || pods.length < 2) return null;
  const others = pods.length - 1;
  return (
    <label class="j-pods">
      {store.t({
        en: `${others} more ${others === 1 ? 'pod goes' : 'pods go'} the same way:`,
        ko: `다른 파드 ${others}개도 같은 길을 갑니다:`,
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
