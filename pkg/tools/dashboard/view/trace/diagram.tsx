import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Span } from '../../model/trace-spans.ts';
import { nameOfRole, styleOfRole } from '../role-icon.tsx';
import type { Store } from '../store.ts';
import type { SpansProps } from './spans-props.ts';
import { actionOf, lineOf, timeOf } from './span-labels.ts';
import { layoutOf, left, right, type Layout, type Placed } from './layout.ts';

const charactersMax = 46;
/** The average character width in pixels, used to estimate whether a label fits. */
const characterWidth = 6.8;

const colorOf = ({ author }: Span): Record<string, string> => ({ '--a': `var(--${styleOfRole[author.role]})` });

function Lane({ name, y, width, isMain }: { name: string; y: number; width: number; isMain?: boolean }) {
  const style = isMain === true ? ' main' : '';
  return (
    <g>
      <line x1={left} x2={width - right} y1={y} y2={y} class={`lane${style}`} />
      <text x={left - 14} y={y + 4} text-anchor="end" class={`lane-name${style}`}>
        {name}
      </text>
    </g>
  );
}

/** The connector between two spans: a request or a watch event. */
function Hop({ from, to, isLater }: { readonly from: Placed; readonly to: Placed; readonly isLater: boolean }) {
  const [x1, x2] = [from.x + from.width, to.x];
  const middle = (x1 + x2) / 2;
  const isWatchEvent = to.span.kind === 'actor' || to.span.kind === 'rules';
  return (
    <path
      d={`M${x1},${from.y} C${middle},${from.y} ${middle},${to.y} ${x2},${to.y}`}
      class={`hop${isWatchEvent ? ' watch' : ''}${isLater ? ' later' : ''}`}
      style={colorOf(to.span)}
    />
  );
}

interface SpanMarkerProps {
  readonly store: Store;
  readonly position: Placed;
  readonly number: number;
  readonly isSelected: boolean;
  /** Only the last span in a lane has a label. Earlier labels would overlap later spans. */
  readonly hasLabel: boolean;
  /** The x coordinate at which the label must end. */
  readonly edge: number;
  /** True if the span is after the cursor. */
  readonly isLater: boolean;
  readonly select: () => void;
}

function SpanMarker({
  store,
  position: { span, x, width, y },
  number,
  isSelected,
  hasLabel,
  edge,
  isLater,
  select,
}: SpanMarkerProps) {
  const time = timeOf(span);
  const timeText = time === undefined ? store.t({ en: 'not measured', ko: '측정되지 않음' }) : store.t(time);
  const action = store.t(actionOf(span)).replaceAll('`', '');
  const labels = action.length > charactersMax ? `${action.slice(0, charactersMax - 2)}…` : action;
  const fits = x + width + 20 + (labels.length + timeText.length) * characterWidth < edge;
  return (
    <g
      class={`span-marker ${span.kind}${isSelected ? ' sel' : ''}${span.isMeasured ? '' : ' inferred'}${isLater ? ' later' : ''}`}
      style={colorOf(span)}
      role="button"
      tabIndex={isSelected ? 0 : -1}
      aria-pressed={isSelected}
      aria-label={`${number}. ${store.t(lineOf(span))}: ${action}, ${timeText}`}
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
      {hasLabel && (
        <text
          class="action"
          x={fits ? x + width + 12 : edge}
          y={fits ? y - 7 : y - 11}
          text-anchor={fits ? 'start' : 'end'}
        >
          {/* The space is for screen readers. */}
          <tspan>{labels}</tspan>{' '}
          <tspan class="dur" dx={4}>
            {time && store.t(time)}
          </tspan>
        </text>
      )}
    </g>
  );
}

function Legend({ store }: { readonly store: Store }) {
  return (
    <p class="diagram-legend">
      <span>{store.t({ en: 'request', ko: '요청' })}</span>
      <span class="dots">{store.t({ en: 'watch event', ko: 'watch 이벤트' })}</span>
      <span class="inferred">{store.t({ en: 'not measured', ko: '측정되지 않음' })}</span>
    </p>
  );
}

function Lines({ store, layout, width }: { store: Store; layout: Layout; width: number }) {
  const { lines, serverY, storeY } = layout;
  return (
    <>
      <rect
        class="server-lane"
        x={left}
        y={serverY - 15}
        width={Math.max(0, width - left - right)}
        height={30}
        rx={4}
      />
      {lines.map(({ name, y }) => (
        <Lane key={name} name={name} y={y} width={width} />
      ))}
      <Lane name={store.t(nameOfRole.server)} y={serverY} width={width} isMain />
      <Lane name="etcd" y={storeY} width={width} isMain />
    </>
  );
}

/** Draws a trace with time on the x axis and one lane per component. */
export function TraceDiagram({ store, spans, index, go, toScale }: SpansProps & { readonly toScale: boolean }) {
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
    <div class="diagram reveal" ref={frame}>
      <svg width={width} height={height} role="group" aria-label={store.t({ en: 'Trace', ko: '트레이스' })}>
        <Lines store={store} layout={layout} width={width} />
        {placed.slice(1).map((to, i) => (
          <Hop key={i} from={placed[i] as Placed} to={to} isLater={isLater(to)} />
        ))}
        {placed.map((one, i) => {
          const hasLabel =
            placed.findLast(({ y }) => y === one.y) === one && !['server', 'store'].includes(one.span.kind);
          const display = { hasLabel, edge: width - right, isLater: isLater(one) };
          const props = {
            store,
            position: one,
            number: i + 1,
            isSelected: i === index,
            ...display,
            select: () => go(i),
          };
          return <SpanMarker key={i} {...props} />;
        })}
      </svg>
      <Legend store={store} />
    </div>
  );
}
