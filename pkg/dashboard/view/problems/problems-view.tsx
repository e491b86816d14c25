import { subjectName } from '../../model/evidence.ts';
import { headlineOf } from '../../model/headline.ts';
import type { Problem } from '../../model/problems.ts';
import { formatDuration } from '../format-time.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { Evidence } from './evidence.tsx';
import { ContainerLog } from './container-log.tsx';
import { SuggestedCommand } from './suggested-command.tsx';
import { Placement } from './placement.tsx';

/** For how long it has lasted. Empty if nobody knows. */
function sinceText(store: Store, { since }: Problem): string {
  if (since === undefined) return '';
  const { en, ko } = formatDuration(Math.max(1000, store.snapshot().time - since));
  return store.t({ en: `for ${en}`, ko: `${ko} 동안` });
}

function ProblemList({ store, chosen }: { readonly store: Store; readonly chosen: Problem | undefined }) {
  return (
    <nav aria-label={store.t({ en: 'What needs you', ko: '살펴볼 문제' })}>
      {store.snapshot().problems.map((problem) => {
        const since = sinceText(store, problem);
        return (
          <Memo key={problem.key} by={[problem, since, problem === chosen, store.state.language]}>
            {() => (
              <button
                aria-current={problem === chosen ? 'true' : undefined}
                onClick={() => store.update({ problem: problem.key })}
              >
                <b>{subjectName(problem)}</b>
                <span>{store.t(problem.sentence)}</span>
                {since !== '' && <small>{since}</small>}
              </button>
            )}
          </Memo>
        );
      })}
    </nav>
  );
}

function Calm({ store }: { readonly store: Store }) {
  const { model } = store.snapshot();
  return (
    <div class="calm">
      <h1>{store.t(headlineOf(model, []))}</h1>
      <p>
        {store.t({
          en: 'Red bands in the timeline lead to the moments when something did not.',
          ko: '타임라인의 붉은 띠를 누르면 문제가 있던 때로 갑니다.',
        })}
      </p>
    </div>
  );
}

/** The trouble that was chosen is over: whoever has just mended it comes back to this. */
function Over({ store }: { readonly store: Store }) {
  const { isNow } = store.snapshot();
  return (
    <article>
      <h1>
        {store.t(
          isNow
            ? { en: 'At this moment all is well here.', ko: '지금은 문제가 없습니다.' }
            : { en: 'Not at this moment.', ko: '이 시점에는 없던 문제입니다.' },
        )}
      </h1>
      <p class="lead">
        {store.t({ en: 'What else needs you stands in the list.', ko: '남은 문제는 목록에 있습니다.' })}
      </p>
    </article>
  );
}

function Reason({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  return (
    <article>
      <p class="whose">{subjectName(problem)}</p>
      <h1>{store.t(problem.sentence)}.</h1>
      <p class="lead">{richText(store.t(problem.reasoning))}</p>
      {problem.command !== undefined && <SuggestedCommand store={store} command={problem.command} />}
      <Placement store={store} problem={problem} />
      <ContainerLog store={store} problem={problem} />
      <Evidence store={store} problem={problem} />
      {problem.message !== '' && <blockquote>{problem.message}</blockquote>}
    </article>
  );
}

/** What is wrong, and what mends it. */
export function ProblemsView({ store }: { readonly store: Store }) {
  const { problems } = store.snapshot();
  const { problem: key } = store.state;
  const chosen = key === undefined ? problems[0] : problems.find((problem) => problem.key === key);
  if (problems.length === 0) return <Calm store={store} />;
  return (
    <div class="why">
      <ProblemList store={store} chosen={chosen} />
      {chosen === undefined ? <Over store={store} /> : <Reason store={store} problem={chosen} />}
    </div>
  );
}
