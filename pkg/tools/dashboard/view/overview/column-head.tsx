import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import { allPods, unscheduled, type Column } from '../../model/overview-grid.ts';
import { ObjectLink } from '../object-link.tsx';
import type { Store } from '../store.ts';

const round = (value: number): string => String(Math.round(value * 10) / 10);

const sumOf = ({ nodes }: Column, field: 'requestedCpu' | 'allocatableCpu'): number =>
  nodes.reduce((total, node) => total + node[field], 0);

function noteOf(column: Column, hasRequests: boolean): Text {
  const { nodes, isPool } = column;
  const notReady = nodes.filter(({ ready }) => !ready).length;
  if (isPool && notReady > 0) return untranslated(`${notReady}/${nodes.length} NotReady`);
  if (isPool) return { en: nodes.length === 1 ? '1 node' : `${nodes.length} nodes`, ko: `노드 ${nodes.length}개` };
  if (notReady > 0) return untranslated('NotReady');
  if (nodes[0]?.object.spec?.unschedulable === true) return untranslated('SchedulingDisabled');
  if (!hasRequests) return untranslated('');
  const share = `${round(sumOf(column, 'requestedCpu'))}/${round(sumOf(column, 'allocatableCpu'))}`;
  return { en: `CPU req. ${share}`, ko: `CPU 요청 ${share}` };
}

/** The heading of a node, a pool of nodes, or the unscheduled pods. */
export function ColumnHead({ store, column }: { readonly store: Store; readonly column: Column }) {
  const { key, title, nodes, isPool } = column;
  if (key === unscheduled || key === allPods.key) {
    const text = store.t(key === unscheduled ? { en: 'Unscheduled', ko: '스케줄 전' } : { en: 'Pods', ko: '파드' });
    return (
      <div class="node" role="columnheader">
        <b title={text}>{text}</b>
      </div>
    );
  }
  const allocatable = sumOf(column, 'allocatableCpu');
  // The requests of one namespace would understate the load of a node.
  const hasRequests = allocatable > 0 && store.source.connection().namespace === undefined;
  const note = store.t(noteOf(column, hasRequests));
  const expand = (): void => store.update({ expanded: [...store.state.expanded, key] });
  return (
    <div class="node" role="columnheader">
      {isPool ? (
        <button
          class="link"
          onClick={expand}
          title={`${title}: ${store.t({ en: 'show each node', ko: '노드별로 보기' })}`}
        >
          {title}
        </button>
      ) : (
        <ObjectLink store={store} id={`nodes//${title}`} />
      )}
      {hasRequests && (
        <span class="load">
          <i style={{ width: `${Math.min(100, (sumOf(column, 'requestedCpu') / allocatable) * 100)}%` }} />
        </span>
      )}
      <small class={nodes.every(({ ready }) => ready) ? undefined : 'bad'} title={note}>
        {note}
      </small>
    </div>
  );
}
