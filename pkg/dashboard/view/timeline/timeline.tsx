import { useMemo, useRef } from 'preact/hooks';
import { clockText } from '../format-time.ts';
import { Glyph, nameOfRole } from '../role-icon.tsx';
import { Icon } from '../icon.tsx';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';
import { words } from '../labels.ts';
import { Clock } from './time-axis.tsx';
import { Flags, wishesOf } from './flags.tsx';
import { laneHeight, lanes, Lanes } from './lanes.tsx';
import { Ribbon } from './ribbon.tsx';
import { Unknown } from './gaps.tsx';
import { useTroubleTimes } from './use-problem-intervals.ts';
import { seek, shownRange, stepBy, togglePlay, zoom } from './navigation.ts';

function Buttons({ page }: { readonly page: Page }) {
  const { playing } = page.choice;
  const previous = page.say({ en: 'Previous change', ko: '이전 변경' });
  const next = page.say({ en: 'Next change', ko: '다음 변경' });
  const play = page.say(playing ? { en: 'Pause', ko: '멈춤' } : { en: 'Play', ko: '재생' });
  return (
    <div class="tl-buttons">
      <button class="icon" title={previous} aria-label={previous} onClick={() => stepBy(page, -1)}>
        <Icon name="back" />
      </button>
      <button class="icon play" title={play} aria-label={play} onClick={() => togglePlay(page)}>
        <Icon name={playing ? 'pause' : 'play'} />
      </button>
      <button class="icon" title={next} aria-label={next} onClick={() => stepBy(page, 1)}>
        <Icon name="forward" />
      </button>
    </div>
  );
}

function Bar({ page }: { readonly page: Page }) {
  const { time, isNow, revision } = page.moment();
  const { lostSince, refusal } = page.source.connection();
  const hint =
    refusal !== undefined
      ? { en: `The server refuses: ${refusal}`, ko: `서버가 거부합니다: ${refusal}` }
      : lostSince !== undefined
        ? {
            en: `No connection since ${clockText(lostSince)}. What you see was true then; the page tries again every 4 s.`,
            ko: `${clockText(lostSince)}부터 연결이 끊겼습니다. 보이는 것은 그때의 상태이며 4초마다 다시 시도합니다.`,
          }
        : {
            en: 'Drag to go back in time. Drag on the clock line to ask who did what.',
            ko: '끌어서 시간을 되돌리고, 시계 줄을 끌어 누가 무엇을 했는지 물어보세요.',
          };
  const lasts = page.source.recording === undefined ? words.live : words.ends;
  const live = !isNow ? words.backToNow : lostSince === undefined ? lasts : words.notConnected;
  return (
    <div class="tl-bar">
      <Buttons page={page} />
      <output class="tl-now">
        <b>{clockText(time, isNow ? 0 : 2)}</b>
        <span>
          {page.say(words.revision)} {revision}
        </span>
      </output>
      <button class={`live${isNow ? ' on' : ''}`} onClick={() => page.choose({ time: undefined, playing: false })}>
        <i />
        {page.say(live)}
      </button>
      <p class="tl-hint" role={lostSince === undefined ? undefined : 'status'}>
        {page.say(hint)}
      </p>
    </div>
  );
}

/** Drags that are shorter than this choose no span. */
const spanMinMs = 40;

function useDragging(page: Page, track: { readonly current: HTMLDivElement | null }) {
  const started = useRef<{ readonly time: number; readonly span: boolean } | undefined>(undefined);
  const timeAt = (event: PointerEvent | WheelEvent): number => {
    const { left, width } = (track.current as HTMLDivElement).getBoundingClientRect();
    const [from, to] = shownRange(page);
    return from + Math.max(0, Math.min(1, (event.clientX - left) / width)) * (to - from);
  };
  return {
    onPointerDown: (event: PointerEvent) => {
      const target = event.target as HTMLElement;
      if (target.closest('button') !== null) return;
      track.current?.setPointerCapture(event.pointerId);
      const span = event.shiftKey || target.closest('.clock') !== null;
      started.current = { time: timeAt(event), span };
      if (!span) {
        page.choose({ playing: false });
        seek(page, timeAt(event));
      }
    },
    onPointerMove: (event: PointerEvent) => {
      if (started.current === undefined) return;
      const { time, span } = started.current;
      const now = timeAt(event);
      if (!span) seek(page, now);
      else if (Math.abs(now - time) > spanMinMs) page.choose({ span: [Math.min(now, time), Math.max(now, time)] });
    },
    onPointerUp: () => {
      started.current = undefined;
    },
    onWheel: (event: WheelEvent) => {
      event.preventDefault();
      zoom(page, event.deltaY > 0 ? 1.25 : 0.8, timeAt(event));
    },
  };
}

