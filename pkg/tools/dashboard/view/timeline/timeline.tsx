import { useMemo, useRef, useState } from 'preact/hooks';
import type { Text } from '../../../diagnosis/model/language.ts';
import type { Connection } from '../../source/connection.ts';
import { formatTime } from '../format-time.ts';
import { RoleIcon, nameOfRole } from '../role-icon.tsx';
import { Icon } from '../icon.tsx';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';
import { labels, viewLabels } from '../labels.ts';
import { TimeAxis } from './time-axis.tsx';
import { Flags, userChangesOf } from './flags.tsx';
import { laneHeight, lanes, Lanes, type TrackProps } from './lanes.tsx';
import { Ribbon } from './ribbon.tsx';
import { Gaps } from './gaps.tsx';
import { useProblemIntervals } from './use-problem-intervals.ts';
import { seek, shownRange, stepBy, togglePlay, zoom } from './navigation.ts';

function Buttons({ store }: { readonly store: Store }) {
  const { playing } = store.state;
  const previous = store.t({ en: 'Previous change', ko: '이전 변경' });
  const next = store.t({ en: 'Next change', ko: '다음 변경' });
  const play = store.t(playing ? { en: 'Pause', ko: '멈춤' } : { en: 'Play', ko: '재생' });
  return (
    <div class="tl-buttons">
      <button class="icon" title={previous} aria-label={previous} onClick={() => stepBy(store, -1)}>
        <Icon name="back" />
      </button>
      <button class="icon play" title={play} aria-label={play} onClick={() => togglePlay(store)}>
        <Icon name={playing ? 'pause' : 'play'} />
      </button>
      <button class="icon" title={next} aria-label={next} onClick={() => stepBy(store, 1)}>
        <Icon name="forward" />
      </button>
    </div>
  );
}

function connectionText({ lostSince, error, isReady, hasHistory }: Connection): Text | undefined {
  if (error !== undefined) return { en: `API server error: ${error}`, ko: `API 서버 오류: ${error}` };
  if (!isReady) return undefined;
  if (lostSince === undefined) return hasHistory ? undefined : { en: 'Loading history…', ko: '이력을 불러오는 중…' };
  return {
    en: `Disconnected since ${formatTime(lostSince)}. The data may be stale. Retrying…`,
    ko: `${formatTime(lostSince)}부터 연결이 끊겼습니다. 데이터가 최신이 아닐 수 있습니다. 다시 시도하는 중…`,
  };
}

const usageHint: Text = {
  en: 'Drag to go back in time. Drag on the time axis to list the changes in a range.',
  ko: '끌어서 과거로 이동하고, 시간 축을 끌어 그 구간의 변경을 확인하세요.',
};

function Bar({ store }: { readonly store: Store }) {
  const { time, isNow, revision } = store.snapshot();
  const connection = store.source.connection();
  const { lostSince } = connection;
  const status = connectionText(connection);
  const present = store.source.recording === undefined ? labels.live : labels.endOfRecording;
  const connected = connection.isReady ? present : labels.connecting;
  const connectionLabel = lostSince === undefined ? connected : labels.notConnected;
  const live = isNow ? connectionLabel : labels.backToNow;
  return (
    <div class="tl-bar">
      <Buttons store={store} />
      <output class="tl-now">
        <b>{formatTime(time, isNow ? 0 : 2)}</b>
        <span>
          {store.t(labels.revision)} {revision}
        </span>
      </output>
      <button class={`live${isNow ? ' on' : ''}`} onClick={() => store.update({ time: undefined, playing: false })}>
        <i />
        {store.t(live)}
      </button>
      <p class="tl-hint" role={status && 'status'}>
        {store.t(status ?? usageHint)}
      </p>
    </div>
  );
}

/** A shorter drag does not select a range. */
const spanMinMs = 40;

function useDragging(store: Store, track: { readonly current: HTMLDivElement | null }) {
  const started = useRef<{ readonly time: number; readonly span: boolean } | undefined>(undefined);
  const timeAt = (event: PointerEvent | WheelEvent): number => {
    const { left, width } = (track.current as HTMLDivElement).getBoundingClientRect();
    const [from, to] = shownRange(store);
    return from + Math.max(0, Math.min(1, (event.clientX - left) / width)) * (to - from);
  };
  return {
    onPointerDown: (event: PointerEvent) => {
      const target = event.target as HTMLElement;
      if (target.closest('button') !== null) return;
      track.current?.setPointerCapture(event.pointerId);
      const span = event.shiftKey || target.closest('.time-axis') !== null;
      started.current = { time: timeAt(event), span };
      if (!span) {
        store.update({ playing: false });
        seek(store, timeAt(event));
      }
    },
    onPointerMove: (event: PointerEvent) => {
      if (started.current === undefined) return;
      const { time, span } = started.current;
      const now = timeAt(event);
      if (!span) seek(store, now);
      else if (Math.abs(now - time) > spanMinMs) store.update({ range: [Math.min(now, time), Math.max(now, time)] });
    },
    onPointerUp: () => {
      started.current = undefined;
    },
    onWheel: (event: WheelEvent) => {
      event.preventDefault();
      zoom(store, event.deltaY > 0 ? 1.25 : 0.8, timeAt(event));
    },
  };
}

