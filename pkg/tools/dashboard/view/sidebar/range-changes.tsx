import { roles, type Change } from '../../../history/change.ts';
import { isRoutine, describeChange } from '../../model/describe.ts';
import { ChangeLine } from '../change-line.tsx';
import { formatTime, formatDuration } from '../format-time.ts';
import { CloseButton } from '../close-button.tsx';
import { CopyButton } from '../copy-button.tsx';
import { authorText, RoleIcon, nameOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';

/** The maximum number of changes to list. */
const linesMax = 200;

function asText(store: Store, { at, author, revision, ...change }: Change): string {
  const text = store.t(describeChange({ at, author, revision, ...change })).replaceAll('`', '');
  return `${formatTime(at, 3)}  ${store.t(authorText(author))} ${text}  (resourceVersion ${revision})`;
}

/** Lists the changes in the selected time range. */
export function RangeChanges({ store }: { readonly store: Store }) {
  const [from, to] = store.state.range ?? [0, 0];
  const { history } = store;
  const all = history.changes.slice(history.countAt(from), history.countAt(to)).filter(({ id }) => store.concerns(id));
  const routineCount = all.filter(isRoutine).length;
  const shown = store.state.showRoutine ? all : all.filter((change) => !isRoutine(change));
  const length = formatDuration(to - from);
  return (
    <section class="range">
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
        {store.t({ en: 'Status updates', ko: '상태 갱신' })} ({routineCount})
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
      <CopyButton store={store} text={shown.map((change) => asText(store, change)).join('\n')} />
    </section>
  );
}
