import { roles, type Change } from '../../../recording/history/change.ts';
import { isBookkeeping, tell } from '../../model/describe.ts';
import { ChangeLine } from '../change-line.tsx';
import { clockText, spanText } from '../format-time.ts';
import { CloseButton } from '../close-button.tsx';
import { authorText, Glyph, nameOfRole } from '../role-icon.tsx';
import type { Page } from '../store.ts';

/** More lines than this say less than the counts above them. */
const linesMax = 200;

function asText(page: Page, { at, author, revision, ...change }: Change): string {
  const told = page.say(tell({ at, author, revision, ...change })).replaceAll('`', '');
  return `${clockText(at, 3)}  ${page.say(authorText(author))} ${told}  (revision ${revision})`;
}

/** Who did what between two moments. */
export function SpanChanges({ page }: { readonly page: Page }) {
  const [from, to] = page.choice.span ?? [0, 0];
  const { history } = page;
  const all = history.changes.slice(history.countAt(from), history.countAt(to));
  const counts = all.filter(isBookkeeping).length;
  const shown = page.choice.bookkeeping ? all : all.filter((change) => !isBookkeeping(change));
  const length = spanText(to - from);
  const copy = (): void => void navigator.clipboard.writeText(shown.map((change) => asText(page, change)).join('\n'));
  return (
    <section class="span">
      <h2>
        {page.say({ en: `${all.length} changes in ${length.en}`, ko: `${length.ko} 동안 변경 ${all.length}건` })}
        <CloseButton page={page} close={() => page.choose({ span: undefined })} />
      </h2>
      <p class="when">
        {clockText(from, 2)} – {clockText(to, 2)}
      </p>
      <div class="shares">
        {roles
          .map((role) => ({ role, count: all.filter(({ author }) => author.role === role).length }))
          .filter(({ count }) => count > 0)
          .map(({ role, count }) => (
            <span key={role}>
              <Glyph role={role} />
              {page.say(nameOfRole[role])} {count}
            </span>
          ))}
      </div>
      <label class="check">
        <input
          type="checkbox"
          checked={page.choice.bookkeeping}
          onChange={({ currentTarget }) => page.choose({ bookkeeping: currentTarget.checked })}
        />
        {page.say({ en: 'Bookkeeping', ko: '집계 기록' })} ({counts})
      </label>
      <ol class="lines">
        {shown.slice(0, linesMax).map((change) => (
          <ChangeLine key={change.revision} page={page} change={change} />
        ))}
      </ol>
      {shown.length > linesMax && (
        <p class="note">
          {page.say({ en: `and ${shown.length - linesMax} more`, ko: `외 ${shown.length - linesMax}건` })}
        </p>
      )}
      <button class="plain" onClick={copy}>
        {page.say({ en: 'Copy as text', ko: '텍스트로 복사' })}
      </button>
    </section>
  );
}
