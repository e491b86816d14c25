import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Stop } from '../../model/trace-spans.ts';
import { nameOfRole, styleOfRole } from '../role-icon.tsx';
import type { Page } from '../store.ts';
import type { StopsProps } from './spans-props.ts';
import { deedOf, lineOf, timeOf } from './span-labels.ts';
import { layoutOf, left, right, type Layout, type Placed } from './layout.ts';

const lettersMax = 46;
/** Of the words beside a stop, on average: enough to know whether they fit. */
const letterWidth = 6.8;

const colour = ({ author }: Stop): Record<string, string> => ({ '--a': `var(--${styleOfRole[author.role]})` });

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
  const isNews = to.stop.kind === 'actor' || to.stop.kind === 'rules';
  return (
    <path
      d={`M${x1},${from.y} C${middle},${from.y} ${middle},${to.y} ${x2},${to.y}`}
      class={`hop${isNews ? ' news' : ''}${isLater ? ' later' : ''}`}
      style={colour(to.stop)}
    />
  );
}

interface StationProps {
  readonly page: Page;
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

function Station({
  page,
  place: { stop, x, width, y },
  number,
  isSelected,
  hasWords,
  edge,
  isLater,
  select,
}: StationProps) {
  const time = timeOf(stop);
  const timeText = time === undefined ? page.say({ en: 'not told', ko: '알려 주지 않음' }) : page.say(time);
  const deed = page.say(deedOf(stop)).replaceAll('`', '');
  const words = deed.length > lettersMax ? `${deed.slice(0, lettersMax - 2)}…` : deed;
  const fits = x + width + 20 + (words.length + timeText.length) * letterWidth < edge;
  return (
    <g
      class={`stop ${stop.kind}${isSelected ? ' sel' : ''}${stop.isMeasured ? '' : ' inv'}${isLater ? ' later' : ''}`}
      style={colour(stop)}
      role="button"
      tabIndex={isSelected ? 0 : -1}
      aria-pressed={isSelected}
      aria-label={`${number}. ${page.say(lineOf(stop))}: ${deed}, ${timeText}`}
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
          <tspan>{words}</tspan>{' '}
          <tspan class="dur" dx={4}>
            {time && page.say(time)}
          </tspan>
        </text>
      )}
    </g>
  );
}

function Key({ page }: { readonly page: Page }) {
  return (
    <p class="key">
      <span>{page.say({ en: 'request', ko: '요청' })}</span>
      <span class="dots">{page.say({ en: 'news of a change', ko: '변경 소식' })}</span>
      <span class="k-inv">{page.say({ en: 'not told by this process', ko: '이 프로세스가 알려 주지 않음' })}</span>
    </p>
  );
}

function Lines({ page, layout, width }: { page: Page; layout: Layout; width: number }) {
  const { lines, serverY, storeY } = layout;
  return (
    <>
      <rect class="hall" x={left} y={serverY - 15} width={Math.max(0, width - left - right)} height={30} rx={4} />
      {lines.map(({ name, y }) => (
        <Rail key={name} name={name} y={y} width={width} />
      ))}
      <Rail name={page.say(nameOfRole.server)} y={serverY} width={width} isMain />
      <Rail name="etcd" y={storeY} width={width} isMain />
    </>
  );
}

/** The journey as railways draw their trains: time to the right, a line for each process. */
export function TrainDiagram({ page, stops, place, go, toScale }: StopsProps & { readonly toScale: boolean }) {
  const frame = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measured = frame.current as HTMLDivElement;
    const observer = new ResizeObserver(() => setWidth(measured.clientWidth));
    observer.observe(measured);
    setWidth(measured.clientWidth);
    return () => observer.disconnect();
  }, []);
  const nameOf = (stop: Stop): string => page.say(lineOf(stop));
  const layout = layoutOf(stops, nameOf, width, toScale);
  const { placed, height } = layout;
  const { time } = page.moment();
  const isLater = ({ stop }: Placed): boolean => stop.change.at > time;
  return (
    <div class="j-map reveal" ref={frame}>
      <svg width={width} height={height} role="group" aria-label={page.say({ en: 'Journey', ko: '여정' })}>
        <Lines page={page} layout={layout} width={width} />
        {placed.slice(1).map((to, i) => (
          <Hop key={i} from={placed[i] as Placed} to={to} isLater={isLater(to)} />
        ))}
        {placed.map((one, i) => {
          const hasWords =
            placed.findLast(({ y }) => y === one.y) === one && !['server', 'store'].includes(one.stop.kind);
          const seen = { hasWords, edge: width - right, isLater: isLater(one) };
          const props = { page, place: one, number: i + 1, isSelected: i === place, ...seen, select: () => go(i) };
          return <Station key={i} {...props} />;
        })}
      </svg>
      <Key page={page} />
    </div>
  );
}
