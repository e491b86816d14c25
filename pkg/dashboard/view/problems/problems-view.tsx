import { partsOf } from '../../../history/change.ts';
import { subjectName } from '../../model/evidence.ts';
import { headlineOf } from '../../model/headline.ts';
import type { Problem } from '../../../diagnosis/problems.ts';
import { formatDuration } from '../format-time.ts';
import { labels } from '../labels.ts';
import { Memo } from '../memo.tsx';
import { Loading, missingResources } from '../notices.tsx';
import { ObjectLink } from '../object-link.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { Evidence } from './evidence.tsx';
import { ContainerLog } from './container-log.tsx';
import { SuggestedCommands } from './suggested-command.tsx';
import { Placement } from './placement.tsx';

/** Returns how long a problem has lasted, or an empty string if that is unknown. */
function sinceText(store: Store, { since }: Problem): string {
  if (since === undefined) return '';
  const { en, ko } = formatDuration(Math.max(1000, store.snapshot().time - since));
  return store.t({ en: `for ${en}`, ko: `${ko} 동안` });
}

function ProblemList({ store, selected }: { readonly store: Store; readonly selected: Problem | undefined }) {
  return (
    <nav aria-label={store.t({ en: 'Problems', ko: '문제' })}>
      {store.snapshot().problems.map((problem) => {
        const since = sinceText(store, problem);
        return (
          <Memo key={problem.key} by={[problem, since, problem === selected, store.state.language]}>
            {() => (
              <button
                aria-current={problem === selected ? 'true' : undefined}
                onClick={() => store.update({ problem: problem.key })}
              >
                <b>
                  {subjectName(problem)} <small>{partsOf(problem.workload).namespace}</small>
                </b>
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

function NoProblems({ store }: { readonly store: Store }) {
  if (missingResources(store).includes('pods')) return null;
  return (
    <div class="placeholder">
      <h1>{store.t(headlineOf(store.snapshot(), []))}</h1>
      <p>
        {store.t({
          en: 'Red bars in the timeline mark earlier problems. Click one to see it.',
          ko: '타임라인의 붉은 띠를 누르면 문제가 있던 때로 갑니다.',
        })}
      </p>
    </div>
  );
}

/** Shown when the selected problem no longer exists, for example right after its fix. */
function Resolved({ store }: { readonly store: Store }) {
  const { isNow } = store.snapshot();
  return (
    <article>
      <h1>
        {store.t(
          isNow
            ? { en: 'This problem is resolved.', ko: '이 문제는 해결되었습니다.' }
            : { en: 'This problem did not exist at this time.', ko: '이 시점에는 없던 문제입니다.' },
        )}
      </h1>
      <p class="lead">
        {store.t({ en: 'The remaining problems are in the list.', ko: '남은 문제는 목록에 있습니다.' })}
      </p>
    </article>
  );
}

function ProblemDetail({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  const { resource, namespace, name } = partsOf(problem.workload);
  return (
    <article>
      <p class="subject">
        <ObjectLink store={store} id={problem.workload}>
          {[resource.split('.')[0], name].join('/')}
        </ObjectLink>
        {namespace !== '' && (
          <small>
            {store.t(labels.namespace)} {namespace}
          </small>
        )}
        {problem.pod !== undefined && problem.pod !== problem.workload && (
          <ObjectLink store={store} id={problem.pod}>
            pods/{partsOf(problem.pod).name}
          </ObjectLink>
        )}
      </p>
      <h1>{store.t(problem.sentence)}</h1>
      <p class="lead">{richText(store.t(problem.reasoning))}</p>
      <SuggestedCommands store={store} problem={problem} />
      <Placement store={store} problem={problem} />
      <ContainerLog store={store} problem={problem} />
      <Evidence store={store} problem={problem} />
      {problem.message !== '' && <blockquote>{problem.message}</blockquote>}
    </article>
  );
}

/** Lists the problems and explains the selected one. */
export function ProblemsView({ store }: { readonly store: Store }) {
  const { problems, isDiagnosed } = store.snapshot();
  if (!isDiagnosed) return <Loading store={store} />;
  const { problem: key } = store.state;
  const selected = key === undefined ? problems[0] : problems.find((problem) => problem.key === key);
  if (problems.length === 0) return <NoProblems store={store} />;
  return (
    <div class="problems">
      <ProblemList store={store} selected={selected} />
      {selected === undefined ? <Resolved store={store} /> : <ProblemDetail store={store} problem={selected} />}
    </div>
  );
}