/** It moves without a new layout, and with it the veil that makes pale what comes after. */
function Cursor({ page, from, to }: { readonly page: Page; readonly from: number; readonly to: number }) {
  const { time, revision } = page.moment();
  const share = Math.max(0, Math.min(1, (time - from) / (to - from)));
  return (
    <>
      <div class="later" style={{ transform: `scaleX(${1 - share})` }} />
      <div
        class="cursor"
        role="slider"
        tabIndex={0}
        aria-label={page.say({ en: 'Time', ko: '시각' })}
        aria-valuemin={Math.round(from)}
        aria-valuemax={Math.round(to)}
        aria-valuenow={Math.round(time)}
        aria-valuetext={`${clockText(time, 1)}, ${page.say(words.revision)} ${revision}`}
        style={{ transform: `translateX(${share * 100}cqw)` }}
      >
        <span />
      </div>
    </>
  );
}

interface TrackProps {
  readonly page: Page;
  readonly from: number;
  readonly to: number;
}

/** All that stands in the timeline, whatever the cursor does. */
function Ticks({ page, from, to }: TrackProps) {
  const { history, source } = page;
  const { language } = page.choice;
  const percent = (at: number): number => Math.max(0, Math.min(100, ((at - from) / (to - from)) * 100));
  const wishes = useMemo(() => wishesOf(history.changes), [history, history.version]);
  const { revision } = page.moment();
  const latest = wishes.findLast((change) => change.revision <= revision);
  const shown = [history, history.version, from, to, language, innerWidth];
  const connection = source.connection();
  const troubled = useTroubleTimes(page);
  return (
    <>
      <Kept by={[...shown, latest]}>
        {() => <Flags page={page} percent={percent} wishes={wishes} latest={latest} />}
      </Kept>
      <Lanes page={page} from={from} to={to} />
      <Kept by={[...shown, troubled]}>{() => <Ribbon page={page} percent={percent} times={troubled} />}</Kept>
      <Kept by={[...shown, connection]}>
        {() => (
          <>
            <Unknown page={page} percent={percent} />
            <Clock from={from} to={to} />
          </>
        )}
      </Kept>
    </>
  );
}

/** What somebody has picked to see who did what in it. */
function Picked({ page, from, to }: TrackProps) {
  const [start, end] = page.choice.span ?? [0, 0];
  if (start === end) return null;
  const percent = (at: number): number => Math.max(0, Math.min(100, ((at - from) / (to - from)) * 100));
  return <div class="picked" style={{ left: `${percent(start)}%`, width: `${percent(end) - percent(start)}%` }} />;
}

/** The strip at the bottom: what people asked for, a tick for each change, the times of trouble, and the clock. */
export function Timeline({ page }: { readonly page: Page }) {
  const track = useRef<HTMLDivElement>(null);
  const { isNow } = page.moment();
  const [from, to] = shownRange(page);
  const lost = page.source.connection().lostSince !== undefined;
  const props = { page, from, to };
  return (
    <section
      id="time"
      class={`${isNow ? '' : 'past'}${lost ? ' lost' : ''}`}
      aria-label={page.say({ en: 'Timeline', ko: '타임라인' })}
    >
      <Bar page={page} />
      <div class="names" aria-hidden="true">
        {lanes.map((role) => (
          <div key={role} style={{ height: `${laneHeight()}px` }}>
            <Glyph role={role} />
            {page.say(nameOfRole[role])}
          </div>
        ))}
        <div class="n-trouble">{page.say(words.trouble)}</div>
      </div>
      <div class="track" ref={track} {...useDragging(page, track)}>
        <Ticks {...props} />
        <Picked {...props} />
        <Cursor {...props} />
      </div>
    </section>
  );
}
