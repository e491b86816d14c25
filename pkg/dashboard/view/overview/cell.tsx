import type { PodState } from '../../model/pod-view.ts';
import { noMachine, type Column } from '../../model/overview-grid.ts';
import type { Workload } from '../../model/workloads.ts';
import type { Page } from '../store.ts';
import { stateWords } from './state-labels.ts';
import type { Touch, Touches } from './highlights.ts';

/** More pods than this in one place are a number and a bar. */
const tilesMax = 12;

type PodOfWorkload = Workload['pods'][number];

interface TileProps {
  readonly page: Page;
  readonly pod: PodOfWorkload;
  readonly touch: Touch | undefined;
}

function Tile({ page, pod, touch }: TileProps) {
  const { id, name, state, version } = pod;
  const chosen = page.choice.pod === id;
  const text = `${name}, ${page.say(stateWords[state])}`;
  return (
    <button
      class={`pod ${state}${chosen ? ' sel' : ''}`}
      data-by={touch?.by}
      {...(touch && { style: { '--by': `var(--${touch.by})`, '--fresh': touch.share.toFixed(2) } })}
      title={text}
      aria-label={`${text}, ${page.say({ en: 'version', ko: '버전' })} ${version}`}
      aria-pressed={chosen}
      onClick={() => page.choose({ pod: chosen ? undefined : id, span: undefined })}
    >
      {state === 'trouble' ? '!' : version}
    </button>
  );
}

const order: readonly PodState[] = ['ready', 'starting', 'stopping', 'done', 'trouble'];

function Packed({ page, pods }: { readonly page: Page; readonly pods: readonly PodOfWorkload[] }) {
  const counts = order
    .map((state) => ({ state, count: pods.filter((pod) => pod.state === state).length }))
    .filter(({ count }) => count > 0);
  const label = counts.map(({ state, count }) => `${count} ${page.say(stateWords[state])}`).join(', ');
  const bad = counts.find(({ state }) => state === 'trouble')?.count;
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
  readonly page: Page;
  readonly column: Column;
  /** Those of the row on the column's machines. */
  readonly pods: readonly PodOfWorkload[];
  readonly isNamespace: boolean;
  readonly touches: Touches;
}

export function Cell({ page, column, pods, isNamespace, touches }: CellProps) {
  const packed = pods.length > tilesMax || (isNamespace && pods.length > 0);
  return (
    <div class={`cell${column.key === noMachine ? ' none' : ''}${packed ? ' packed' : ''}`} role="cell">
      {packed ? (
        <Packed page={page} pods={pods} />
      ) : (
        pods.map((pod) => <Tile key={pod.id} page={page} pod={pod} touch={touches.get(pod.id)} />)
      )}
    </div>
  );
}
