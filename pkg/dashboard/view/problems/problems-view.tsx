import { troubledName } from '../../model/evidence.ts';
import { headlineOf } from '../../model/headline.ts';
import type { Trouble } from '../../model/problems.ts';
import { spanText } from '../format-time.ts';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';
import { Evidence } from './evidence.tsx';
import { LastWords } from './container-log.tsx';
import { Mend } from './suggested-command.tsx';
import { Placement } from './placement.tsx';

/** For how long it has lasted. Empty if nobody knows. */
function sinceText(page: Page, { since }: Trouble): string {
  if (since === undefined) return '';
  const { en, ko } = spanText(Math.max(1000, page.moment().time - since));
  return page.say({ en: `for ${en}`, ko: `${ko} 동안` });
}

function TroubleList({ page, chosen }: { readonly page: Page; readonly chosen: Trouble | undefined }) {
  return (
    <nav aria-label={page.say({ en: 'What needs you', ko: '살펴볼 문제' })}>
      {page.moment().troubles.map((trouble) => {
        const since = sinceText(page, trouble);
        return (
          <Kept key={trouble.key} by={[trouble, since, trouble === chosen, page.choice.language]}>
            {() => (
              <button
                aria-current={trouble === chosen ? 'true' : undefined}
                onClick={() => page.choose({ trouble: trouble.key })}
              >
                <b>{troubledName(trouble)}</b>
                <span>{page.say(trouble.sentence)}</span>
                {since !== '' && <small>{since}</small>}
              </button>
            )}
          </Kept>
        );
      })}
    </nav>
  );
}

function Calm({ page }: { readonly page: Page }) {
  const { model } = page.moment();
  return (
    <div class="calm">
      <h1>{page.say(headlineOf(model, []))}</h1>
      <p>
        {page.say({
          en: 'Red bands in the timeline lead to the moments when something did not.',
          ko: '타임라인의 붉은 띠를 누르면 문제가 있던 때로 갑니다.',
        })}
      </p>
    </div>
  );
}

/** The trouble that was chosen is over: whoever has just mended it comes back to this. */
function Over({ page }: { readonly page: Page }) {
  const { isNow } = page.moment();
  return (
    <article>
      <h1>
        {page.say(
          isNow
            ? { en: 'At this moment all is well here.', ko: '지금은 문제가 없습니다.' }
            : { en: 'Not at this moment.', ko: '이 시점에는 없던 문제입니다.' },
        )}
      </h1>
      <p class="lead">
        {page.say({ en: 'What else needs you stands in the list.', ko: '남은 문제는 목록에 있습니다.' })}
      </p>
    </article>
  );
}

function Reason({ page, trouble }: { readonly page: Page; readonly trouble: Trouble }) {
  return (
    <article>
      <p class="whose">{troubledName(trouble)}</p>
      <h1>{page.say(trouble.sentence)}.</h1>
      <p class="lead">{rich(page.say(trouble.reasoning))}</p>
      {trouble.command !== undefined && <Mend page={page} command={trouble.command} />}
      <Placement page={page} trouble={trouble} />
      <LastWords page={page} trouble={trouble} />
      <Evidence page={page} trouble={trouble} />
      {trouble.message !== '' && <blockquote>{trouble.message}</blockquote>}
    </article>
  );
}

/** What is wrong, and what mends it. */
export function WhyBoard({ page }: { readonly page: Page }) {
  const { troubles } = page.moment();
  const { trouble: key } = page.choice;
  const chosen = key === undefined ? troubles[0] : troubles.find((trouble) => trouble.key === key);
  if (troubles.length === 0) return <Calm page={page} />;
  return (
    <div class="why">
      <TroubleList page={page} chosen={chosen} />
      {chosen === undefined ? <Over page={page} /> : <Reason page={page} trouble={chosen} />}
    </div>
  );
}
