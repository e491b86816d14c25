import { useMemo, useState } from 'preact/hooks';
import type { Change } from '../../../history/change.ts';
import { describeChange, isRoutine } from '../../model/describe.ts';
import { objectDiff } from '../../model/object-yaml.ts';
import { formatTime } from '../format-time.ts';
import { labels } from '../labels.ts';
import { richText } from '../rich-text.tsx';
import { authorText } from '../role-icon.tsx';
import type { Store } from '../store.ts';
import type { ObjectState } from './use-object.ts';

const pageSize = 50;

const lineClasses: Readonly<Record<string, string>> = { '+': 'added', '-': 'removed', '@': 'hunk' };

function Diff({ store, change: { before, after } }: { readonly store: Store; readonly change: Change }) {
  const lines = useMemo(() => objectDiff(before, after), [before, after]);
  if (lines.length === 0)
    return <p class="note">{store.t({ en: 'Only managedFields changed.', ko: 'managedFields만 변경되었습니다.' })}</p>;
  return (
    <pre class="yaml-diff">
      {lines.map((line, index) => (
        <span key={index} class={lineClasses[line.charAt(0)]}>
          {line.startsWith('@') ? line.slice(3) : line}
        </span>
      ))}
    </pre>
  );
}

function Revision({
  store,
  change,
  startsOpen,
}: {
  readonly store: Store;
  readonly change: Change;
  readonly startsOpen: boolean;
}) {
  const [isOpen, setOpen] = useState(startsOpen);
  return (
    <li>
      <details open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>
          <em>{store.t(authorText(change.author))}</em> {richText(store.t(describeChange(change)))}
          <small>
            {formatTime(change.at)} · {store.t(labels.revision)} {change.revision}
          </small>
        </summary>
        {isOpen && <Diff store={store} change={change} />}
        <button class="plain" onClick={() => store.showChange(change)}>
          {store.t({ en: 'Show the cluster at this time', ko: '이 시점의 클러스터 보기' })}
        </button>
      </details>
    </li>
  );
}

/** Every revision of an object up to the cursor, newest first, with its author and a diff. */
export function HistoryTab({
  store,
  state: { changes, hasHistory },
}: {
  readonly store: Store;
  readonly state: ObjectState;
}) {
  const [limit, setLimit] = useState(pageSize);
  const notable = changes.filter((change) => !isRoutine(change));
  const showRoutine = store.state.showRoutine || notable.length === 0;
  const shown = showRoutine ? changes : notable;
  const unavailable = {
    en: 'Earlier changes are not available. API servers keep old revisions for only a few minutes.',
    ko: '이전 변경은 볼 수 없습니다. API 서버는 지난 리비전을 몇 분 동안만 보관합니다.',
  };
  return (
    <>
      {notable.length > 0 && notable.length < changes.length && (
        <label class="check">
          <input
            type="checkbox"
            checked={showRoutine}
            onChange={({ currentTarget }) => store.update({ showRoutine: currentTarget.checked })}
          />
          {store.t({ en: 'Include status updates', ko: '상태 갱신 포함' })} ({changes.length - notable.length})
        </label>
      )}
      <ol class="revisions">
        {shown
          .slice(-limit)
          .reverse()
          .map((change, index) => (
            <Revision key={change.revision} store={store} change={change} startsOpen={index === 0} />
          ))}
      </ol>
      {shown.length > limit && (
        <button class="plain" onClick={() => setLimit(limit + pageSize)}>
          {store.t({ en: 'Show older revisions', ko: '이전 리비전 보기' })}
        </button>
      )}
      {changes[0]?.verb !== 'create' && <p class="note">{store.t(hasHistory ? unavailable : labels.loading)}</p>}
    </>
  );
}
