import type { PodState } from '../../model/pod-view.ts';
import { unscheduled, type Column } from '../../model/overview-grid.ts';
import type { Workload } from '../../model/workloads.ts';
import type { Store } from '../store.ts';
import { stateLabels } from './state-labels.ts';
import type { Highlight, Highlights } from './highlights.ts';

/** More pods than this in one place are a number and a bar. */
const tilesMax = 12;

type PodOfWorkload = Workload['pods'][number];

interface TileProps {
  readonly store: Store;
  readonly pod: PodOfWorkload;
  readonly touch: Highlight | undefined;
}

function Tile({ store, pod, touch }: TileProps) {
  const { id, name, state, version } = pod;
  const chosen = store.state.pod === id;
  const text = `${name}, ${store.t(stateLabels[state])}`;
  return (
    <button
      class={`pod ${state}${chosen ? ' sel' : ''}`}
      data-by={touch?.by}
      {...(touch && { style: { '--by': `var(--${touch.by})`, '--fresh': touch.share.toFixed(2) } })}
      title={text}
      aria-label={`${text}, ${store.t({ en: 'version', ko: '버전' })} ${version}`}
      aria-pressed={chosen}
      onClick={() => store.update({ pod: chosen ? undefined : id, range: undefined })}
    >
      {state === 'failing' ? '!' : version}
    </button>
  );
}

const order: readonly PodState[] = ['ready', 'starting', 'stopping', 'done', 'failing'];

function Packed({ store, pods }: { readonly store: Store; readonly pods: readonly PodOfWorkload[] }) {
  const counts = order
    .map((state) => ({ state, count: pods.filter((pod) => pod.state === state).length }))
    .filter(({ count }) => count > 0);
  const label = counts.map(({ state, count }) => `${count} ${store.t(stateLabels[state])}`).join(', ');
  const bad = counts.find(({ state }) => state === 'failing')?.count;
  return (
    <>
      <b>{pods.length}</b>
      <span class="bar" role="img" aria-label={label} title={label}>
        {counts.map(({ state, count }) => (
          <i key={state} class={state} style={{ flex: String(count) }} />
        ))}
      </span>
      {bad !== undefined && <span class="n-bad">! {bad}</span>}
    </>
  );
}

interface CellProps {
  readonly store: Store;
  readonly column: Column;
  /** Those of the row on the column's machines. */
  readonly pods: readonly PodOfWorkload[];
  readonly isNamespace: boolean;
  readonly highlights: Highlights;
}

export function Cell({ store, column, pods, isNamespace, highlights }: CellProps) {
  const packed = pods.length > tilesMax || (isNamespace && pods.length > 0);
  return (
    <div class={`cell${column.key === unscheduled ? ' none' : ''}${packed ? ' packed' : ''}`} role="cell">
      {packed ? (
        <Packed store={store} pods={pods} />
      ) : (
        pods.map((pod) => <Tile key={pod.id} store={store} pod={pod} touch={highlights.get(pod.id)} />)
      )}
    </div>
  );
}
