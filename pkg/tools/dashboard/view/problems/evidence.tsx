import { partsOf } from '../../../history/change.ts';
import { evidenceOf } from '../../model/evidence.ts';
import { describeChange, isFailure } from '../../model/describe.ts';
import type { Problem } from '../../../diagnosis/problems.ts';
import { formatTime } from '../format-time.ts';
import { authorText, RoleIcon } from '../role-icon.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { isWatched } from '../use-resources.ts';

/** Lists the changes related to a problem. Each links to its time. */
export function Evidence({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  const { count, model } = store.snapshot();
  // Custom resources are not on the timeline.
  if (!isWatched(partsOf(problem.workload).resource)) return null;
  const changes = evidenceOf(problem, store.history.changes, count, model.cluster);
  return (
    <section>
      <h2>{store.t({ en: 'Related changes', ko: '관련 변경' })}</h2>
      {changes.length === 0 && (
        <p class="note">
          {store.t({
            en: 'The problem began before the oldest revision that the API server still has.',
            ko: '서버에 남아 있는 가장 오래된 변경보다 먼저 시작된 문제입니다.',
          })}
        </p>
      )}
      <ol class="related">
        {changes.map((change) => (
          <li key={change.revision}>
            <button
              title={store.t({ en: 'Go to this time', ko: '이 시점으로 가기' })}
              onClick={() => store.showChange(change)}
            >
              {formatTime(change.at, 2)}
            </button>
            <RoleIcon role={change.author.role} isFailure={isFailure(change)} />
            <span>
              <em>{store.t(authorText(change.author))}</em> {richText(store.t(describeChange(change)))}
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}
