import type { Change } from '../../../recording/history/change.ts';
import { isRoutine, describeChange } from '../../model/describe.ts';
import type { Store } from '../store.ts';

/** Percent of the timeline's width between two flags that can be told apart. */
const roomMin = 2;

/** And what a text needs to say something. */
const textRoomMin = 7;

interface FlagsProps {
  readonly store: Store;
  readonly percent: (at: number) => number;
  readonly userChanges: readonly Change[];
  /** The last before the cursor. */
  readonly latest: Change | undefined;
}

/** All that people asked for. */
export const userChangesOf = (changes: readonly Change[]): readonly Change[] =>
  changes.filter((change) => change.author.role === 'person' && !isRoutine(change));

/** What people asked for, each at its time. A flag shows as much of its text as there is room before the next. */
export function Flags({ store, percent, userChanges, latest }: FlagsProps) {
  const asked = userChanges
    .map((change) => ({ change, left: percent(change.at) }))
    .filter(({ left }) => left > 0 && left < 100);
  const shown = asked.filter(({ left }, place) => place === 0 || left - (asked[place - 1]?.left ?? 0) > roomMin);
  return (
    <div class="flags">
      {shown.map(({ change, left }, place) => {
        const text = store.t(describeChange(change)).replaceAll('`', '');
        const room = (shown[place + 1]?.left ?? 100) - left;
        return (
          <button
            key={change.revision}
            class={`flag${change === latest ? ' here' : ''}`}
            style={{ left: `${left}%`, 'max-width': `calc(${room}% - 6px)` }}
            title={text}
            aria-label={text}
            onClick={() => store.showChange(change)}
          >
            {room < textRoomMin ? '' : text}
          </button>
        );
      })}
    </div>
  );
}
