import { useMemo, useRef } from 'preact/hooks';
import {
  allPods,
  overviewColumns,
  overviewRows,
  podsPerCellMax,
  unscheduled,
  type Column,
  type Row,
} from '../../model/overview-grid.ts';
import { isOutdated, shownState } from '../../model/pod-marks.ts';
import { FilterInput } from '../filter-input.tsx';
import { labels, viewLabels } from '../labels.ts';
import { Memo } from '../memo.tsx';
import { missingResources } from '../notices.tsx';
import type { Store } from '../store.ts';
import { rowWindow, useViewport } from '../use-viewport.ts';
import { Cell, stateLabels } from './cell.tsx';
import { ColumnHead } from './column-head.tsx';
import { highlightsAt, type Highlights } from './highlights.ts';
import { RowHead } from './row-head.tsx';

const legend = [
  ['ready', '1'],
  ['starting', ''],
  ['stopping', '1'],
  ['failing', '!'],
] as const;

/** The width of a pod tile with its gap, and the padding of a cell, as in overview.css. */
const [tilePixels, cellPadding] = [23, 10];

const phoneWidth = 500;

/** Fits a heading such as `Unscheduled` or `CPU req. 0.5/2`. */
const headingWidth = 108;

interface Layout {
  /** Narrow rows have two lines. */
  readonly isNarrow: boolean;
  readonly headWidth: number;
  readonly cellWidth: number;
  readonly rowHeight: number;
}

/** A column is only as wide as its heading or its pods need, which leaves the rest to the status. */
function layoutOf(width: number, columns: number, podsPerCell: number, titleLength: number): Layout {
  const isNarrow = width < 900;
  const headMin = isNarrow
    ? width * (width < phoneWidth ? 0.72 : 0.45)
    : Math.max(540, width * (columns > 5 ? 0.5 : 0.6));
  const needed = Math.max(headingWidth, titleLength * 7.5 + 16, podsPerCell * tilePixels + cellPadding);
  const cellWidth = Math.floor(Math.max(62, Math.min(220, needed, (width - headMin) / columns)));
  const headWidth = Math.floor(Math.max(headMin, width - cellWidth * columns));
  return { isNarrow, headWidth, cellWidth, rowHeight: isNarrow ? 46 : 34 };
}

interface RowProps {
  readonly store: Store;
  readonly row: Row;
  readonly index: number;
  readonly columns: readonly Column[];
  readonly tilesMax: number;
  readonly highlights: Highlights;
}

function WorkloadRow({ store, row, index, columns, tilesMax, highlights }: RowProps) {
  const pods = row.workload.pods.map((pod) => ({
    ...pod,
    state: shownState(pod, row.problem),
    isOutdated: isOutdated(row.workload, pod),
  }));
  const podsOf = ({ key, nodes }: Column): typeof pods => {
    if (key === allPods.key) return pods;
    const names = new Set(nodes.length === 0 ? [''] : nodes.map(({ name }) => name));
    return pods.filter(({ nodeName }) => names.has(nodeName));
  };
  return (
    <div class={`row${store.state.object === row.workload.id ? ' sel' : ''}`} role="row" aria-rowindex={index + 2}>
      <RowHead store={store} row={row} />
      {columns.map((column) => (
        <Cell key={column.key} store={store} pods={podsOf(column)} tilesMax={tilesMax} highlights={highlights} />
      ))}
    </div>
  );
}

function Toolbar({ store, rows }: { readonly store: Store; readonly rows: readonly Row[] }) {
  const pods = rows.reduce((sum, { workload }) => sum + workload.pods.length, 0);
  const count = (value: number, noun: string): string =>
    `${value.toLocaleString('en')} ${noun}${value === 1 ? '' : 's'}`;
  const totals = {
    en: `${count(rows.length, 'workload')}, ${count(pods, 'pod')}`,
    ko: `워크로드 ${rows.length}개, 파드 ${pods}개`,
  };
  return (
    <div class="toolbar">
      <FilterInput store={store} />
      <label class="check">
        <input
          type="checkbox"
          checked={store.state.problemsOnly}
          onChange={({ currentTarget }) => store.update({ problemsOnly: currentTarget.checked })}
        />
        {store.t({ en: 'Problems only', ko: '문제만' })}
      </label>
      {!missingResources(store).includes('pods') && <small class="totals">{store.t(totals)}</small>}
      <div
        class="legend"
        title={store.t({ en: 'The number on a pod is its revision.', ko: '파드의 숫자는 리비전입니다.' })}
      >
        {legend.map(([state, sign]) => (
          <span key={state}>
            <i class={`pod ${state} mini`}>{sign}</i>
            {store.t(stateLabels[state])}
          </span>
        ))}
      </div>
    </div>
  );
}

