import type { Text } from '../../../diagnosis/model/language.ts';
import { placementMatrix, type PlacementMatrix } from '../../model/placement/placement-matrix.ts';
import type { Problem } from '../../../diagnosis/problems.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';

const note = (isReported: boolean): Text =>
  isReported
    ? { en: 'All nodes passed the other filters.', ko: '다른 필터는 어떤 노드도 거부하지 않았습니다.' }
    : {
        en: 'Computed from API objects. The scheduler also checks pod affinity, host ports and volumes.',
        ko: 'API 오브젝트로 계산한 결과입니다. 스케줄러는 파드 어피니티, 호스트 포트, 볼륨도 확인합니다.',
      };

function Cell({ store, reason }: { readonly store: Store; readonly reason: Text | undefined }) {
  if (reason !== undefined) return <td class="no">{store.t(reason)}</td>;
  return (
    <td class="yes">
      <span class="sr-only">{store.t({ en: 'passed', ko: '통과' })}</span>
      <i aria-hidden="true" />
    </td>
  );
}

function NodeNames({ store, nodes }: { readonly store: Store; readonly nodes: readonly string[] }) {
  const more = nodes.length - 1;
  return (
    <th scope="row" title={nodes.join(', ')}>
      {nodes[0]}
      {more > 0 && <small> {store.t({ en: `and ${more} more`, ko: `외 ${more}개` })}</small>}
    </th>
  );
}

function Matrix({ store, matrix }: { readonly store: Store; readonly matrix: PlacementMatrix }) {
  return (
    <div class="scroll">
      <table class="matrix">
        <thead>
          <tr>
            <td />
            {matrix.columns.map(({ filter, title }) => (
              <th key={filter} scope="col">
                {store.t(title)}
                <small>{filter}</small>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {matrix.rows.map(({ nodes, cells }) => (
            <tr key={nodes[0]}>
              <NodeNames store={store} nodes={nodes} />
              {cells.map((reason, index) => (
                <Cell key={matrix.columns[index]?.filter} store={store} reason={reason} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** For an unschedulable pod, shows the result of every scheduler filter on every node. */
export function Placement({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  const { model, time } = store.snapshot();
  const pod = model.workloads.flatMap(({ pods }) => pods).find(({ id }) => id === problem.pod);
  const isUnschedulable = pod?.pod.status?.conditions?.some(({ reason }) => reason === 'Unschedulable') === true;
  if (pod?.nodeName !== '' || !isUnschedulable || model.nodes.length === 0) return null;
  const verdict = store.steps.schedulingOutcomeOf(pod.id, time);
  return (
    <Memo by={[pod.pod, model.nodes, verdict, store.state.language]}>
      {() => <FilterResults store={store} matrix={placementMatrix(pod.pod, model, verdict)} />}
    </Memo>
  );
}

function FilterResults({ store, matrix }: { readonly store: Store; readonly matrix: PlacementMatrix }) {
  return (
    <section>
      <h2>
        {store.t(
          matrix.isReported
            ? { en: 'Scheduler filter results', ko: '스케줄러 필터 결과' }
            : { en: 'Why no node fits', ko: '맞는 노드가 없는 이유' },
        )}
      </h2>
      <Matrix store={store} matrix={matrix} />
      <p class="note">{store.t(note(matrix.isReported))}</p>
    </section>
  );
}
