import { useEffect, useMemo, useState } from 'preact/hooks';
import { partsOf, type ObjectId } from '../../../recording/history/change.ts';
import { isFakeContainer } from '../../model/container-runs.ts';
import { filterLines, linesUntil, deletedPods } from '../../model/log-view.ts';
import type { Workload } from '../../model/workloads.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';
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
  readonly store: Store;
  readonly pods: readonly ObjectId[];
  readonly there: ReadonlySet<ObjectId>;
  readonly chosen: ObjectId | undefined;
  readonly hueOf: (pod: ObjectId) => string;
  readonly choose: (pod: ObjectId | undefined) => void;
}

/** The pods with their colours; one alone after a click. */
function PodKeys({ store, pods, there, chosen, hueOf, choose }: PodKeysProps) {
  const gone = store.t({ en: 'gone', ko: '사라짐' });
  return (
    <div class="log-pods" role="group" aria-label={store.t({ en: 'Pods', ko: '파드' })}>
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

function useBook(store: Store, id: ObjectId): Follower | undefined {
  const follower = followLogs(store);
  useEffect(() => {
    follower?.reader.open(id);
    follower?.look();
  }, [follower, id]);
  return follower;
}

/** The logs of all pods of a workload together, as they come, up to the cursor. */
function WorkloadLogs({ store, workload }: { readonly store: Store; readonly workload: Workload }) {
  const { id } = workload;
  const [filters, set] = useState(noFilters);
  const follower = useBook(store, id);
  const buffer = follower?.reader.bufferOf(id);
  const { model, time, isNow, revision: latest } = store.snapshot();
  const { history } = store;
  const runs = runsOfWorkload(model, id);
  const until = isNow ? Infinity : time;
  const sources = [...(buffer?.sourcesUntil(until) ?? []), ...runs];
  const pods = [...new Set(sources.map(({ pod }) => pod))];
  const containers = [...new Set(sources.map(({ container }) => container))];
  const read = new Set(buffer?.sourcesUntil(Infinity).map(({ pod }) => pod));
  const went = useMemo(() => deletedPods(workload, history.changes), [workload.id, history, history.version]);
  const missed = went.filter(({ revision, id: pod }) => revision <= latest && !read.has(pod)).map((pod) => pod.id);
  const hueOf = (pod: ObjectId): string => String(hues[pods.indexOf(pod) % hues.length]);
  const isFake = runs.length > 0 && runs.every(isFakeContainer);
  const fitting = useMemo(
    () => filterLines(buffer?.lines ?? [], filters),
    [buffer, buffer?.lines.length, buffer?.dropped, filters],
  );
  const shown = linesUntil(fitting, until, linesMax);
  if (follower === undefined)
    return (
      <div class="calm">
        <p>{store.t({ en: 'A recording has no logs.', ko: '기록 파일에는 로그가 없습니다.' })}</p>
      </div>
    );
  const [first] = shown.lines;
  const { language } = store.state;
  const more = shown.count - shown.lines.length;
  return (
    <>
      <div class="log-head">
        <input
          type="search"
          value={filters.text}
          placeholder={store.t({ en: 'Only lines with …', ko: '이 글자가 있는 줄만 …' })}
          aria-label={store.t({ en: 'Only lines with', ko: '이 글자가 있는 줄만' })}
          onInput={({ currentTarget }) => set({ ...filters, text: currentTarget.value })}
        />
        {containers.length > 1 && (
          <Select
            store={store}
            label={{ en: 'Container', ko: '컨테이너' }}
            value={filters.container ?? ''}
            options={[
              ['', store.t({ en: 'all containers', ko: '모든 컨테이너' })],
              ...containers.map((name) => [name, name] as const),
            ]}
            choose={(name) => set({ ...filters, container: name === '' ? undefined : name })}
          />
        )}
        <PodKeys
          store={store}
          pods={pods}
          there={new Set(workload.pods.map((pod) => pod.id))}
          chosen={filters.pod}
          hueOf={hueOf}
          choose={(pod) => set({ ...filters, pod })}
        />
        <small class="log-count">
          {store.t(
            more > 0
              ? {
                  en: `the last ${shown.lines.length} of ${shown.count} lines`,
                  ko: `${shown.count}줄 중 마지막 ${shown.lines.length}줄`,
                }
              : { en: shown.count === 1 ? '1 line' : `${shown.count} lines`, ko: `${shown.count}줄` },
          )}
        </small>
      </div>
      <LogNotes store={store} buffer={buffer} problems={follower.reader.problems(id)} missed={missed} isFake={isFake} />
      {!isFake && (
        <Memo by={[first, shown.lines.at(-1), shown.lines.length, filters, pods.join(), containers.length, language]}>
          {() => (
            <LogLines
              store={store}
              lines={shown.lines}
              wanted={filters.text}
              hueOf={hueOf}
              severalContainers={containers.length > 1}
            />
          )}
        </Memo>
      )}
    </>
  );
}

export function LogsView({ store }: { readonly store: Store }) {
  const { workloads } = store.snapshot().model;
  const workload = workloads.find(({ id }) => id === store.state.logs) ?? workloads[0];
  if (workload === undefined)
    return (
      <div class="calm">
        <h1>{store.t({ en: 'Nothing runs yet', ko: '아직 실행 중인 것이 없습니다' })}</h1>
        <p>{store.t({ en: 'Without pods there are no logs.', ko: '파드가 없으면 로그도 없습니다.' })}</p>
      </div>
    );
  return (
    <div class="logs">
      <h1>
        <Memo by={[store.state.language, workload.id, ...workloads.map(({ id }) => id)]}>
          {() => (
            <Select
              store={store}
              label={{ en: 'Workload', ko: '워크로드' }}
              value={workload.id}
              options={workloads.map((one) => [one.id, workloadName(one)])}
              choose={(logs) => store.update({ logs })}
            />
          )}
        </Memo>
      </h1>
      <WorkloadLogs key={workload.id} store={store} workload={workload} />
    </div>
  );
}
