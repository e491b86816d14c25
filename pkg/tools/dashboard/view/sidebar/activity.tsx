import type { Change } from '../../../history/change.ts';
import { isRoutine } from '../../model/describe.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Problem } from '../../../diagnosis/problems.ts';
import { ChangeLine } from '../change-line.tsx';
import { formatTime } from '../format-time.ts';
import { labels } from '../labels.ts';
import { Memo } from '../memo.tsx';
import { healthText, missingResources } from '../notices.tsx';
import { ProblemCard } from '../problem-card.tsx';
import type { Store } from '../store.ts';

const changesMax = 12;

/** More problems would push the recent changes out of view. */
const problemsMax = 3;

/** The maximum number of changes to scan for those that are not routine. */
const scanMax = 2000;

/** Returns the latest changes in the selected namespace that are not routine, newest first. */
function recentChanges(store: Store, count: number): readonly Change[] {
  const recent: Change[] = [];
  for (let index = count - 1; index >= Math.max(0, count - scanMax) && recent.length < changesMax; index--) {
    const change = store.history.changes[index];
    // The API server's own writes are those of bootstrapping the cluster.
    const isBootstrap = change?.author.name === 'API server';
    if (change && !isBootstrap && store.concerns(change.id) && !isRoutine(change)) recent.push(change);
  }
  return recent;
}

/** Claims that nothing changed only for the time that the history covers. */
function noChangesText({ source, history }: Store, count: number): Text {
  const { hasHistory, isCompacted } = source.connection();
  if (!hasHistory) return labels.loading;
  if (!isCompacted && count <= scanMax) return { en: 'No changes.', ko: '변경이 없습니다.' };
  const oldest = count === 0 ? undefined : history.changes[Math.max(0, count - scanMax)];
  if (!oldest?.at) return { en: 'Earlier changes are not available.', ko: '이전 변경은 볼 수 없습니다.' };
  const since = formatTime(oldest.at);
  return { en: `No changes since ${since}.`, ko: `${since} 이후 변경이 없습니다.` };
}

function ProblemCards({ store, problems }: { readonly store: Store; readonly problems: readonly Problem[] }) {
  const more = problems.length - problemsMax;
  return (
    <>
      {problems.slice(0, problemsMax).map((problem) => (
        <ProblemCard key={problem.key} store={store} problem={problem} hasSubject />
      ))}
      {more > 0 && (
        <button class="plain" onClick={() => store.update({ view: 'problems', problem: problems[problemsMax]?.key })}>
          {store.t({ en: `and ${more} more`, ko: `외 ${more}건` })}
        </button>
      )}
    </>
  );
}

/** The current problems and the most recent changes. */
export function Activity({ store }: { readonly store: Store }) {
  const { problems, count, isNow, isLoading, isDiagnosed, isListing } = store.snapshot();
  if (isLoading) return null;
  const { language } = store.state;
  const recent = recentChanges(store, count);
  const title = isNow
    ? { en: 'Recent changes', ko: '최근 변경' }
    : { en: 'Changes before this time', ko: '이 시점 직전의 변경' };
  return (
    <>
      {isDiagnosed && (problems.length > 0 || (!isListing && !missingResources(store).includes('pods'))) && (
        <section class="health">
          <h2>{store.t(healthText(store))}</h2>
          <ProblemCards store={store} problems={problems} />
        </section>
      )}
      <section>
        <h2>{store.t(title)}</h2>
        {recent.length === 0 && !missingResources(store).includes('pods') && (
          <p class="note">{store.t(noChangesText(store, count))}</p>
        )}
        <ol class="lines">
          {recent.map((change) => (
            <Memo key={`${change.revision} ${change.id}`} by={[change, language, store.scope]}>
              {() => <ChangeLine store={store} change={change} />}
            </Memo>
          ))}
        </ol>
      </section>
    </>
  );
}
