import type { Change } from '../../../recording/history/change.ts';
import { headlineOf } from '../../model/headline.ts';
import { isBookkeeping } from '../../model/describe.ts';
import type { Trouble } from '../../model/problems.ts';
import { ChangeLine } from '../change-line.tsx';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';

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
    if (change !== undefined && !isBookkeeping(change)) latest.push(change);
  }
  return latest;
}

function Needs({ page, troubles }: { readonly page: Page; readonly troubles: readonly Trouble[] }) {
  const more = troubles.length - needsMax;
  return (
    <>
      {troubles.slice(0, needsMax).map(({ key, workload, sentence }) => (
        <button key={key} class="need" onClick={() => page.choose({ view: 'why', trouble: key })}>
          <b>{workload.split('/').at(-1)}</b>
          <span>{page.say(sentence)}</span>
          <u>{page.say({ en: 'Show why', ko: '이유 보기' })}</u>
        </button>
      ))}
      {more > 0 && (
        <button class="more" onClick={() => page.choose({ view: 'why', trouble: troubles[needsMax]?.key })}>
          {page.say({ en: `and ${more} more`, ko: `외 ${more}건` })}
        </button>
      )}
    </>
  );
}

/** What needs somebody now, and what has just happened. */
export function Story({ page }: { readonly page: Page }) {
  const { model, troubles, count, isNow } = page.moment();
  const { language } = page.choice;
  const latest = latestOf(page.history.changes, count);
  const title = isNow
    ? { en: 'Who just did what', ko: '방금 누가 무엇을 했나' }
    : { en: 'What had just happened', ko: '그때 막 일어난 일' };
  return (
    <>
      <section class="needs">
        <h2>{page.say(headlineOf(model, troubles))}</h2>
        <Kept by={[language, ...troubles]}>{() => <Needs page={page} troubles={troubles} />}</Kept>
      </section>
      {latest.length > 0 && (
        <section>
          <h2>{page.say(title)}</h2>
          <ol class="lines">
            {latest.map((change) => (
              <Kept key={change.revision} by={[change, language]}>
                {() => <ChangeLine page={page} change={change} />}
              </Kept>
            ))}
          </ol>
        </section>
      )}
    </>
  );
}
