import { roles, type Change } from '../../../recording/history/change.ts';
import { isRoutine, describeChange } from '../../model/describe.ts';
import { ChangeLine } from '../change-line.tsx';
import { formatTime, formatDuration } from '../format-time.ts';
import { CloseButton } from '../close-button.tsx';
import { authorText, RoleIcon, nameOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';

/** More lines than this say less than the counts above them. */
const linesMax = 200;

function asText(store: Store, { at, author, revision, ...change }: Change): string {
  const told = store.t(describeChange({ at, author, revision, ...change })).replaceAll('`', '');
  return `${formatTime(at, 3)}  ${store.t(authorText(author))} ${told}  (revision ${revision})`;
}

/** Who did what between two moments. */
export function RangeChanges({ store }: { readonly store: Store }) {
  const [from, to] = store.state.range ?? [0, 0];
  const { history } = store;
  const all = history.changes.slice(history.countAt(from), history.countAt(to));
  const counts = all.filter(isRoutine).length;
  const shown = store.state.showRoutine ? all : all.filter((change) => !isRoutine(change));
  const length = formatDuration(to - from);
  const copy = (): void => void navigator.clipboard.writeText(shown.map((change) => asText(store, change)).join('\n'));
  return (
    <section class="span">
      <h2>
        {store.t({ en: `${all.length} changes in ${length.en}`, ko: `${length.ko} 동안 변경 ${all.length}건` })}
        <CloseButton store={store} close={() => store.update({ range: undefined })} />
      </h2>
      <p class="when">
        {formatTime(from, 2)} – {formatTime(to, 2)}
      </p>
      <div class="shares">
        {roles
          .map((role) => ({ role, count: all.filter(({ author }) => author.role === role).length }))
          .filter(({ count }) => count > 0)
          .map(({ role, count }) => (
            <span key={role}>
              <RoleIcon role={role} />
              {store.t(nameOfRole[role])} {count}
            </span>
          ))}
      </div>
      <label class="check">
        <input
          type="checkbox"
          checked={store.state.showRoutine}
          onChange={({ currentTarget }) => store.update({ showRoutine: currentTarget.checked })}
        />
        {store.t({ en: 'Bookkeeping', ko: '집계 기록' })} ({counts})
      </label>
      <ol class="lines">
        {shown.slice(0, linesMax).map((change) => (
          <ChangeLine key={change.revision} store={store} change={change} />
        ))}
      </ol>
      {shown.length > linesMax && (
        <p class="note">
          {store.t({ en: `and ${shown.length - linesMax} more`, ko: `외 ${shown.length - linesMax}건` })}
        </p>
      )}
      <button class="plain" onClick={copy}>
        {store.t({ en: 'Copy as text', ko: '텍스트로 복사' })}
      </button>
    </section>
  );
}
