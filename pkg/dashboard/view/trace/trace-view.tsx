import { useMemo, useState } from 'preact/hooks';
import type { Change, ObjectId } from '../../../recording/history/change.ts';
import { traceRoots, traceChange, type Trace } from '../../model/trace.ts';
import { spansOf, type Span } from '../../model/trace-spans.ts';
import type { Text } from '../../model/language.ts';
import { formatDuration } from '../format-time.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { RootSelect, PodSelect } from './selectors.tsx';
import { SpanDetail } from './span-detail.tsx';
import { SpanList } from './span-list.tsx';
import { TraceDiagram } from './diagram.tsx';
import { useArrowKeys } from './use-arrow-keys.ts';

/** Below this width the stops are a list. */
const diagramWidthMin = 760;

function summary({ writes }: Trace, { history }: Store): Text {
  const count = writes.length;
  const [first, last] = [writes[0]?.change.at ?? 0, writes.at(-1)?.change.at ?? 0];
  const span = formatDuration(last - first);
  if (count === 1)
    return { en: 'One write, and nobody had to act on it.', ko: '쓰기 한 번으로 끝났고, 뒤따른 동작은 없습니다.' };
  if (!writes.every(({ change }) => history.isExact(change)))
    return {
      en: `${count} writes, and nobody talks to anybody but the API server.`,
      ko: `쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
    };
  return {
    en: `${count} writes in ${span.en}, and nobody talks to anybody but the API server.`,
    ko: `${span.ko} 동안 쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
  };
}

function Empty({ store }: { readonly store: Store }) {
  return (
    <div class="journey">
      <p class="said">
        {store.t({
          en: 'Nobody has asked this cluster for anything yet. Change something, and follow here what it sets off.',
          ko: '아직 이 클러스터에 요청된 것이 없습니다. 무엇이든 바꾸면 그 뒤의 일을 여기서 따라갈 수 있습니다.',
        })}
      </p>
      <pre>kubectl create deployment web --image=nginx --replicas=2</pre>
    </div>
  );
}

/** The change whose journey is shown: the one that was chosen, else the newest before the cursor that led somewhere. */
function startOf(store: Store, roots: readonly Change[], leadsOn: (change: Change) => boolean): Change | undefined {
  const { changes } = store.history;
  const chosen = changes.find(({ revision }) => revision === store.state.trace);
  if (chosen !== undefined) return chosen;
  const { revision: latest } = store.snapshot();
  const before = roots.filter(({ revision }) => revision <= latest);
  return before.findLast(leadsOn) ?? before.at(-1);
}

/** Whether anything followed from a change. Answers are kept as long as the history stays the same. */
function useLeadsOn({ history, steps }: Store): (change: Change) => boolean {
  return useMemo(() => {
    const known = new Map<Change, boolean>();
    return (change) => {
      const answer = known.get(change) ?? traceChange(history.changes, change, steps).writes.length > 1;
      known.set(change, answer);
      return answer;
    };
  }, [history, history.version, steps, steps.all.length]);
}

/** The API server's if it tells its stages: that says more than who sent the request. */
const firstSpan = (spans: readonly Span[]): number => (spans[1]?.isMeasured === true ? 1 : 0);

interface FollowedProps {
  readonly store: Store;
  readonly roots: readonly Change[];
  readonly start: Change;
  readonly toScale: boolean;
  readonly setToScale: (toScale: boolean) => void;
}

function Followed({ store, roots, start, toScale, setToScale }: FollowedProps) {
  const [pod, choosePod] = useState<ObjectId | undefined>(undefined);
  const [chosen, choose] = useState<number | undefined>(undefined);
  const { history, steps } = store;
  const [trace, spans] = useMemo(() => {
    const way = traceChange(history.changes, start, steps, pod);
    return [way, spansOf(way, steps, (change) => history.isExact(change))];
  }, [history, history.version, steps, steps.all.length, start, pod]);
  const place = Math.min(chosen ?? firstSpan(spans), spans.length - 1);
  const go = (span: number): void => {
    choose(span);
    // Whoever reads of a journey stays with it, whatever begins meanwhile.
    if (store.state.trace === undefined) store.update({ trace: start.revision });
  };
  useArrowKeys(spans.length, place, go);
  const isWide = innerWidth >= diagramWidthMin;
  return (
    <div class="journey">
      <div class="j-head">
        <RootSelect store={store} roots={roots} start={start} />
        <p>
          {richText(store.t(summary(trace, store)))} <PodSelect store={store} trace={trace} choose={choosePod} />
        </p>
        {isWide && (
          <div class="seg">
            <button aria-pressed={!toScale} onClick={() => setToScale(false)}>
              {store.t({ en: 'Short steps enlarged', ko: '짧은 단계 확대' })}
            </button>
            <button aria-pressed={toScale} onClick={() => setToScale(true)}>
              {store.t({ en: 'True to scale', ko: '실제 비율' })}
            </button>
          </div>
        )}
      </div>
      {isWide ? (
        <TraceDiagram store={store} spans={spans} place={place} go={go} toScale={toScale} />
      ) : (
        <SpanList store={store} spans={spans} place={place} go={go} />
      )}
      <SpanDetail store={store} spans={spans} place={place} go={go} />
    </div>
  );
}

/** One change through every process that it set off. */
export function TraceView({ store }: { readonly store: Store }) {
  const [toScale, setToScale] = useState(false);
  const roots = useMemo(() => traceRoots(store.history.changes), [store.history.version]);
  const start = startOf(store, roots, useLeadsOn(store));
  if (start === undefined) return <Empty store={store} />;
  const props = { store, roots, start, toScale, setToScale };
  return <Followed key={start.revision} {...props} />;
}
