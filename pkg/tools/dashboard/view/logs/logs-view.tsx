import { useEffect, useMemo, useState } from 'preact/hooks';
import { partsOf, type ObjectId } from '../../../history/change.ts';
import { isFakeContainer } from '../../model/container-runs.ts';
import { filterLines, linesUntil, deletedPods, type LogFilter } from '../../model/log-view.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';
import { missingResources } from '../notices.tsx';
import { Select } from '../select.tsx';
import { followLogs, runsOfWorkload, type Follower } from './follower.ts';
import { LogLines, podSuffix } from './log-lines.tsx';
import { LogNotes } from './log-notes.tsx';

/** The maximum number of lines to render. */
const linesMax = 1000;

/** Hues for pods, ordered so that each is as far as possible from the earlier ones. */
const hues = [210, 30, 150, 320, 80, 260, 0, 180];

function workloadName({ name, namespace }: Workload): string {
  return namespace === 'default' ? name : `${name} (${namespace})`;
}

interface PodFilterProps {
  readonly store: Store;
  readonly pods: readonly ObjectId[];
  readonly there: ReadonlySet<ObjectId>;
  readonly chosen: ObjectId | undefined;
  readonly hueOf: (pod: ObjectId) => string;
  readonly choose: (pod: ObjectId | undefined) => void;
}

/** A color key of the pods. Clicking a pod shows only its lines. */
function PodFilter({ store, pods, there, chosen, hueOf, choose }: PodFilterProps) {
  const gone = store.t({ en: 'deleted', ko: '삭제됨' });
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
          <b>{podSuffix(pod)}</b>
          {!there.has(pod) && <small> {gone}</small>}
        </button>
      ))}
    </div>
  );
}

const noFilters: LogFilter = { text: '', pod: undefined, container: undefined };

function useFollower(store: Store, id: ObjectId): Follower | undefined {
  const follower = followLogs(store);
  useEffect(() => {
    follower?.reader.open(id);
    follower?.sync();
  }, [follower, id]);
  return follower;
}

/** Streams the merged logs of a workload's pods, up to the cursor. */
export function WorkloadLogs({ store, workload }: { readonly store: Store; readonly workload: Workload }) {
  const { id } = workload;
  const [filters, set] = useState(noFilters);
  const follower = useFollower(store, id);
  const buffer = follower?.reader.bufferOf(id);
  const { model, time, isNow, revision: latest } = store.snapshot();
  const { history } = store;
  const runs = runsOfWorkload(model, id);
  const until = isNow ? Infinity : time;
  const sources = [...(buffer?.sourcesUntil(until) ?? []), ...runs];
  const pods = [...new Set(sources.map(({ pod }) => pod))];
  const containers = [...new Set(sources.map(({ container }) => container))];
  const read = new Set(buffer?.sourcesUntil(Infinity).map(({ pod }) => pod));
  const deletions = useMemo(() => deletedPods(workload, history.changes), [workload.id, history, history.version]);
  const missed = deletions.filter(({ revision, id: pod }) => revision <= latest && !read.has(pod)).map((pod) => pod.id);
  const hueOf = (pod: ObjectId): string => String(hues[pods.indexOf(pod) % hues.length]);
  const isFake = runs.length > 0 && runs.every(isFakeContainer);
  const fitting = useMemo(
    () => filterLines(buffer?.lines ?? [], filters),
    [buffer, buffer?.lines.length, buffer?.dropped, filters],
  );
  const shown = linesUntil(fitting, until, linesMax);
  if (follower === undefined)
    return (
      <div class="placeholder">
        <p>{store.t({ en: 'Recordings do not include logs.', ko: '기록 파일에는 로그가 없습니다.' })}</p>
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
          placeholder={store.t({ en: 'Filter lines', ko: '로그 필터' })}
          aria-label={store.t({ en: 'Filter lines', ko: '로그 필터' })}
          onInput={({ currentTarget }) => set({ ...filters, text: currentTarget.value })}
        />
        {containers.length > 1 && (
          <Select
            store={store}
            label={{ en: 'Container', ko: '컨테이너' }}
            value={filters.container ?? ''}
            options={[
              ['', store.t({ en: 'All containers', ko: '모든 컨테이너' })],
              ...containers.map((name) => [name, name] as const),
            ]}
            choose={(name) => set({ ...filters, container: name === '' ? undefined : name })}
          />
        )}
        <PodFilter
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
                  en: `last ${shown.lines.length} of ${shown.count} lines`,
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
  const { workloads } = store.snapshot();
  const workload = workloads.find(({ id }) => id === store.state.logs) ?? workloads[0];
  if (workload === undefined && missingResources(store).includes('pods')) return null;
  if (workload === undefined)
    return (
      <div class="placeholder">
        <h1>{store.t({ en: 'No workloads', ko: '워크로드가 없습니다' })}</h1>
        <p>{store.t({ en: 'The logs of your pods will appear here.', ko: '파드의 로그가 여기에 표시됩니다.' })}</p>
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
