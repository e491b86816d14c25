import { useEffect, useRef, useState } from 'preact/hooks';
import type { Resource } from '../../../client/resource.ts';
import type { ObjectMeta } from '../../../generated/types/meta-v1.ts';
import { resourceName, type ObjectId } from '../../history/change.ts';
import { watchedResources } from '../../history/watched-resources.ts';
import { describeChange } from '../model/describe.ts';
import { parseQuery } from '../model/search-query.ts';
import { readTable } from '../source/server-table.ts';
import { formatTime } from './format-time.ts';
import { viewLabels } from './labels.ts';
import type { Store, ViewState } from './store.ts';
import { userChangesOf } from './timeline/flags.tsx';
import { useRequest } from './use-request.ts';
import { isWatched, useResources } from './use-resources.ts';

interface Result {
  readonly key: string;
  readonly text: string;
  readonly hint: string;
  readonly labels?: ObjectMeta['labels'];
  readonly target: Partial<ViewState>;
}

const resultsMax = 50;

/** The built-in kinds that are listed for a search, in addition to the watched ones and to custom resources. */
const searchedKinds = new Set([
  ...['ConfigMap', 'Secret', 'ServiceAccount', 'Namespace', 'PersistentVolume', 'StorageClass'],
  ...['Ingress', 'NetworkPolicy', 'HorizontalPodAutoscaler', 'Role', 'RoleBinding', 'Gateway', 'HTTPRoute'],
]);

const isSearched = (resource: Resource): boolean =>
  !isWatched(resourceName(resource)) &&
  (searchedKinds.has(resource.kind) || (resource.group.includes('.') && !resource.group.endsWith('.k8s.io')));

const objectResult = (kind: string, id: ObjectId, { name = '', namespace, labels }: ObjectMeta): Result => ({
  key: id,
  text: name,
  hint: namespace ? `${kind} · ${namespace}` : kind,
  labels,
  target: { object: id, range: undefined },
});

/** Lists the objects of the kinds that are not watched. Kinds that the user cannot list are skipped. */
function useListedObjects(store: Store, resources: readonly Resource[]): readonly Result[] {
  const { transport } = store.source;
  const searched = resources.filter(isSearched);
  const list = async (signal: AbortSignal): Promise<readonly Result[]> => {
    const lists = searched.map(async (resource) => {
      const collection = { resource, namespace: store.source.connection().namespace ?? '' };
      const table = await (transport && readTable(transport, collection, signal).catch(() => undefined));
      return (table?.rows ?? []).map(({ id, metadata }) => objectResult(resource.kind, id, metadata));
    });
    return (await Promise.all(lists)).flat();
  };
  return useRequest(searched.map(resourceName).join(), store.snapshot().isNow ? list : undefined).value ?? [];
}

/** Yields the candidates in order of relevance: views, controllers before their pods, kinds, and users' changes. */
function* candidates(store: Store, resources: readonly Resource[], listed: readonly Result[]): Generator<Result> {
  for (const view of store.views) yield { key: view, text: store.t(viewLabels[view]), hint: '', target: { view } };
  const { cluster } = store.snapshot().model;
  const watched = function* (isLate: boolean): Generator<Result> {
    for (const resource of watchedResources)
      if (resource.kind !== 'Event' && ['Pod', 'ReplicaSet', 'EndpointSlice'].includes(resource.kind) === isLate)
        for (const [id, { metadata }] of cluster.of(resourceName(resource)))
          yield objectResult(resource.kind, id, metadata);
  };
  yield* watched(false);
  yield* listed;
  for (const resource of resources) {
    const key = resourceName(resource);
    yield { key, text: key, hint: store.t(viewLabels.resources), target: { view: 'resources', resource: key } };
  }
  yield* watched(true);
  for (const change of userChangesOf(store.history.changes).toReversed()) {
    const text = store.t(describeChange(change)).replaceAll('`', '');
    yield { key: `${change.revision} ${change.id}`, text, hint: formatTime(change.at), target: { time: change.at } };
  }
}

/** Finds objects of all namespaces by name, kind, namespace and label, and also kinds, views and changes. */
export function SearchDialog({ store }: { readonly store: Store }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [query, setQuery] = useState('');
  const [selected, select] = useState(0);
  const { all } = useResources(store);
  const listed = useListedObjects(store, all);
  useEffect(() => dialog.current?.showModal(), []);
  useEffect(() => document.getElementById(`result-${selected}`)?.scrollIntoView({ block: 'nearest' }), [selected]);
  const matches = parseQuery(query);
  const found = [...candidates(store, all, listed)].filter(({ text, hint, labels }) =>
    matches(`${text} ${hint}`, labels),
  );
  const isPrefix = ({ text }: Result): number => Number(text.toLowerCase().startsWith(query.trim().toLowerCase()));
  const shown = found.sort((a, b) => isPrefix(b) - isPrefix(a)).slice(0, resultsMax);
  const close = (): void => store.update({ searching: false });
  const open = (result: Result | undefined): void => {
    // Closing the dialog element returns the focus to where it was.
    dialog.current?.close();
    store.update({ searching: false, ...result?.target });
  };
  const onKeyDown = (event: KeyboardEvent): void => {
    event.stopPropagation();
    if (event.key === 'ArrowDown') select(Math.min(shown.length - 1, selected + 1));
    else if (event.key === 'ArrowUp') select(Math.max(0, selected - 1));
    else if (event.key === 'Enter') open(shown[selected]);
    else return;
    event.preventDefault();
  };
  const label = store.t({ en: 'Search by name, kind or label=value', ko: '이름, 종류 또는 레이블=값으로 검색' });
  const summary =
    found.length === 0
      ? { en: 'No results', ko: '결과 없음' }
      : { en: `Showing ${shown.length} of ${found.length}`, ko: `${found.length}개 중 ${shown.length}개 표시` };
  return (
    <dialog
      class="search"
      ref={dialog}
      onKeyDown={onKeyDown}
      onClose={close}
      onClick={({ target }) => target === dialog.current && close()}
    >
      <input
        aria-label={label}
        placeholder={label}
        role="combobox"
        aria-expanded="true"
        aria-controls="results"
        aria-activedescendant={shown.length === 0 ? undefined : `result-${selected}`}
        autocomplete="off"
        autocapitalize="off"
        value={query}
        onInput={({ currentTarget }) => {
          setQuery(currentTarget.value);
          select(0);
        }}
      />
      <ul id="results" role="listbox" aria-label={label}>
        {shown.map((result, index) => (
          <li
            key={result.key}
            id={`result-${index}`}
            role="option"
            aria-selected={index === selected}
            onClick={() => open(result)}
          >
            <span>{result.text}</span>
            <small>{result.hint}</small>
          </li>
        ))}
      </ul>
      <small role="status">{store.t(summary)}</small>
    </dialog>
  );
}
