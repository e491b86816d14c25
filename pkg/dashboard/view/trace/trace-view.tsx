import { useMemo, useState } from 'preact/hooks';
import type { Change, ObjectId } from '../../../recording/history/change.ts';
import { beginningsOf, follow, type Journey } from '../../model/trace.ts';
import { stopsOf, type Stop } from '../../model/trace-spans.ts';
import type { Text } from '../../model/language.ts';
import { spanText } from '../format-time.ts';
import type { Page } from '../store.ts';
import { rich } from '../rich-text.tsx';
import { Beginnings, PodChoice } from './selectors.tsx';
import { StopDetail } from './span-detail.tsx';
import { StopList } from './span-list.tsx';
import { TrainDiagram } from './diagram.tsx';
import { useWalk } from './use-arrow-keys.ts';

/** Below this width the stops are a list. */
const diagramWidthMin = 760;

function summary({ legs }: Journey, { history }: Page): Text {
  const count = legs.length;
  const [first, last] = [legs[0]?.change.at ?? 0, legs.at(-1)?.change.at ?? 0];
  const span = spanText(last - first);
  if (count === 1)
    return { en: 'One write, and nobody had to act on it.', ko: '쓰기 한 번으로 끝났고, 뒤따른 동작은 없습니다.' };
  if (!legs.every(({ change }) => history.isExact(change)))
    return {
      en: `${count} writes, and nobody talks to anybody but the API server.`,
      ko: `쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
    };
  return {
    en: `${count} writes in ${span.en}, and nobody talks to anybody but the API server.`,
    ko: `${span.ko} 동안 쓰기 ${count}번. 모두 API 서버를 거칩니다.`,
  };
}

function Empty({ page }: { readonly page: Page }) {
  return (
    <div class="journey">
      <p class="said">
        {page.say({
          en: 'Nobody has asked this cluster for anything yet. Change something, and follow here what it sets off.',
          ko: '아직 이 클러스터에 요청된 것이 없습니다. 무엇이든 바꾸면 그 뒤의 일을 여기서 따라갈 수 있습니다.',
        })}
      </p>
      <pre>kubectl create deployment web --image=nginx --replicas=2</pre>
    </div>
  );
}

/** The change whose journey is shown: the one that was chosen, else the newest before the cursor that led somewhere. */
function startOf(page: Page, beginnings: readonly Change[], leadsOn: (change: Change) => boolean): Change | undefined {
  const { changes } = page.history;
  const chosen = changes.find(({ revision }) => revision === page.choice.journey);
  if (chosen !== undefined) return chosen;
  const { revision: latest } = page.moment();
  const before = beginnings.filter(({ revision }) => revision <= latest);
  return before.findLast(leadsOn) ?? before.at(-1);
}

/** Whether anything followed from a change. Answers are kept as long as the history stays the same. */
function useLeadsOn({ history, steps }: Page): (change: Change) => boolean {
  return useMemo(() => {
    const known = new Map<Change, boolean>();
    return (change) => {
      const answer = known.get(change) ?? follow(history.changes, change, steps).legs.length > 1;
      known.set(change, answer);
      return answer;
    };
  }, [history, history.version, steps, steps.all.length]);
}

/** The API server's if it tells its stages: that says more than who sent the request. */
const firstStop = (stops: readonly Stop[]): number => (stops[1]?.isMeasured === true ? 1 : 0);

interface FollowedProps {
  readonly page: Page;
  readonly beginnings: readonly Change[];
  readonly start: Change;
  readonly toScale: boolean;
  readonly setToScale: (toScale: boolean) => void;
}

function Followed({ page, beginnings, start, toScale, setToScale }: FollowedProps) {
  const [pod, choosePod] = useState<ObjectId | undefined>(undefined);
  const [chosen, choose] = useState<number | undefined>(undefined);
  const { history, steps } = page;
  const [journey, stops] = useMemo(() => {
    const way = follow(history.changes, start, steps, pod);
    return [way, stopsOf(way, steps, (change) => history.isExact(change))];
  }, [history, history.version, steps, steps.all.length, start, pod]);
  const place = Math.min(chosen ?? firstStop(stops), stops.length - 1);
  const go = (stop: number): void => {
    choose(stop);
    // Whoever reads of a journey stays with it, whatever begins meanwhile.
    if (page.choice.journey === undefined) page.choose({ journey: start.revision });
  };
  useWalk(stops.length, place, go);
  const isWide = innerWidth >= diagramWidthMin;
  return (
    <div class="journey">
      <div class="j-head">
        <Beginnings page={page} beginnings={beginnings} start={start} />
        <p>
          {rich(page.say(summary(journey, page)))} <PodChoice page={page} journey={journey} choose={choosePod} />
        </p>
        {isWide && (
          <div class="seg">
            <button aria-pressed={!toScale} onClick={() => setToScale(false)}>
              {page.say({ en: 'Short steps enlarged', ko: '짧은 단계 확대' })}
            </button>
            <button aria-pressed={toScale} onClick={() => setToScale(true)}>
              {page.say({ en: 'True to scale', ko: '실제 비율' })}
            </button>
          </div>
        )}
      </div>
      {isWide ? (
        <TrainDiagram page={page} stops={stops} place={place} go={go} toScale={toScale} />
      ) : (
        <StopList page={page} stops={stops} place={place} go={go} />
      )}
      <StopDetail page={page} stops={stops} place={place} go={go} />
    </div>
  );
}

/** One change through every process that it set off. */
export function JourneyBoard({ page }: { readonly page: Page }) {
  const [toScale, setToScale] = useState(false);
  const beginnings = useMemo(() => beginningsOf(page.history.changes), [page.history.version]);
  const start = startOf(page, beginnings, useLeadsOn(page));
  if (start === undefined) return <Empty page={page} />;
  const props = { page, beginnings, start, toScale, setToScale };
  return <Followed key={start.revision} {...props} />;
}
