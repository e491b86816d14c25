import { styleOfRole } from '../role-icon.tsx';
import { rich } from '../rich-text.tsx';
import type { StopsProps } from './spans-props.ts';
import { deedOf, lineOf, timeOf } from './span-labels.ts';

/** On a narrow page the train's stops are a list, a line for each write. */
export function StopList({ page, stops, place, go }: StopsProps) {
  const isActor = (i: number): boolean => stops[i]?.kind === 'actor' || stops[i]?.kind === 'rules';
  const current = stops.findLastIndex((_, i) => i <= place && isActor(i));
  return (
    <ol class="stops">
      {stops.map((stop, i) => {
        const time = timeOf(stop);
        return isActor(i) ? (
          <li key={i} class={i === current ? 'sel' : ''} style={{ '--a': `var(--${styleOfRole[stop.author.role]})` }}>
            <button aria-current={i === current} onClick={() => go(i)}>
              <b>{page.say(lineOf(stop))}</b>
              <small>{time && page.say(time)}</small>
              <span>{rich(page.say(deedOf(stop)))}</span>
            </button>
          </li>
        ) : null;
      })}
    </ol>
  );
}
