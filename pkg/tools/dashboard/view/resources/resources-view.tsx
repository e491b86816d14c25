import { useMemo } from 'preact/hooks';
import type { Resource } from '../../../../client/resource.ts';
import { resourceName } from '../../../history/change.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import type { ObjectTable } from '../../model/object-table.ts';
import { parseQuery } from '../../model/search-query.ts';
import { historyTable } from '../../source/history-table.ts';
import { readTable } from '../../source/server-table.ts';
import { FilterInput } from '../filter-input.tsx';
import { labels } from '../labels.ts';
import { richText } from '../rich-text.tsx';
import type { Store } from '../store.ts';
import { useRequest } from '../use-request.ts';
import { isWatched, useResources } from '../use-resources.ts';
import { KindList } from './kind-list.tsx';
import { Table } from './table.tsx';

/** How often the table of a resource that is not watched is listed again. */
const refreshMs = 2000;

/** Returns the table of a resource at the cursor, or the reason why there is none. */
function useTable(store: Store, resource: Resource): ObjectTable | Text {
  const name = resourceName(resource);
  const { model, isNow } = store.snapshot();
  const { transport, connection } = store.source;
  const objects = model.cluster.of(name);
  // A resource that is forbidden at the cluster scope may still be readable in the selected namespace.
  const hasHistory = isWatched(name) && !connection().forbidden.has(name);
  const fromHistory = useMemo(
    () => (hasHistory ? historyTable(name, objects) : undefined),
    [name, objects, hasHistory],
  );
  const namespace = store.scope;
  const request = transport && ((signal: AbortSignal) => readTable(transport, { resource, namespace }, signal));
  const { value, error } = useRequest(`${name}/${namespace}`, hasHistory || !isNow ? undefined : request, refreshMs);
  if (name === 'events' && !connection().hasEvents) return labels.loading;
  if (fromHistory !== undefined) return fromHistory;
  if (!isNow)
    return {
      en: `The timeline has no history of \`${name}\`. Go back to now to list them.`,
      ko: `타임라인에 \`${name}\` 이력이 없습니다. 현재로 돌아가면 목록을 볼 수 있습니다.`,
    };
  return value ?? (error === undefined ? labels.loading : untranslated(error.message.replaceAll('`', "'")));
}

function ResourceTable({ store, resource }: { readonly store: Store; readonly resource: Resource }) {
  const result = useTable(store, resource);
  const { filter } = store.state;
  const table = useMemo(() => {
    if (!('rows' in result)) return undefined;
    const matches = parseQuery(filter);
    const { time } = store.snapshot();
    const rows = result.rows.filter(
      ({ metadata, cells }) =>
        store.isInScope(metadata.namespace) &&
        (filter === '' || matches([metadata.namespace, metadata.name, ...cells(time)].join(' '), metadata.labels)),
    );
    return { columns: result.columns, rows };
  }, [result, filter, store.scope]);
  return (
    <div class="resource-table">
      <div class="toolbar">
        <h2>
          {resource.kind} {table && <small class="totals">{table.rows.length.toLocaleString('en')}</small>}
        </h2>
        <FilterInput store={store} />
      </div>
      {table && (
        <Table
          store={store}
          label={resource.kind}
          table={table}
          showNamespace={resource.namespaced && store.scope === ''}
        />
      )}
      {!('rows' in result) && (
        <div class="placeholder" role="status">
          <p>{richText(store.t(result))}</p>
        </div>
      )}
    </div>
  );
}

/** A table for any kind in discovery. */
export function ResourcesView({ store }: { readonly store: Store }) {
  const { all, isLoading, error } = useResources(store);
  const name = store.state.resource ?? 'pods';
  const resource = all.find((one) => resourceName(one) === name);
  const unknown = { en: `The cluster has no resource ${name}.`, ko: `클러스터에 ${name} 리소스가 없습니다.` };
  return (
    <div class="resources">
      <KindList store={store} resources={all} selected={name} />
      {resource === undefined ? (
        <p class="placeholder">{error?.message ?? store.t(isLoading ? labels.loading : unknown)}</p>
      ) : (
        <ResourceTable key={name} store={store} resource={resource} />
      )}
    </div>
  );
}
