import { useEffect, useMemo, useState } from 'preact/hooks';
import { partsOf, type ObjectId } from '../../../recording/history/change.ts';
import { isMadeUp } from '../../model/container-runs.ts';
import { fittingLines, linesUntil, podsThatWent } from '../../model/log-view.ts';
import type { Workload } from '../../model/workloads.ts';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';
import { Select } from '../select.tsx';
import { followLogs, runsOfWorkload, type Follower } from './follower.ts';
import { LogLines, podEnd } from './log-lines.tsx';
import { LogNotes } from './log-notes.tsx';

/** More lines than this are slow to draw and not read. */
const linesMax = 1000;

/** Far apart on the wheel, the next always farthest from those before. */
const hues = [210, 30, 150, 320, 80, 260, 0, 180];

function workloadName({ name, namespace }: Workload): string {
  return namespace === 'default' ? name : `${name} (${namespace})`;
}

interface PodKeysProps {
  readonly page: Page;
  readonly pods: readonly ObjectId[];
  readonly there: ReadonlySet<ObjectId>;
  readonly chosen: ObjectId | undefined;
  readonly hueOf: (pod: ObjectId) => string;
  readonly choose: (pod: ObjectId | undefined) => void;
}

/** The pods with their colours; one alone after a click. */
function PodKeys({ page, pods, there, chosen, hueOf, choose }: PodKeysProps) {
  const gone = page.say({ en: 'gone', ko: '사라짐' });
  return (
    <div class="log-pods" role="group" aria-label={page.say({ en: 'Pods', ko: '파드' })}>
      {pods.map((pod) => (
        <button
          key={pod}
          style={{ '--hue': hueOf(pod) }}
          aria-pressed={pod === chosen}
          title={partsOf(pod).name}
          onClick={() => choose(pod === chosen ? undefined : pod)}
        >
          <b>{podEnd(pod)}</b>
          {!there.has(pod) && <small> {gone}</small>}
        </button>
      ))}
    </div>
  );
}

interface LogFilters {
  readonly text: string;
  readonly pod: ObjectId | undefined;
  readonly container: string | undefined;
}

const noFilters: LogFilters = { text: '', pod: undefined, container: undefined };

function useBook(page: Page, id: ObjectId): Follower | undefined {
  const follower = followLogs(page);
  useEffect(() => {
    follower?.reader.open(id);
    follower?.look();
  }, [follower, id]);
  return follower;
}

/** The logs of all pods of a workload together, as they come, up to the cursor. */
function WorkloadLogs({ page, workload }: { readonly page: Page; readonly workload: Workload }) {
  const { id } = workload;
  const [filters, set] = useState(noFilters);
  const follower = useBook(page, id);
  const book = follower?.reader.bookOf(id);
  const { model, time, isNow, revision: latest } = page.moment();
  const { history } = page;
  const runs = runsOfWorkload(model, id);
  const until = isNow ? Infinity : time;
  const sources = [...(book?.sourcesUntil(until) ?? []), ...runs];
  const pods = [...new Set(sources.map(({ pod }) => pod))];
  const containers = [...new Set(sources.map(({ container }) => container))];
  const read = new Set(book?.sourcesUntil(Infinity).map(({ pod }) => pod));
  const went = useMemo(() => podsThatWent(workload, history.changes), [workload.id, history, history.version]);
  const missed = went.filter(({ revision, id: pod }) => revision <= latest && !read.has(pod)).map((pod) => pod.id);
  const hueOf = (pod: ObjectId): string => String(hues[pods.indexOf(pod) % hues.length]);
  const madeUp = runs.length > 0 && runs.every(isMadeUp);
  const fitting = useMemo(
    () => fittingLines(book?.lines ?? [], filters),
    [book, book?.lines.length, book?.dropped, filters],
  );
  const shown = linesUntil(fitting, until, linesMax);
  if (follower === undefined)
    return (
      <div class="calm">
        <p>{page.say({ en: 'A recording has no logs.', ko: '기록 파일에는 로그가 없습니다.' })}</p>
      </div>
    );
  const [first] = shown.lines;
  const { language } = page.choice;
  const more = shown.count - shown.lines.length;
  return (
    <>
      <div class="log-head">
        <input
          type="search"
          value={filters.text}
          placeholder={page.say({ en: 'Only lines with …', ko: '이 글자가 있는 줄만 …' })}
          aria-label={page.say({ en: 'Only lines with', ko: '이 글자가 있는 줄만' })}
          onInput={({ currentTarget }) => set({ ...filters, text: currentTarget.value })}
        />
        {containers.length > 1 && (
          <Select
            page={page}
            label={{ en: 'Container', ko: '컨테이너' }}
            value={filters.container ?? ''}
            options={[
              ['', page.say({ en: 'all containers', ko: '모든 컨테이너' })],
              ...containers.map((name) => [name, name] as const),
            ]}
            choose={(name) => set({ ...filters, container: name === '' ? undefined : name })}
          />
        )}
        <PodKeys
          page={page}
          pods={pods}
          there={new Set(workload.pods.map((pod) => pod.id))}
          chosen={filters.pod}
          hueOf={hueOf}
          choose={(pod) => set({ ...filters, pod })}
        />
        <small class="log-count">
          {page.say(
            more > 0
              ? {
                  en: `the last ${shown.lines.length} of ${shown.count} lines`,
                  ko: `${shown.count}줄 중 마지막 ${shown.lines.length}줄`,
                }
              : { en: shown.count === 1 ? '1 line' : `${shown.count} lines`, ko: `${shown.count}줄` },
          )}
        </small>
      </div>
      <LogNotes page={page} book={book} problems={follower.reader.problems(id)} missed={missed} madeUp={madeUp} />
      {!madeUp && (
        <Kept by={[first, shown.lines.at(-1), shown.lines.length, filters, pods.join(), containers.length, language]}>
          {() => (
            <LogLines
              page={page}
              lines={shown.lines}
              wanted={filters.text}
              hueOf={hueOf}
              severalContainers={containers.length > 1}
            />
          )}
        </Kept>
      )}
    </>
  );
}

export function LogsBoard({ page }: { readonly page: Page }) {
  const { workloads } = page.moment().model;
  const workload = workloads.find(({ id }) => id === page.choice.logs) ?? workloads[0];
  if (workload === undefined)
    return (
      <div class="calm">
        <h1>{page.say({ en: 'Nothing runs yet', ko: '아직 실행 중인 것이 없습니다' })}</h1>
        <p>{page.say({ en: 'Without pods there are no logs.', ko: '파드가 없으면 로그도 없습니다.' })}</p>
      </div>
    );
  return (
    <div class="logs">
      <h1>
        <Kept by={[page.choice.language, workload.id, ...workloads.map(({ id }) => id)]}>
          {() => (
            <Select
              page={page}
              label={{ en: 'Workload', ko: '워크로드' }}
              value={workload.id}
              options={workloads.map((one) => [one.id, workloadName(one)])}
              choose={(logs) => page.choose({ logs })}
            />
          )}
        </Kept>
      </h1>
      <WorkloadLogs key={workload.id} page={page} workload={workload} />
    </div>
  );
}
