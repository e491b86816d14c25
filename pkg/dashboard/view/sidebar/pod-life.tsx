import { useMemo } from 'preact/hooks';
import { partsOf } from '../../../recording/history/change.ts';
import type { Text } from '../../model/language.ts';
import { describeChange } from '../../model/describe.ts';
import { formatDuration } from '../format-time.ts';
import { CloseButton } from '../close-button.tsx';
import { authorText, styleOfRole } from '../role-icon.tsx';
import { Scores } from '../trace/scores.tsx';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { stateLabels } from '../overview/state-labels.ts';

function factsOf(store: Store): readonly (readonly [Text, string])[] {
  const { workloads } = store.snapshot().model;
  const workload = workloads.find(({ pods }) => pods.some(({ id }) => id === store.state.pod));
  const pod = workload?.pods.find(({ id }) => id === store.state.pod);
  if (workload === undefined || pod === undefined) return [];
  const { spec, status } = pod.pod;
  const requests = Object.entries(spec?.containers[0]?.resources?.requests ?? {});
  return (
    [
      [{ en: 'State', ko: '상태' }, store.t(stateLabels[pod.state])],
      [{ en: 'Machine', ko: '노드' }, pod.nodeName],
      [{ en: 'Image', ko: '이미지' }, (spec?.containers ?? []).map(({ image }) => image).join(', ')],
      [{ en: 'Address', ko: '주소' }, status?.podIP ?? ''],
      [{ en: 'Belongs to', ko: '소속' }, workload.kind === 'Pod' ? '' : `${workload.kind} ${workload.name}`],
      [{ en: 'Asks for', ko: '요청' }, requests.map(([name, amount]) => `${name} ${amount}`).join(', ')],
    ] as const
  ).filter(([, value]) => value !== '');
}

/** One pod, and all that happened to it up to the cursor, with the time between the steps. */
export function PodLife({ store }: { readonly store: Store }) {
  const { pod } = store.state;
  const { revision: latest, time } = store.snapshot();
  const { history } = store;
  const all = useMemo(() => history.changes.filter(({ id }) => id === pod), [history, history.version, pod]);
  const own = all.filter(({ revision }) => revision <= latest);
  const facts = factsOf(store);
  const verdict = pod === undefined ? undefined : store.steps.schedulingOutcomeOf(pod, time);
  return (
    <section class="life">
      <h2>
        {partsOf(pod ?? '').name}
        <CloseButton store={store} close={() => store.update({ pod: undefined })} />
      </h2>
      {facts.length === 0 && <p>{store.t({ en: 'It does not exist at this moment.', ko: '이 시점에는 없습니다.' })}</p>}
      <dl>
        {facts.map(([name, value]) => (
          <div key={name.en}>
            <dt>{store.t(name)}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {verdict && Object.keys(verdict.scores).length > 1 && (
        <>
          <h3>{store.t({ en: 'What the scheduler gave each machine', ko: '스케줄러가 매긴 노드 점수' })}</h3>
          <Scores verdict={verdict} />
        </>
      )}
      <h3>{store.t({ en: 'Its life so far', ko: '지금까지의 삶' })}</h3>
      <ol class="lifeline">
        {own.map((change, place) => {
          const next = own[place + 1];
          return (
            <li key={change.revision} style={{ '--a': `var(--${styleOfRole[change.author.role]})` }}>
              <button onClick={() => store.showChange(change)}>
                <span>
                  <em>{store.t(authorText(change.author))}</em> {richText(store.t(describeChange(change)))}
                </span>
              </button>
              {next && <small>{store.t(formatDuration(next.at - change.at))}</small>}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
