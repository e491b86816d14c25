import type { Text } from '../../model/language.ts';
import { unscheduled, type Column } from '../../model/overview-grid.ts';
import type { Store } from '../store.ts';

const round = (value: number): string => String(Math.round(value * 10) / 10);

const sumOf = ({ nodes }: Column, part: 'requestedCpu' | 'allocatableCpu'): number =>
  nodes.reduce((total, node) => total + node[part], 0);

const nodesText = (count: number): Text => ({
  en: count === 1 ? '1 machine' : `${count} machines`,
  ko: `노드 ${count}개`,
});

/** What one should know of a machine at a glance, or of a pool. */
function noteOf(column: Column): Text {
  const { nodes, isPool } = column;
  const broken = nodes.filter(({ ready }) => !ready).length;
  const all = nodesText(nodes.length);
  if (isPool && broken === 0) return all;
  if (isPool) return { en: `${broken} of ${all.en} not ready`, ko: `${all.ko} 중 ${broken}개 준비되지 않음` };
  if (broken > 0) return { en: 'not ready', ko: '준비되지 않음' };
  const [asked, cores] = [round(sumOf(column, 'requestedCpu')), round(sumOf(column, 'allocatableCpu'))];
  return { en: `${asked} of ${cores} cores`, ko: `${asked} / ${cores}코어` };
}

/** A machine, a pool of machines, or the place of pods that have none yet. */
export function ColumnHead({ store, column }: { readonly store: Store; readonly column: Column }) {
  const { key, title, nodes, isPool } = column;
  if (key === unscheduled)
    return (
      <div class="node none" role="columnheader">
        <b title="spec.nodeName">{store.t({ en: 'No machine yet', ko: '노드 배정 전' })}</b>
      </div>
    );
  const open = (): void => store.update({ expanded: [...store.state.expanded, key] });
  const [asked, cores] = [sumOf(column, 'requestedCpu'), sumOf(column, 'allocatableCpu')];
  return (
    <div class={`node${nodes.every(({ ready }) => ready) ? '' : ' broken'}`} role="columnheader">
      {isPool ? (
        <button onClick={open} title={`${title}: ${store.t({ en: 'show each machine', ko: '노드를 따로 보기' })}`}>
          <b>{title}</b>
        </button>
      ) : (
        <b title={`Node ${title}`}>{title}</b>
      )}
      <span class="load" title={`requests / allocatable: ${round(asked)} / ${round(cores)}`}>
        <i style={{ width: `${Math.min(100, (asked / (cores || 1)) * 100)}%` }} />
      </span>
      <small>{store.t(noteOf(column))}</small>
    </div>
  );
}
