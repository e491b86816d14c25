import type { Change } from '../../history/change.ts';
import { isRoutine, describeChange } from '../model/describe.ts';
import { formatTime } from './format-time.ts';
import { authorText, RoleIcon } from './role-icon.tsx';
import type { Store } from './store.ts';
import { richText } from './rich-text.tsx';

/** One change with its time and author. Clicking it moves the cursor there. */
export function ChangeLine({ store, change }: { readonly store: Store; readonly change: Change }) {
  return (
    <li class={isRoutine(change) ? 'routine' : undefined}>
      <button onClick={() => store.showChange(change)}>
        <time>{formatTime(change.at)}</time>
        <RoleIcon role={change.author.role} />
        <span>
          <em>{store.t(authorText(change.author))}</em> {richText(store.t(describeChange(change)))}
        </span>
      </button>
    </li>
  );
}
