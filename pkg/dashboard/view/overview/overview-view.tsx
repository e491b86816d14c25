import { servicesFor, type Model } from '../../model/model.ts';
import { unscheduled, overviewGrid, type Column, type Row, type OverviewGrid } from '../../model/overview-grid.ts';
import type { PodState } from '../../model/pod-view.ts';
import type { Workload } from '../../model/workloads.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';
import { Cell } from './cell.tsx';
import { ColumnHead } from './column-head.tsx';
import { NamespaceHead, WorkloadHead } from './row-head.tsx';
import { stateLabels } from './state-labels.ts';
import { highlightsAt, type Highlights } from './highlights.ts';

const legend: readonly PodState[] = ['ready', 'starting', 'stopping', 'failing'];
const signOf = (state: PodState): string => (state === 'failing' ? '!' : state === 'starting' ? '' : '1');

function Legend({ store }: { readonly store: Store }) {
  return (
    <div class="legend">
      {legend.map((state) => (
        <span key={state}>
          <i class={`pod ${state} mini`}>{signOf(state)}</i>
          {store.t(state === 'ready' ? { en: 'ready, in version 1', ko: '준비됨, 버전 1' } : stateLabels[state])}
        </span>
      ))}
    </div>
  );
}

/** Where rows and columns stand for many, they hold numbers instead of pods, and this says of how many. */
function Totals({ store, model }: { readonly store: Store; readonly model: Model }) {
  const pods = model.workloads.reduce((sum, workload) => sum + workload.pods.length, 0);
  const [podsText, nodes] = [pods.toLocaleString('en'), model.nodes.length.toLocaleString('en')];
  return (
    <p class="totals">
      <b>{store.t({ en: `${podsText} pods`, ko: `파드 ${podsText}개` })}</b>
      <small>{store.t({ en: `on ${nodes} machines`, ko: `노드 ${nodes}개` })}</small>
    </p>
  );
}

interface RowProps {
  readonly store: Store;
  readonly row: Row;
  readonly columns: readonly Column[];
  readonly highlights: Highlights;
}

type Pods = readonly Workload['pods'][number][];

/** The pods of a row, column by column. */
function podsByColumn({ workloads }: Row, columns: readonly Column[]): readonly Pods[] {
  const cells = columns.map((): Pods[number][] => []);
  const places = new Map<string, number>();
  columns.forEach(({ nodes, key }, place) => {
    if (key === unscheduled) places.set('', place);
    for (const { name } of nodes) places.set(name, place);
  });
  for (const { pods } of workloads) for (const pod of pods) cells[places.get(pod.nodeName) ?? -1]?.push(pod);
  return cells;
}

function RowOf({ store, row, columns, highlights }: RowProps) {
  const { services } = store.snapshot().model;
  const { isNamespace, problem } = row;
  const [workload] = row.workloads;
  const cells = podsByColumn(row, columns);
  return (
    <div class={`row${problem ? ' bad' : ''}`} role="row">
      {isNamespace || workload === undefined ? (
        <NamespaceHead store={store} row={row} />
      ) : (
        <WorkloadHead store={store} workload={workload} problem={problem} services={servicesFor(workload, services)} />
      )}
      {columns.map((column, place) => (
        <Cell
          key={column.key}
          store={store}
          column={column}
          pods={cells[place] ?? []}
          isNamespace={isNamespace}
          highlights={highlights}
        />
      ))}
    </div>
  );
}

/** What a row looks like depends on the names of the machines, but not on how busy they are. */
const placesText = (columns: readonly Column[]): string =>
  columns.map(({ key, nodes }) => [key, ...nodes.map(({ name }) => name)].join(' ')).join();

