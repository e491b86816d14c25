import type { Text } from '../../../diagnosis/model/language.ts';
import type { PodState } from '../../../diagnosis/model/pod-view.ts';
import type { Workload } from '../../../diagnosis/model/workloads.ts';
import { labels } from '../labels.ts';
import type { Store } from '../store.ts';
import type { Highlight, Highlights } from './highlights.ts';
import { podStatus } from './pod-status.ts';

type Pod = Workload['pods'][number] & { readonly isOutdated: boolean };

export const stateLabels: Readonly<Record<PodState, Text>> = {
  ready: { en: 'Ready', ko: '준비됨' },
  starting: { en: 'Not ready', ko: '준비되지 않음' },
  stopping: { en: 'Terminating', ko: '종료 중' },
  done: { en: 'Completed', ko: '완료' },
  failing: { en: 'Failing', ko: '실패' },
};

const states: readonly PodState[] = ['ready', 'starting', 'stopping', 'done', 'failing'];

interface TileProps {
  readonly store: Store;
  readonly pod: Pod;
  readonly highlight: Highlight | undefined;
}

function Tile({ store, pod, highlight }: TileProps) {
  const { id, name, state, version, isOutdated } = pod;
  const isSelected = store.state.object === id;
  const revision = `${store.t({ en: 'revision', ko: '리비전' })} ${version}`;
  const text = [name, podStatus(pod), revision, ...(isOutdated ? [store.t(labels.outdated)] : [])].join(', ');
  return (
    <button
      class={`pod ${state}${isSelected ? ' sel' : ''}`}
      data-by={highlight?.by}
      {...(highlight && { style: { '--by': `var(--${highlight.by})`, '--fresh': highlight.share.toFixed(2) } })}
      title={text}
      aria-label={text}
      aria-pressed={isSelected}
      onClick={() => (isSelected ? store.update({ object: undefined }) : store.showObject(id))}
    >
      {state === 'failing' ? '!' : state === 'done' ? '✓' : version}
    </button>
  );
}

/** Summarizes pods that do not fit as tiles. */
function PodBar({ store, pods }: { readonly store: Store; readonly pods: readonly Pod[] }) {
  const counts = states
    .map((state) => ({ state, count: pods.filter((pod) => pod.state === state).length }))
    .filter(({ count }) => count > 0);
  const label = counts.map(({ state, count }) => `${store.t(stateLabels[state])}: ${count}`).join(', ');
  return (
    <>
      <b class={counts.some(({ state }) => state === 'failing') ? 'bad' : undefined}>{pods.length}</b>
      <span class="bar" role="img" aria-label={label} title={label}>
        {counts.map(({ state, count }) => (
          <i key={state} class={state} style={{ flex: String(count) }} />
        ))}
      </span>
    </>
  );
}

interface CellProps {
  readonly store: Store;
  /** The pods of one workload on the nodes of one column. */
  readonly pods: readonly Pod[];
  /** The number of tiles that fit. */
  readonly tilesMax: number;
  readonly highlights: Highlights;
}

export function Cell({ store, pods, tilesMax, highlights }: CellProps) {
  const isPacked = pods.length > tilesMax;
  return (
    <div class={`cell${isPacked ? ' packed' : ''}`} role="cell">
      {isPacked ? (
        <PodBar store={store} pods={pods} />
      ) : (
        pods.map((pod) => <Tile key={pod.id} store={store} pod={pod} highlight={highlights.get(pod.id)} />)
      )}
    </div>
  );
}
