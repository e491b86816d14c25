import type { ComponentChildren } from 'preact';
import type { Backend } from '../../routing/backends.ts';
import { ruleText } from '../../routing/kernel-rules.ts';
import type { RequestWay } from '../../routing/route.ts';
import { leaves, reachesNobody } from '../../routing/messages.ts';
import type { Text } from '../../model/language.ts';
import type { Workload } from '../../model/workloads.ts';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';

/** More rules than this are a number: a Service may have thousands of pods. */
const diceMax = 12;

export type PodOfService = Workload['pods'][number];

interface StationProps {
  readonly page: Page;
  readonly place: number;
  readonly title: Text;
  readonly text: Text | undefined;
  readonly raw: string;
  readonly children?: ComponentChildren;
}

function Station({ page, place, title, text, raw, children }: StationProps) {
  return (
    <section class="station" style={{ '--n': String(place) }}>
      <h2>{page.say(title)}</h2>
      <p>{text && rich(page.say(text))}</p>
      {children}
      {raw !== '' && <code class="raw">{raw}</code>}
    </section>
  );
}

interface DiceProps {
  readonly page: Page;
  readonly backends: readonly Backend[];
  readonly picked: number;
  readonly pick: (backend: Backend) => void;
}

function Dice({ page, backends, picked, pick }: DiceProps) {
  // The one that won is always seen, whatever its place.
  const first = Math.max(0, Math.min(picked - diceMax + 2, backends.length - diceMax));
  const shown = backends.slice(first, first + diceMax);
  const hidden = backends.length - shown.length;
  const rest: Text = backends.length === 1 ? { en: 'all', ko: '모두' } : { en: 'the rest', ko: '나머지' };
  return (
    <ol class="dice">
      {shown.map((backend, i) => {
        const { address, port, probability, choice } = backend;
        const place = first + i;
        const style = place === picked ? 'won' : place < picked ? 'passed' : '';
        return (
          <li key={`${address}:${port}`} class={style}>
            <button title={choice && ruleText(choice)} aria-pressed={place === picked} onClick={() => pick(backend)}>
              <span>{probability === undefined ? page.say(rest) : `${Math.round(probability * 100)} %`}</span>
              <i>
                <u style={{ width: `${(probability ?? 1) * 100}%` }} />
              </i>
              <b>{address}</b>
            </button>
          </li>
        );
      })}
      {hidden > 0 && <li class="more">{page.say({ en: `and ${hidden} more rules`, ko: `외 규칙 ${hidden}개` })}</li>}
    </ol>
  );
}

interface StopsProps extends DiceProps {
  readonly way: RequestWay;
  readonly pod: PodOfService | undefined;
  /** The machine where the request is. */
  readonly from: string;
}

/** Name, address, dice, pod. */
export function Stops({ page, way, pod, from, ...dice }: StopsProps) {
  const to = way.backends[dice.picked];
  return (
    <>
      <Station page={page} place={1} title={{ en: 'Name', ko: '이름' }} {...way.name} />
      <Station page={page} place={2} title={{ en: 'Address', ko: '주소' }} {...way.address} />
      <Station page={page} place={3} title={{ en: 'Dice', ko: '주사위' }} {...way.dice}>
        <Dice page={page} {...dice} />
      </Station>
      <Station
        page={page}
        place={4}
        title={{ en: 'Pod', ko: '파드' }}
        text={to === undefined ? reachesNobody : leaves(to.rewrite !== undefined, from, pod?.machine ?? '')}
        raw={to?.rewrite ? ruleText(to.rewrite) : ''}
      >
        {to && (
          <div class="arrived">
            {pod && <span class={`pod ${pod.state}`}>{pod.version}</span>}
            <div>
              <b>{pod?.name ?? to.address}</b>
              <small>
                {to.address}:{to.port}
              </small>
            </div>
          </div>
        )}
      </Station>
    </>
  );
}