function Rows({ store, grid: { rows, columns } }: { readonly store: Store; readonly grid: OverviewGrid }) {
  const { language, pod, expanded } = store.state;
  const { time, model } = store.snapshot();
  const highlights = highlightsAt(store);
  const places = placesText(columns);
  const isTouched = ({ workloads, isNamespace }: Row): boolean =>
    !isNamespace && highlights.size > 0 && workloads.some(({ pods }) => pods.some(({ id }) => highlights.has(id)));
  return (
    <>
      {rows.map((row) => {
        const { key, workloads, problem, isNamespace } = row;
        // A namespace's row has neither Services nor single pods.
        const more = isNamespace ? [] : [model.services, pod, isTouched(row) ? time : undefined];
        return (
          <Memo key={key} by={[language, places, expanded, problem, ...more, ...workloads]}>
            {() => <RowOf store={store} row={row} columns={columns} highlights={highlights} />}
          </Memo>
        );
      })}
    </>
  );
}

function Empty({ store, grid }: { readonly store: Store; readonly grid: OverviewGrid }) {
  return (
    <div class="row empty" role="row">
      <div class="head" role="rowheader">
        <div class="title">
          <b>{store.t({ en: 'Nothing runs yet', ko: '아직 실행 중인 것이 없습니다' })}</b>
        </div>
        {store.snapshot().isNow && store.source.transport !== undefined && (
          <>
            <p class="sub">
              {store.t({ en: 'Type this into the terminal, and watch:', ko: '터미널에 입력하고 지켜보세요:' })}
            </p>
            <code>kubectl create deployment web --image=nginx</code>
          </>
        )}
      </div>
      {grid.columns.map(({ key }) => (
        <div key={key} class="cell" role="cell" />
      ))}
    </div>
  );
}

/** Without these the stage has holes. Others are extras, which a user need not miss. */
const neededRights: ReadonlySet<string> = new Set([
  'nodes',
  'pods',
  'deployments.apps',
  'replicasets.apps',
  'services',
]);

/** What this user may not list keeps its place, and the command that tells more. */
function NotAllowed({
  store,
  name,
  grid,
}: {
  readonly store: Store;
  readonly name: string;
  readonly grid: OverviewGrid;
}) {
  return (
    <div class="row hidden" role="row">
      <div class="head" role="rowheader">
        <div class="title">
          <b>{name.split('.')[0]}</b>
        </div>
        <p class="sub">
          {store.t({ en: 'You may not see what runs here.', ko: '여기서 실행되는 것을 볼 권한이 없습니다.' })}
        </p>
        <code>kubectl auth can-i list {name} -A</code>
      </div>
      {grid.columns.map(({ key }) => (
        <div key={key} class="cell" role="cell" />
      ))}
    </div>
  );
}

/** What runs where: machines are columns, workloads are rows, and pods stand where both meet. */
export function OverviewView({ store }: { readonly store: Store }) {
  const { model, problems } = store.snapshot();
  const grid = overviewGrid(model, problems, new Set(store.state.expanded));
  const isCrowd = grid.rows.some(({ isNamespace }) => isNamespace);
  const { loaded, forbidden } = store.source.connection();
  return (
    <div
      class={`stage${isCrowd ? ' crowd' : ''}`}
      role="table"
      aria-label={store.t({ en: 'What runs where', ko: '무엇이 어디서 실행되나' })}
      style={{ '--cols': String(Math.max(1, grid.columns.length)) }}
    >
      <div class="row nodes" role="row">
        <div class="head" role="columnheader">
          {isCrowd ? (
            <Totals store={store} model={model} />
          ) : (
            <Memo by={[store.state.language]}>{() => <Legend store={store} />}</Memo>
          )}
        </div>
        {grid.columns.map((column) => (
          <Memo key={column.key} by={[store.state.language, store.state.expanded, ...column.nodes]}>
            {() => <ColumnHead store={store} column={column} />}
          </Memo>
        ))}
      </div>
      <Rows store={store} grid={grid} />
      {[...forbidden]
        .filter((name) => neededRights.has(name))
        .map((name) => (
          <NotAllowed key={name} store={store} name={name} grid={grid} />
        ))}
      {grid.rows.length === 0 && loaded.has('pods') && <Empty store={store} grid={grid} />}
      <div class="fill" aria-hidden="true">
        <div class="head" />
        {grid.columns.map(({ key }) => (
          <div key={key} class={`cell${key === unscheduled ? ' none' : ''}`} />
        ))}
      </div>
    </div>
  );
}
