import type { Change } from '../../../recording/history/change.ts';
import { headlineOf } from '../../model/headline.ts';
import { isRoutine } from '../../model/describe.ts';
import type { Problem } from '../../model/problems.ts';
import { ChangeLine } from '../change-line.tsx';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';

/** As many as one reads at a glance. */
const linesMax = 9;

/** More than these would push what has just happened out of sight. */
const needsMax = 4;

/** How far back the list looks for changes that are more than counts. */
const lookedAtMax = 2000;

/** The last changes that are more than counts, the newest first. */
function latestOf(changes: readonly Change[], count: number): readonly Change[] {
  const latest: Change[] = [];
  for (let place = count - 1; place >= Math.max(0, count - lookedAtMax) && latest.length < linesMax; place--) {
    const change = changes[place];
    if (change !== undefined && !isRoutine(change)) latest.push(change);
  }
  return latest;
}

function Needs({ store, problems }: { readonly store: Store; readonly problems: readonly Problem[] }) {
  const more = problems.length - needsMax;
  return (
    <>
      {problems.slice(0, needsMax).map(({ key, workload, sentence }) => (
        <button key={key} class="need" onClick={() => store.update({ view: 'problems', problem: key })}>
          <b>{workload.split('/').at(-1)}</b>
          <span>{store.t(sentence)}</span>
          <u>{store.t({ en: 'Show why', ko: '이유 보기' })}</u>
        </button>
      ))}
      {more > 0 && (
        <button class="more" onClick={() => store.update({ view: 'problems', problem: problems[needsMax]?.key })}>
          {store.t({ en: `and ${more} more`, ko: `외 ${more}건` })}
        </button>
      )}
    </>
  );
}

/** What needs somebody now, and what has just happened. */
export function Activity({ store }: { readonly store: Store }) {
  const { model, problems, count, isNow } = store.snapshot();
  const { language } = store.state;
  const latest = latestOf(store.history.changes, count);
  const title = isNow
    ? { en: 'Who just did what', ko: '방금 누가 무엇을 했나' }
    : { en: 'What had just happened', ko: '그때 막 일어난 일' };
  return (
    <>
      <section class="needs">
        <h2>{store.t(headlineOf(model, problems))}</h2>
        <Memo by={[language, ...problems]}>{() => <Needs store={store} problems={problems} />}</Memo>
      </section>
      {latest.length > 0 && (
        <section>
          <h2>{store.t(title)}</h2>
          <ol class="lines">
            {latest.map((change) => (
              <Memo key={change.revision} by={[change, language]}>
                {() => <ChangeLine store={store} change={change} />}
              </Memo>
            ))}
          </ol>
        </section>
      )}
    </>
  );
}
