import { partsOf, type Change, type ObjectId } from '../../../recording/history/change.ts';
import type { Journey } from '../../model/trace.ts';
import { shortName } from '../../model/short-name.ts';
import { tell } from '../../model/describe.ts';
import { clockText } from '../format-time.ts';
import type { Page } from '../store.ts';

/** The newest journeys that can be chosen; older ones by their tick in the timeline. */
const shownMax = 60;

interface BeginningsProps {
  readonly page: Page;
  readonly beginnings: readonly Change[];
  readonly start: Change;
}

/** A choice among the changes that began something. */
export function Beginnings({ page, beginnings, start }: BeginningsProps) {
  const newest = beginnings.slice(-shownMax);
  const shown = newest.includes(start) ? newest : [start, ...newest];
  const nameOf = (change: Change): string => page.say(tell(change)).replaceAll('`', '');
  return (
    <label>
      <span class="unseen">{page.say({ en: 'Follow this change', ko: '따라갈 변경' })}</span>
      <select
        value={start.revision}
        onChange={({ currentTarget }) => page.choose({ journey: Number(currentTarget.value) })}
      >
        {shown.map((change) => (
          <option key={change.revision} value={change.revision}>
            {`${clockText(change.at)}  ${nameOf(change)}`}
          </option>
        ))}
      </select>
    </label>
  );
}

interface PodChoiceProps {
  readonly page: Page;
  readonly journey: Journey;
  readonly choose: (pod: ObjectId) => void;
}

/** A choice among the pods that go the same way. */
export function PodChoice({ page, journey: { pod, pods }, choose }: PodChoiceProps) {
  if (pod === undefined || pods.length < 2) return null;
  const others = pods.length - 1;
  return (
    <label class="j-pods">
      {page.say({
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