function Empty({ store }: { readonly store: Store }) {
  const { workloads, isNow } = store.snapshot();
  if (workloads.length > 0) return <p class="placeholder">{store.t(labels.noMatches)}</p>;
  // The notice above the view explains why nothing is listed.
  if (missingResources(store).includes('pods')) return null;
  const { scope } = store;
  const Welcome = store.source.welcome;
  if (Welcome !== undefined && scope === '' && isNow) return <Welcome store={store} />;
  const command = `kubectl create deployment web --image=nginx${/^[a-z0-9-]+$/.test(scope) ? ` -n ${scope}` : ''}`;
  const title =
    scope === ''
      ? { en: 'No workloads', ko: '워크로드가 없습니다' }
      : { en: `No workloads in namespace ${scope}`, ko: `${scope} 네임스페이스에 워크로드가 없습니다` };
  return (
    <div class="placeholder">
      <h2>{store.t(title)}</h2>
      {isNow && store.source.transport !== undefined && (
        <button class="command" onClick={() => store.update({ terminal: true, typed: command })}>
          <code>{command}</code>
        </button>
      )}
    </div>
  );
}

/** A grid with a row per workload and a column per node. Only the rows near the viewport are rendered. */
export function OverviewView({ store }: { readonly store: Store }) {
  const scroller = useRef<HTMLDivElement>(null);
  const viewport = useViewport(scroller);
  const { model, workloads, problems, time } = store.snapshot();
  const { filter, problemsOnly, expanded, language, object } = store.state;
  const nodeColumns = useMemo(
    () => overviewColumns({ nodes: model.nodes, workloads }, expanded),
    [workloads, expanded],
  );
  const columns = viewport.width < phoneWidth ? [allPods] : nodeColumns;
  const rows = useMemo(
    () => overviewRows(workloads, problems, { filter, problemsOnly }),
    [workloads, problems, filter, problemsOnly],
  );
  const podsPerCell = useMemo(() => podsPerCellMax(workloads, columns), [workloads, columns]);
  const titleLength = Math.max(0, ...columns.map(({ title }) => title.length));
  const { isNarrow, headWidth, cellWidth, rowHeight } = layoutOf(
    viewport.width,
    Math.max(1, columns.length),
    podsPerCell,
    titleLength,
  );
  // The columns of nodes may be narrower than their names, but this heading must be readable.
  const widening = columns.some(({ key }) => key === unscheduled) ? Math.max(0, headingWidth - cellWidth) : 0;
  const { first, end, style } = rowWindow(viewport, rows.length, rowHeight);
  const tilesMax = Math.floor((cellWidth - cellPadding) / tilePixels);
  const highlights = highlightsAt(store);
  // A row depends on which nodes each column has, but not on their load.
  const columnKey = columns.map(({ nodes }) => nodes.map(({ name }) => name).join(' ')).join();
  return (
    <div class="overview">
      <Toolbar store={store} rows={rows} />
      <div class="table-frame" ref={scroller}>
        <div
          class={`grid${isNarrow ? ' narrow' : ''}${store.scope === '' ? '' : ' scoped'}`}
          role="table"
          aria-label={store.t(viewLabels.overview)}
          aria-rowcount={rows.length + 1}
          style={{
            '--columns': [
              headWidth - widening,
              ...columns.map(({ key }) => cellWidth + (key === unscheduled ? widening : 0)),
            ]
              .map((width) => `${width}px`)
              .join(' '),
            '--row': `${rowHeight}px`,
          }}
        >
          <div class="row headings" role="row" aria-rowindex={1}>
            <div class="head" role="columnheader">
              <span>{store.t(labels.name)}</span>
              <span class="kind">{store.t({ en: 'Kind', ko: '종류' })}</span>
              <span class="ns">{store.t(labels.namespace)}</span>
              <span class="count">{store.t(labels.ready)}</span>
              <span>{store.t({ en: 'Status and image', ko: '상태와 이미지' })}</span>
            </div>
            {columns.map((column) => (
              <Memo key={column.key} by={[language, expanded, column.nodes.length, ...column.nodes]}>
                {() => <ColumnHead store={store} column={column} />}
              </Memo>
            ))}
          </div>
          <div role="rowgroup" style={style}>
            {rows.slice(first, end).map((row, offset) => {
              const { workload, problem } = row;
              const highlightTime = workload.pods.some(({ id }) => highlights.has(id)) && time;
              const index = first + offset;
              return (
                <Memo
                  key={workload.id}
                  by={[workload, problem, index, language, columnKey, tilesMax, object, highlightTime]}
                >
                  {() => <WorkloadRow {...{ store, row, index, columns, tilesMax, highlights }} />}
                </Memo>
              );
            })}
          </div>
        </div>
        {rows.length === 0 && <Empty store={store} />}
      </div>
    </div>
  );
}
