import type { Change } from '../../recording/history/change.ts';
import { isBookkeeping, tell } from '../model/describe.ts';
import { clockText } from './format-time.ts';
import { authorText, Glyph } from './role-icon.tsx';
import type { Page } from './store.ts';
import { rich } from './rich-text.tsx';

/** One change: when, who, what. Leads to its moment. */
export function ChangeLine({ page, change }: { readonly page: Page; readonly change: Change }) {
  return (
    <li class={isBookkeeping(change) ? 'quiet' : undefined}>
      <button onClick={() => page.showChange(change)}>
        <time>{clockText(change.at, 2).slice(3)}</time>
        <Glyph role={change.author.role} />
        <span>
          <em>{page.say(authorText(change.author))}</em> {rich(page.say(tell(change)))}
        </span>
      </button>
    </li>
  );
}
