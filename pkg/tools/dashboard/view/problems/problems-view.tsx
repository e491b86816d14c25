import { useRef } from 'preact/hooks';
import type { Text } from '../../../diagnosis/model/language.ts';
import { partsOf, type ObjectId } from '../../../history/change.ts';
import { problemStart } from '../../model/problem-intervals.ts';
import type { Problem } from '../../../diagnosis/problems.ts';
import { formatDuration } from '../format-time.ts';
import { labels } from '../labels.ts';
import { Memo } from '../memo.tsx';
import { healthText, Loading, missingResources } from '../notices.tsx';
import { ObjectLink } from '../object-link.tsx';
import { ProblemSubject, problemText, severityLabels } from '../problem-card.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { Evidence } from './evidence.tsx';
import { ContainerLog } from './container-log.tsx';
import { SuggestedCommands } from './suggested-command.tsx';
import { Placement } from './placement.tsx';

/** Returns how long a problem has lasted, or an empty string if that is unknown. */
function sinceText(store: Store, problem: Problem): string {
  const { time } = store.snapshot();
  const since = problemStart(problem, store.intervals, time);
  if (since === undefined) return '';
  const { en, ko } = formatDuration(Math.max(1000, time - since));
  return store.t({ en: `for ${en}`, ko: `${ko} 동안` });
}

/** Says which resources the list of problems does not cover. */
function Unchecked({ store }: { readonly store: Store }) {
  const { objects = [], unlisted = [] } = store.source.otherObjects?.() ?? {};
  const { isNow } = store.snapshot();
  if ((isNow ? unlisted : objects).length === 0) return null;
  const names = `${unlisted.slice(0, 3).join(', ')}${unlisted.length > 3 ? ', …' : ''}`;
  const text = isNow
    ? { en: `Not checked, because they could not be listed: ${names}`, ko: `목록을 읽지 못해 검사하지 않음: ${names}` }
    : { en: 'Custom resources are checked only for the present.', ko: '커스텀 리소스는 현재 시점만 검사합니다.' };
  return <p class="note unchecked">{store.t(text)}</p>;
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
                data-severity={problem.severity}
                aria-current={problem === selected ? 'true' : undefined}
                onClick={() => store.update({ problem: problem.key })}
              >
                <ProblemSubject store={store} problem={problem} />
                <span>{problemText(store, problem)}</span>
                {since !== '' && <small>{since}</small>}
              </button>
            )}
          </Memo>
        );
      })}
      <Unchecked store={store} />
    </nav>
  );
}

function NoProblems({ store }: { readonly store: Store }) {
  if (missingResources(store).includes('pods')) return null;
  return (
    <div class="placeholder">
      <h1>{store.t(healthText(store))}</h1>
      <p>
        {store.t({
          en: 'Red bars in the timeline mark earlier problems. Click one to see it.',
          ko: '타임라인의 붉은 띠를 누르면 문제가 있던 때로 갑니다.',
        })}
      </p>
      <Unchecked store={store} />
    </div>
  );
}

function endedText(store: Store, id: ObjectId): Text {
  const { isNow, workloads, problems } = store.snapshot();
  if (!isNow) return { en: 'This problem did not exist at this time.', ko: '이 시점에는 없던 문제입니다.' };
  // A problem also disappears while a failing pod is being replaced, or when another problem takes its place.
  const isStarting = workloads.some(
    (workload) => workload.id === id && workload.ready < Math.max(workload.wanted, workload.pods.length),
  );
  return isStarting || problems.some(({ workload }) => workload === id)
    ? { en: 'This problem is not detected at the moment.', ko: '지금은 이 문제가 감지되지 않습니다.' }
    : { en: 'This problem is resolved.', ko: '이 문제는 해결되었습니다.' };
}

/** Shown when the selected problem no longer exists, for example right after its fix. */
function Ended({ store, id }: { readonly store: Store; readonly id: ObjectId }) {
  return (
    <article>
      <h1>{store.t(endedText(store, id))}</h1>
      <p class="lead">
        {store.t({ en: 'The remaining problems are in the list.', ko: '남은 문제는 목록에 있습니다.' })}
      </p>
    </article>
  );
}

function ProblemDetail({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  const { resource, namespace, name } = partsOf(problem.workload);
  const severity = severityLabels[problem.severity];
  return (
    <article>
      <p class="subject">
        {severity && (
          <b class="bad" data-severity={problem.severity}>
            {store.t(severity)}
          </b>
        )}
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
  const { problems, isDiagnosed, isListing } = store.snapshot();
  const { problem: key } = store.state;
  const lastShown = useRef<Problem | undefined>(undefined);
  const current = problems.find((problem) => problem.key === key);
  if (current !== undefined) lastShown.current = current;
  // A key from another namespace, or from an old link, says nothing about whether that problem has ended.
  const ended = [lastShown.current, ...store.intervals].find(
    (problem) => problem !== undefined && problem.key === key && store.concerns(problem.workload),
  );
  const selected = current ?? (ended === undefined ? problems[0] : undefined);
  if (!isDiagnosed || (isListing && (key === undefined ? selected : current) === undefined))
    return <Loading store={store} />;
  if (problems.length === 0) return <NoProblems store={store} />;
  return (
    <div class="problems">
      <ProblemList store={store} selected={selected} />
      {selected && <ProblemDetail store={store} problem={selected} />}
      {!selected && ended && <Ended store={store} id={ended.workload} />}
    </div>
  );
}
