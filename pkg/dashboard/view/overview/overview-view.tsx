import { servicesFor, type Model } from '../../model/model.ts';
import { noMachine, stageGrid, type Column, type Row, type StageGrid } from '../../model/overview-grid.ts';
import type { PodState } from '../../model/pod-view.ts';
import type { Workload } from '../../model/workloads.ts';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';
import { Cell } from './cell.tsx';
import { ColumnHead } from './column-head.tsx';
import { NamespaceHead, WorkloadHead } from './row-head.tsx';
import { stateWords } from './state-labels.ts';
import { touchesAt, type Touches } from './highlights.ts';

const legend: readonly PodState[] = ['ready', 'starting', 'stopping', 'trouble'];
const signOf = (state: PodState): string => (state === 'trouble' ? '!' : state === 'starting' ? '' : '1');

function Legend({ page }: { readonly page: Page }) {
  return (
    <div class="legend">
      {legend.map((state) => (
        <span key={state}>
          <i class={`pod ${state} mini`}>{signOf(state)}</i>
          {page.say(state === 'ready' ? { en: 'ready, in version 1', ko: '준비됨, 버전 1' } : stateWords[state])}
        </span>
      ))}
    </div>
  );
}

/** Where rows and columns stand for many, they hold numbers instead of pods, and this says of how many. */
function Totals({ page, model }: { readonly page: Page; readonly model: Model }) {
  const pods = model.workloads.reduce((sum, workload) => sum + workload.pods.length, 0);
  const [podsText, machines] = [pods.toLocaleString('en'), model.machines.length.toLocaleString('en')];
  return (
    <p class="totals">
      <b>{page.say({ en: `${podsText} pods`, ko: `파드 ${podsText}개` })}</b>
      <small>{page.say({ en: `on ${machines} machines`, ko: `노드 ${machines}개` })}</small>
    </p>
  );
}

interface RowProps {
  readonly page: Page;
  readonly row: Row;
  readonly columns: readonly Column[];
  readonly touches: Touches;
}

type Pods = readonly Workload['pods'][number][];

/** The pods of a row, column by column. */
function podsByColumn({ workloads }: Row, columns: readonly Column[]): readonly Pods[] {
  const cells = columns.map((): Pods[number][] => []);
  const places = new Map<string, number>();
  columns.forEach(({ machines, key }, place) => {
    if (key === noMachine) places.set('', place);
    for (const { name } of machines) places.set(name, place);
  });
  for (const { pods } of workloads) for (const pod of pods) cells[places.get(pod.machine) ?? -1]?.push(pod);
  return cells;
}

function RowOf({ page, row, columns, touches }: RowProps) {
  const { services } = page.moment().model;
  const { isNamespace, trouble } = row;
  const [workload] = row.workloads;
  const cells = podsByColumn(row, columns);
  return (
    <div class={`row${trouble ? ' bad' : ''}`} role="row">
      {isNamespace || workload === undefined ? (
        <NamespaceHead page={page} row={row} />
      ) : (
        <WorkloadHead page={page} workload={workload} trouble={trouble} services={servicesFor(workload, services)} />
      )}
      {columns.map((column, place) => (
        <Cell
          key={column.key}
          page={page}
          column={column}
          pods={cells[place] ?? []}
          isNamespace={isNamespace}
          touches={touches}
        />
      ))}
    </div>
  );
}

/** What a row looks like depends on the names of the machines, but not on how busy they are. */
const placesText = (columns: readonly Column[]): string =>
  columns.map(({ key, machines }) => [key, ...machines.map(({ name }) => name)].join(' ')).join();

function Rows({ page, grid: { rows, columns } }: { readonly page: Page; readonly grid: StageGrid }) {
  const { language, pod, opened } = page.choice;
  const { time, model } = page.moment();
  const touches = touchesAt(page);
  const places = placesText(columns);
  const isTouched = ({ workloads, isNamespace }: Row): boolean =>
    !isNamespace && touches.size > 0 && workloads.some(({ pods }) => pods.some(({ id }) => touches.has(id)));
  return (
    <>
      {rows.map((row) => {
        const { key, workloads, trouble, isNamespace } = row;
        // A namespace's row has neither Services nor single pods.
        const more = isNamespace ? [] : [model.services, pod, isTouched(row) ? time : undefined];
        return (
          <Kept key={key} by={[language, places, opened, trouble, ...more, ...workloads]}>
            {() => <RowOf page={page} row={row} columns={columns} touches={touches} />}
          </Kept>
        );
      })}
    </>
  );
}

function Empty({ page, grid }: { readonly page: Page; readonly grid: StageGrid }) {
  return (
    <div class="row empty" role="row">
      <div class="head" role="rowheader">
        <div class="title">
          <b>{page.say({ en: 'Nothing runs yet', ko: '아직 실행 중인 것이 없습니다' })}</b>
        </div>
        {page.moment().isNow && page.source.transport !== undefined && (
          <>
            <p class="sub">
              {page.say({ en: 'Type this into the terminal, and watch:', ko: '터미널에 입력하고 지켜보세요:' })}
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
function NotAllowed({ page, name, grid }: { readonly page: Page; readonly name: string; readonly grid: StageGrid }) {
  return (
    <div class="row hidden" role="row">
      <div class="head" role="rowheader">
        <div class="title">
          <b>{name.split('.')[0]}</b>
        </div>
        <p class="sub">
          {page.say({ en: 'You may not see what runs here.', ko: '여기서 실행되는 것을 볼 권한이 없습니다.' })}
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
export function StageView({ page }: { readonly page: Page }) {
  const { model, troubles } = page.moment();
  const grid = stageGrid(model, troubles, new Set(page.choice.opened));
  const isCrowd = grid.rows.some(({ isNamespace }) => isNamespace);
  const { loaded, hidden } = page.source.connection();
  return (
    <div
      class={`stage${isCrowd ? ' crowd' : ''}`}
      role="table"
      aria-label={page.say({ en: 'What runs where', ko: '무엇이 어디서 실행되나' })}
      style={{ '--cols': String(Math.max(1, grid.columns.length)) }}
    >
      <div class="row nodes" role="row">
        <div class="head" role="columnheader">
          {isCrowd ? (
            <Totals page={page} model={model} />
          ) : (
            <Kept by={[page.choice.language]}>{() => <Legend page={page} />}</Kept>
          )}
        </div>
        {grid.columns.map((column) => (
          <Kept key={column.key} by={[page.choice.language, page.choice.opened, ...column.machines]}>
            {() => <ColumnHead page={page} column={column} />}
          </Kept>
        ))}
      </div>
      <Rows page={page} grid={grid} />
      {[...hidden]
        .filter((name) => neededRights.has(name))
        .map((name) => (
          <NotAllowed key={name} page={page} name={name} grid={grid} />
        ))}
      {grid.rows.length === 0 && loaded.has('pods') && <Empty page={page} grid={grid} />}
      <div class="fill" aria-hidden="true">
        <div class="head" />
        {grid.columns.map(({ key }) => (
          <div key={key} class={`cell${key === noMachine ? ' none' : ''}`} />
        ))}
      </div>
    </div>
  );
}
