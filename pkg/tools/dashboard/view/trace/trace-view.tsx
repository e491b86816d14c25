import { useMemo, useState } from 'preact/hooks';
import { type Change, type ObjectId } from '../../../history/change.ts';
import { traceRoots, traceChange, type Trace } from '../../model/trace.ts';
import { spansOf, type Span } from '../../model/trace-spans.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import { formatDuration } from '../format-time.ts';
import type { Store } from '../store.ts';
import { richText } from '../rich-text.tsx';
import { RootSelect, PodSelect, type RootSelectProps } from './selectors.tsx';
import { SpanDetail } from './span-detail.tsx';
import { SpanList } from './span-list.tsx';
import { TraceDiagram } from './diagram.tsx';
import { useArrowKeys } from './use-arrow-keys.ts';

/** Below this width, the spans are shown as a list. */
const diagramWidthMin = 760;

function summary({ writes }: Trace, { history }: Store): Text {
  const count = writes.length;
  const [first, last] = [writes[0]?.change.at ?? 0, writes.at(-1)?.change.at ?? 0];
  const span = formatDuration(last - first);
  if (count === 1)
    return { en: 'One write. No controller reacted to it.', ko: '쓰기 한 번으로 끝났고, 뒤따른 동작은 없습니다.' };
  if (!writes.every(({ change }) => history.isExact(change)))
    return {
      en: `${count} writes. Components communicate only through the API server.`,
      ko: `쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
    };
  return {
    en: `${count} writes in ${span.en}. Components communicate only through the API server.`,
    ko: `${span.ko} 동안 쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
  };
}

function Empty({ store }: { readonly store: Store }) {
  return (
    <div class="trace">
      <p class="lede">
        {store.t({
          en: 'There are no changes to trace yet. Change an object to see how the control plane reacts.',
          ko: '아직 추적할 변경이 없습니다. 오브젝트를 바꾸면 컨트롤 플레인의 반응을 볼 수 있습니다.',
        })}
      </p>
      <pre>kubectl create deployment web --image=nginx --replicas=2</pre>
    </div>
  );
}

/** Returns the selected change, or else the latest one before the cursor that had effects. */
function startOf(store: Store, roots: readonly Change[], hasEffects: (change: Change) => boolean): Change | undefined {
  const { changes } = store.history;
  const chosen = changes.find(({ revision }) => revision === store.state.trace);
  if (chosen !== undefined) return chosen;
  const { revision: latest } = store.snapshot();
  const before = roots.filter(({ revision }) => revision <= latest);
  return before.findLast(hasEffects) ?? before.at(-1);
}

/**
 * Returns a function that reports whether a change caused other writes. Results are cached until the history changes.
 */
function useHasEffects({ history, steps }: Store): (change: Change) => boolean {
  return useMemo(() => {
    const known = new Map<Change, boolean>();
    return (change) => {
      const result = known.get(change) ?? traceChange(history.changes, change, steps).writes.length > 1;
      known.set(change, result);
      return result;
    };
  }, [history, history.version, steps, steps.all.length]);
}

/** Start at the API server's span if it was measured, because it has the most detail. */
const firstSpan = (spans: readonly Span[]): number => (spans[1]?.isMeasured === true ? 1 : 0);

interface TraceContentProps extends RootSelectProps {
  readonly toScale: boolean;
  readonly setToScale: (toScale: boolean) => void;
}

function TraceContent({ store, roots, start, toScale, setToScale }: TraceContentProps) {
  const [pod, choosePod] = useState<ObjectId | undefined>(undefined);
  const [chosen, choose] = useState<number | undefined>(undefined);
  const { history, steps } = store;
  const [trace, spans] = useMemo(() => {
    const result = traceChange(history.changes, start, steps, pod);
    return [result, spansOf(result, steps, (change) => history.isExact(change))];
  }, [history, history.version, steps, steps.all.length, start, pod]);
  const index = Math.min(chosen ?? firstSpan(spans), spans.length - 1);
  const go = (span: number): void => {
    choose(span);
    // Pin the trace, so that a newer change does not replace it while the user reads it.
    if (store.state.trace === undefined) store.update({ trace: start.revision });
  };
  useArrowKeys(spans.length, index, go);
  const isWide = innerWidth >= diagramWidthMin;
  return (
    <div class="trace">
      <div class="trace-head">
        <RootSelect store={store} roots={roots} start={start} />
        <p>
          {richText(store.t(summary(trace, store)))} <PodSelect store={store} trace={trace} choose={choosePod} />
        </p>
        {isWide && (
          <div class="seg">
            <button aria-pressed={!toScale} onClick={() => setToScale(false)}>
              {store.t({ en: 'Log scale', ko: '로그 스케일' })}
            </button>
            <button aria-pressed={toScale} onClick={() => setToScale(true)}>
              {store.t({ en: 'Linear scale', ko: '선형 스케일' })}
            </button>
          </div>
        )}
      </div>
      {isWide ? (
        <TraceDiagram store={store} spans={spans} index={index} go={go} toScale={toScale} />
      ) : (
        <SpanList store={store} spans={spans} index={index} go={go} />
      )}
      <SpanDetail store={store} spans={spans} index={index} go={go} />
    </div>
  );
}

/** Traces one change through all components that reacted to it. */
export function TraceView({ store }: { readonly store: Store }) {
  const [toScale, setToScale] = useState(false);
  const roots = useMemo(
    () => traceRoots(store.history.changes).filter(({ id }) => store.concerns(id)),
    [store.history, store.history.version, store.scope],
  );
  const start = startOf(store, roots, useHasEffects(store));
  if (start === undefined) return <Empty store={store} />;
  const props = { store, roots, start, toScale, setToScale };
  return <TraceContent key={start.revision} {...props} />;
}
