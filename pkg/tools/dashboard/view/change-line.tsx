import { partsOf, type Change } from '../../history/change.ts';
import { isFailure, isRoutine, describeChange } from '../model/describe.ts';
import { formatTime } from './format-time.ts';
import { authorText, RoleIcon } from './role-icon.tsx';
import type { Store } from './store.ts';
import { richText } from './rich-text.tsx';

/** One change with its time and author. Clicking it moves the cursor there. */
export function ChangeLine({ store, change }: { readonly store: Store; readonly change: Change }) {
  const { namespace } = partsOf(change.id);
  return (
    <li class={isRoutine(change) ? 'routine' : undefined}>
      <button onClick={() => store.showChange(change)}>
        <time>{formatTime(change.at)}</time>
        <RoleIcon role={change.author.role} isFailure={isFailure(change)} />
        <span>
          <em>{store.t(authorText(change.author))}</em> {richText(store.t(describeChange(change)))}
          {store.scope === '' && namespace !== '' && (
            <>
              {' '}
              <small>· {namespace}</small>
            </>
          )}
        </span>
      </button>
    </li>
  );
}
