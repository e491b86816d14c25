import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Span } from '../../model/trace-spans.ts';
import { nameOfRole, styleOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';
import type { SpansProps } from './spans-props.ts';
import { actionOf, lineOf, timeOf } from './span-labels.ts';
import { layoutOf, left, right, type Layout, type Placed } from './layout.ts';

const lettersMax = 46;
/** Of the words beside a stop, on average: enough to know whether they fit. */
const letterWidth = 6.8;

const colour = ({ author }: Span): Record<string, string> => ({ '--a': `var(--${styleOfRole[author.role]})` });

function Rail({ name, y, width, isMain }: { name: string; y: number; width: number; isMain?: boolean }) {
  const style = isMain === true ? ' main' : '';
  return (
    <g>
      <line x1={left} x2={width - right} y1={y} y2={y} class={`rail${style}`} />
      <text x={left - 14} y={y + 4} text-anchor="end" class={`rail-name${style}`}>
        {name}
      </text>
    </g>
  );
}

/** From one stop to the next: a request, or the news of a change. */
function Hop({ from, to, isLater }: { readonly from: Placed; readonly to: Placed; readonly isLater: boolean }) {
  const [x1, x2] = [from.x + from.width, to.x];
  const middle = (x1 + x2) / 2;
  const isNews = to.span.kind === 'actor' || to.span.kind === 'rules';
  return (
    <path
      d={`M${x1},${from.y} C${middle},${from.y} ${middle},${to.y} ${x2},${to.y}`}
      class={`hop${isNews ? ' news' : ''}${isLater ? ' later' : ''}`}
      style={colour(to.span)}
    />
  );
}

interface SpanMarkerProps {
  readonly store: Store;
  readonly place: Placed;
  readonly number: number;
  readonly isSelected: boolean;
  /** The last one on its line says what was done there: earlier words would lie under the train. */
  readonly hasWords: boolean;
  /** Where its words must end. */
  readonly edge: number;
  /** It had not happened at the cursor. */
  readonly isLater: boolean;
  readonly select: () => void;
}

function SpanMarker({
  store,
  place: { span, x, width, y },
  number,
  isSelected,
  hasWords,
  edge,
  isLater,
  select,
}: SpanMarkerProps) {
  const time = timeOf(span);
  const timeText = time === undefined ? store.t({ en: 'not told', ko: '알려 주지 않음' }) : store.t(time);
  const deed = store.t(actionOf(span)).replaceAll('`', '');
  const labels = deed.length > lettersMax ? `${deed.slice(0, lettersMax - 2)}…` : deed;
  const fits = x + width + 20 + (labels.length + timeText.length) * letterWidth < edge;
  return (
    <g
      class={`stop ${span.kind}${isSelected ? ' sel' : ''}${span.isMeasured ? '' : ' inv'}${isLater ? ' later' : ''}`}
      style={colour(span)}
      role="button"
      tabIndex={isSelected ? 0 : -1}
      aria-pressed={isSelected}
      aria-label={`${number}. ${store.t(lineOf(span))}: ${deed}, ${timeText}`}
      onClick={select}
      onKeyDown={(event) => {
        if (event.key !== 'Enter' && event.key !== ' ') return;
        event.preventDefault();
        event.stopPropagation();
        select();
      }}
    >
      <rect class="hit" x={x - 3.5} y={y - 17} width={width + 7} height={34} />
      <rect class="body" x={x} y={y - 6} width={width} height={12} rx={Math.min(6, width / 2)} />
      {hasWords && (
        <text
          class="what"
          x={fits ? x + width + 12 : edge}
          y={fits ? y - 7 : y - 11}
          text-anchor={fits ? 'start' : 'end'}
        >
          {/* The space is for those who hear it. */}
          <tspan>{labels}</tspan>{' '}
          <tspan class="dur" dx={4}>
            {time && store.t(time)}
          </tspan>
        </text>
      )}
    </g>
  );
}

function Key({ store }: { readonly store: Store }) {
  return (
    <p class="key">
      <span>{store.t({ en: 'request', ko: '요청' })}</span>
      <span class="dots">{store.t({ en: 'news of a change', ko: '변경 소식' })}</span>
      <span class="k-inv">{store.t({ en: 'not told by this process', ko: '이 프로세스가 알려 주지 않음' })}</span>
    </p>
  );
}

function Lines({ store, layout, width }: { store: Store; layout: Layout; width: number }) {
  const { lines, serverY, storeY } = layout;
  return (
    <>
      <rect class="hall" x={left} y={serverY - 15} width={Math.max(0, width - left - right)} height={30} rx={4} />
      {lines.map(({ name, y }) => (
        <Rail key={name} name={name} y={y} width={width} />
      ))}
      <Rail name={store.t(nameOfRole.server)} y={serverY} width={width} isMain />
      <Rail name="etcd" y={storeY} width={width} isMain />
    </>
  );
}

/** The journey as railways draw their trains: time to the right, a line for each process. */
export function TraceDiagram({ store, spans, place, go, toScale }: SpansProps & { readonly toScale: boolean }) {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measured = frame.current as HTMLDivElement;
    const observer = new ResizeObserver(() => setWidth(measured.clientWidth));
    observer.observe(measured);
    setWidth(measured.clientWidth);
    return () => observer.disconnect();
  }, []);
  const nameOf = (span: Span): string => store.t(lineOf(span));
  const layout = layoutOf(spans, nameOf, width, toScale);
  const { placed, height } = layout;
  const { time } = store.snapshot();
  const isLater = ({ span }: Placed): boolean => span.change.at > time;
  return (
    <div class="j-map reveal" ref={frame}>
      <svg width={width} height={height} role="group" aria-label={store.t({ en: 'Journey', ko: '여정' })}>
        <Lines store={store} layout={layout} width={width} />
        {placed.slice(1).map((to, i) => (
          <Hop key={i} from={placed[i] as Placed} to={to} isLater={isLater(to)} />
        ))}
        {placed.map((one, i) => {
          const hasWords =
            placed.findLast(({ y }) => y === one.y) === one && !['server', 'store'].includes(one.span.kind);
          const seen = { hasWords, edge: width - right, isLater: isLater(one) };
          const props = { store, place: one, number: i + 1, isSelected: i === place, ...seen, select: () => go(i) };
          return <SpanMarker key={i} {...props} />;
        })}
      </svg>
      <Key store={store} />
    </div>
  );
}
