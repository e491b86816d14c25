import { evidenceOf } from '../../model/evidence.ts';
import { tell } from '../../model/describe.ts';
import type { Trouble } from '../../model/problems.ts';
import { clockText } from '../format-time.ts';
import { authorText, Glyph } from '../role-icon.tsx';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';

/** The changes that show it, each a link to its moment. */
export function Evidence({ page, trouble }: { readonly page: Page; readonly trouble: Trouble }) {
  const { count } = page.moment();
  const changes = evidenceOf(trouble, page.history.changes, count);
  return (
    <section>
      <h2>{page.say({ en: 'Evidence', ko: '증거' })}</h2>
      {changes.length === 0 && (
        <p class="note">
          {page.say({
            en: 'It began before the oldest change that this server still knows.',
            ko: '서버에 남아 있는 가장 오래된 변경보다 먼저 시작된 문제입니다.',
          })}
        </p>
      )}
      <ol class="facts">
        {changes.map((change) => (
          <li key={change.revision}>
            <button
              title={page.say({ en: 'Go to this moment', ko: '이 시점으로 가기' })}
              onClick={() => page.showChange(change)}
            >
              {clockText(change.at, 2)}
            </button>
            <Glyph role={change.author.role} />
            <span>
              <em>{page.say(authorText(change.author))}</em> {rich(page.say(tell(change)))}
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}
