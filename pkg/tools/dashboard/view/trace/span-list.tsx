import { styleOfRole } from '../role-icon.tsx';
import { richText } from '../rich-text.tsx';
import type { SpansProps } from './spans-props.ts';
import { actionOf, lineOf, timeOf } from './span-labels.ts';

/** Replaces the diagram on narrow screens, with one item per write. */
export function SpanList({ store, spans, index, go }: SpansProps) {
  const isActor = (i: number): boolean => spans[i]?.kind === 'actor' || spans[i]?.kind === 'rules';
  const current = spans.findLastIndex((_, i) => i <= index && isActor(i));
  return (
    <ol class="span-list">
      {spans.map((span, i) => {
        const time = timeOf(span);
        return isActor(i) ? (
          <li key={i} class={i === current ? 'sel' : ''} style={{ '--a': `var(--${styleOfRole[span.author.role]})` }}>
            <button aria-current={i === current} onClick={() => go(i)}>
              <b>{store.t(lineOf(span))}</b>
              <small>{time && store.t(time)}</small>
              <span>{richText(store.t(actionOf(span)))}</span>
            </button>
          </li>
        ) : null;
      })}
    </ol>
  );
}
