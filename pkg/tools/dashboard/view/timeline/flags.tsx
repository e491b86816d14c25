import type { Change } from '../../../history/change.ts';
import { isRoutine, describeChange } from '../../model/describe.ts';
import type { Store } from '../store.ts';

/** The minimum distance between two flags, in percent of the width. */
const gapMin = 2;

/** The minimum width of a flag with a label, in percent. */
const textWidthMin = 7;

interface FlagsProps {
  readonly store: Store;
  readonly percent: (at: number) => number;
  readonly userChanges: readonly Change[];
  /** The last user change before the cursor. */
  readonly latest: Change | undefined;
}

/** Returns the changes made by users. */
export const userChangesOf = (changes: readonly Change[]): readonly Change[] =>
  changes.filter((change) => change.author.role === 'person' && !isRoutine(change));

/** Marks each user change on the timeline. A label is truncated at the next flag. */
export function Flags({ store, percent, userChanges, latest }: FlagsProps) {
  const visible = userChanges
    .map((change) => ({ change, left: percent(change.at) }))
    .filter(({ left }) => left > 0 && left < 100);
  const shown = visible.filter(({ left }, index) => index === 0 || left - (visible[index - 1]?.left ?? 0) > gapMin);
  return (
    <div class="flags">
      {shown.map(({ change, left }, index) => {
        const text = store.t(describeChange(change)).replaceAll('`', '');
        const width = (shown[index + 1]?.left ?? 100) - left;
        return (
          <button
            key={change.revision}
            class={`flag${change === latest ? ' here' : ''}`}
            style={{ left: `${left}%`, 'max-width': `calc(${width}% - 6px)` }}
            title={text}
            aria-label={text}
            onClick={() => store.showChange(change)}
          >
            {width < textWidthMin ? '' : text}
          </button>
        );
      })}
    </div>
  );
}