/** The cursor and the dimmed area after it. Both use transforms, so moving them causes no layout. */
function Cursor({ store, from, to }: { readonly store: Store; readonly from: number; readonly to: number }) {
  const { time, revision } = store.snapshot();
  const share = Math.max(0, Math.min(1, (time - from) / (to - from)));
  return (
    <>
      <div class="future" style={{ transform: `scaleX(${1 - share})` }} />
      <div
        class="cursor"
        role="slider"
        tabIndex={0}
        aria-label={store.t({ en: 'Time', ko: '시각' })}
        aria-valuemin={Math.round(from)}
        aria-valuemax={Math.round(to)}
        aria-valuenow={Math.round(time)}
        aria-valuetext={`${formatTime(time, 1)}, ${store.t(labels.revision)} ${revision}`}
        style={{ transform: `translateX(${share * 100}cqw)` }}
      >
        <span />
      </div>
    </>
  );
}

/** The contents of the timeline that do not move with the cursor. */
function Ticks({ store, from, to }: TrackProps) {
  const { history, source } = store;
  const { language } = store.state;
  const percent = (at: number): number => Math.max(0, Math.min(100, ((at - from) / (to - from)) * 100));
  const userChanges = useMemo(
    () => userChangesOf(history.changes).filter(({ id }) => store.concerns(id)),
    [history, history.version, store.scope],
  );
  const { revision } = store.snapshot();
  const latest = userChanges.findLast((change) => change.revision <= revision);
  const shown = [history, history.version, from, to, language, innerWidth, store.scope];
  const connection = source.connection();
  const allIntervals = useProblemIntervals(store);
  const intervals = useMemo(
    () => allIntervals.filter(({ workload }) => store.concerns(workload)),
    [allIntervals, store.scope],
  );
  return (
    <>
      <Memo by={[...shown, latest]}>
        {() => <Flags store={store} percent={percent} userChanges={userChanges} latest={latest} />}
      </Memo>
      <Lanes store={store} from={from} to={to} />
      <Memo by={[...shown, intervals]}>{() => <Ribbon store={store} percent={percent} times={intervals} />}</Memo>
      <Memo by={[...shown, connection]}>
        {() => (
          <>
            <Gaps store={store} percent={percent} />
            <TimeAxis from={from} to={to} />
          </>
        )}
      </Memo>
    </>
  );
}

function SelectedRange({ store, from, to }: TrackProps) {
  const [start, end] = store.state.range ?? [0, 0];
  if (start === end) return null;
  const percent = (at: number): number => Math.max(0, Math.min(100, ((at - from) / (to - from)) * 100));
  return (
    <div class="selected-range" style={{ left: `${percent(start)}%`, width: `${percent(end) - percent(start)}%` }} />
  );
}

/** The timeline: user changes, a mark for every change, the problem intervals and the time axis. */
export function Timeline({ store }: { readonly store: Store }) {
  const track = useRef<HTMLDivElement>(null);
  const { isNow } = store.snapshot();
  const [from, to] = shownRange(store);
  const lost = store.source.connection().lostSince !== undefined;
  const props = { store, from, to };
  const [isExpanded = innerHeight >= 860 && innerWidth > 760, setExpanded] = useState<boolean | undefined>(undefined);
  const toggle = store.t({ en: 'Show changes by author', ko: '작성자별 변경 보기' });
  return (
    <section
      id="time"
      class={`${isNow ? '' : 'past'}${lost ? ' lost' : ''}${isExpanded ? '' : ' collapsed'}`}
      aria-label={store.t({ en: 'Timeline', ko: '타임라인' })}
    >
      <Bar store={store} />
      <button
        class="icon tl-toggle"
        aria-label={toggle}
        title={toggle}
        aria-expanded={isExpanded}
        onClick={() => setExpanded(!isExpanded)}
      >
        <Icon name={isExpanded ? 'down' : 'up'} />
      </button>
      <div class="names" aria-hidden="true">
        {lanes.map((role) => (
          <div key={role} style={{ height: `${laneHeight()}px` }}>
            <RoleIcon role={role} />
            {store.t(nameOfRole[role])}
          </div>
        ))}
        <div class="problems-lane">{store.t(viewLabels.problems)}</div>
      </div>
      <div class="track" ref={track} {...useDragging(store, track)}>
        <Ticks {...props} />
        <SelectedRange {...props} />
        <Cursor {...props} />
      </div>
    </section>
  );
}
