import { useMemo } from 'preact/hooks';
import { partsOf } from '../../../recording/history/change.ts';
import type { Text } from '../../model/language.ts';
import { tell } from '../../model/describe.ts';
import { spanText } from '../format-time.ts';
import { CloseButton } from '../close-button.tsx';
import { authorText, styleOfRole } from '../role-icon.tsx';
import { Scores } from '../trace/scores.tsx';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';
import { stateWords } from '../overview/state-labels.ts';

function factsOf(page: Page): readonly (readonly [Text, string])[] {
  const { workloads } = page.moment().model;
  const workload = workloads.find(({ pods }) => pods.some(({ id }) => id === page.choice.pod));
  const pod = workload?.pods.find(({ id }) => id === page.choice.pod);
  if (workload === undefined || pod === undefined) return [];
  const { spec, status } = pod.pod;
  const requests = Object.entries(spec?.containers[0]?.resources?.requests ?? {});
  return (
    [
      [{ en: 'State', ko: '상태' }, page.say(stateWords[pod.state])],
      [{ en: 'Machine', ko: '노드' }, pod.machine],
      [{ en: 'Image', ko: '이미지' }, (spec?.containers ?? []).map(({ image }) => image).join(', ')],
      [{ en: 'Address', ko: '주소' }, status?.podIP ?? ''],
      [{ en: 'Belongs to', ko: '소속' }, workload.kind === 'Pod' ? '' : `${workload.kind} ${workload.name}`],
      [{ en: 'Asks for', ko: '요청' }, requests.map(([name, amount]) => `${name} ${amount}`).join(', ')],
    ] as const
  ).filter(([, value]) => value !== '');
}

/** One pod, and all that happened to it up to the cursor, with the time between the steps. */
export function PodLife({ page }: { readonly page: Page }) {
  const { pod } = page.choice;
  const { revision: latest, time } = page.moment();
  const { history } = page;
  const all = useMemo(() => history.changes.filter(({ id }) => id === pod), [history, history.version, pod]);
  const own = all.filter(({ revision }) => revision <= latest);
  const facts = factsOf(page);
  const verdict = pod === undefined ? undefined : page.steps.verdictOn(pod, time);
  return (
    <section class="life">
      <h2>
        {partsOf(pod ?? '').name}
        <CloseButton page={page} close={() => page.choose({ pod: undefined })} />
      </h2>
      {facts.length === 0 && (
        <p>{page.say({ en: 'It does not exist at this moment.', ko: '이 시점에는 없습니다.' })}</p>
      )}
      <dl>
        {facts.map(([name, value]) => (
          <div key={name.en}>
            <dt>{page.say(name)}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      {verdict && Object.keys(verdict.scores).length > 1 && (
        <>
          <h3>{page.say({ en: 'What the scheduler gave each machine', ko: '스케줄러가 매긴 노드 점수' })}</h3>
          <Scores verdict={verdict} />
        </>
      )}
      <h3>{page.say({ en: 'Its life so far', ko: '지금까지의 삶' })}</h3>
      <ol class="lifeline">
        {own.map((change, place) => {
          const next = own[place + 1];
          return (
            <li key={change.revision} style={{ '--a': `var(--${styleOfRole[change.author.role]})` }}>
              <button onClick={() => page.showChange(change)}>
                <span>
                  <em>{page.say(authorText(change.author))}</em> {rich(page.say(tell(change)))}
                </span>
              </button>
              {next && <small>{page.say(spanText(next.at - change.at))}</small>}
            </li>
          );
        })}
      </ol>
    </section>
  );
}
