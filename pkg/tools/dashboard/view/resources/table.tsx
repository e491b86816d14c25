import { useMemo, useRef, useState } from 'preact/hooks';
import { cellText, sortRows, type ObjectTable, type SortOrder } from '../../model/object-table.ts';
import { labels } from '../labels.ts';
import { ObjectLink } from '../object-link.tsx';
import { problemText } from '../problem-card.tsx';
import type { Store } from '../store.ts';
import { rowWindow, useViewport } from '../use-viewport.ts';

const rowHeight = 34;

/** Column widths are estimated from this many rows, so that they do not change while scrolling. */
const sampleSize = 100;

/** The wide columns that are always shown. */
const usefulWideColumns = new Set(['Node', 'IP']);

const failureStatus = /Err|BackOff|Failed|OOMKilled|Evicted|NotReady|Invalid|^Lost$|^Warning$/;

/** On a narrower screen, long values are cut and the namespace comes last, so that the status is in view. */
const phoneWidth = 520;

interface TableProps {
  readonly store: Store;
  readonly label: string;
  readonly table: ObjectTable;
  readonly showNamespace: boolean;
}

/** A sortable table of objects. Only the rows near the viewport are rendered. */
export function Table({ store, label, table, showNamespace }: TableProps) {
  const scroller = useRef<HTMLDivElement>(null);
  const viewport = useViewport(scroller);
  const [order, setOrder] = useState<SortOrder>({ column: 'Namespace', isDescending: false });
  const { time, problems } = store.snapshot();
  const firstProblems = useMemo(() => new Map(problems.toReversed().map((one) => [one.workload, one])), [problems]);
  const rows = useMemo(() => sortRows(table, order, time), [table, order]);
  const columns = table.columns
    .map((column, index) => ({ ...column, index }))
    .filter(({ name, priority = 0 }) => priority === 0 || usefulWideColumns.has(name));
  const names = columns.map(({ name }) => name);
  const linkColumn = Math.max(0, names.indexOf('Name'));
  const isPhone = viewport.width < phoneWidth;
  const namespaceColumn = isPhone ? names.length : linkColumn + 1;
  if (showNamespace) names.splice(namespaceColumn, 0, 'Namespace');
  const textsOf = ({ cells, metadata }: ObjectTable['rows'][number]): readonly string[] => {
    const values = cells(time);
    const texts = columns.map(({ index }) => cellText(values[index]));
    return showNamespace ? texts.toSpliced(namespaceColumn, 0, metadata.namespace ?? '') : texts;
  };
  const template = useMemo(() => {
    const step = Math.ceil(table.rows.length / sampleSize);
    const sample = table.rows.filter((_, index) => index % step === 0).map(textsOf);
    const widths = names.map((name, index) =>
      Math.max(name.length + 3, ...sample.map((row) => row[index]?.length ?? 0)),
    );
    return widths
      .map((width) => Math.min(isPhone ? 20 : 56, width))
      .map((width) => `minmax(${width * 7.6 + 26}px, ${width}fr)`)
      .join(' ');
  }, [table, showNamespace, isPhone]);
  const { first, end, style } = rowWindow(viewport, rows.length, rowHeight);
  const sortBy = (column: string): void =>
    setOrder({ column, isDescending: order.column === column && !order.isDescending });
  return (
    <div class="table-frame" ref={scroller}>
      <div
        class="grid objects"
        role="table"
        aria-label={label}
        aria-rowcount={rows.length + 1}
        style={{ '--columns': template, '--row': `${rowHeight}px` }}
      >
        <div class="row headings" role="row" aria-rowindex={1}>
          {names.map((name) => (
            <div
              key={name}
              role="columnheader"
              aria-sort={order.column !== name ? undefined : order.isDescending ? 'descending' : 'ascending'}
            >
              <button onClick={() => sortBy(name)}>{name}</button>
            </div>
          ))}
        </div>
        <div role="rowgroup" style={style}>
          {rows.slice(first, end).map((row, offset) => (
            <div
              key={row.id}
              class={`row${store.state.object === row.id ? ' sel' : ''}`}
              role="row"
              aria-rowindex={first + offset + 2}
            >
              {textsOf(row).map((text, index) => {
                const isFailure = ['Status', 'Type'].includes(names[index] ?? '') && failureStatus.test(text);
                const problem = index === linkColumn ? firstProblems.get(row.id) : undefined;
                return (
                  <div key={index} role="cell" title={text} class={isFailure ? 'bad' : undefined}>
                    {problem !== undefined && problem.severity !== 'note' && (
                      <b
                        class="problem-mark"
                        role="img"
                        data-severity={problem.severity}
                        title={problemText(store, problem)}
                        aria-label={problemText(store, problem)}
                      >
                        !
                      </b>
                    )}
                    {index === linkColumn ? (
                      <ObjectLink store={store} id={row.id}>
                        {text || row.metadata.name}
                      </ObjectLink>
                    ) : (
                      text
                    )}
                  </div>
                );
              })}
            </div>
          ))}
        </div>
      </div>
      {rows.length === 0 && (
        <p class="placeholder">
          {store.t(
            store.state.filter === '' ? { en: 'No resources found.', ko: '리소스가 없습니다.' } : labels.noMatches,
          )}
        </p>
      )}
    </div>
  );
}
