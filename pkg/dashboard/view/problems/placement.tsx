import type { Text } from '../../model/language.ts';
import { placementMatrix, type PlacementMatrix } from '../../model/placement/placement-matrix.ts';
import type { Problem } from '../../model/problems.ts';
import { Memo } from '../memo.tsx';
import type { Store } from '../store.ts';

const note = (isTold: boolean): Text =>
  isTold
    ? { en: 'Its other filters refused no machine.', ko: '다른 필터는 어떤 노드도 거부하지 않았습니다.' }
    : {
        en: 'Worked out from the objects, since this scheduler does not tell. It also looks at neighbours, ports and disks.',
        ko: '스케줄러가 알려 주지 않아 오브젝트로 계산한 결과입니다. 스케줄러는 이웃 파드, 포트, 볼륨도 살펴봅니다.',
      };

function Cell({ store, reason }: { readonly store: Store; readonly reason: Text | undefined }) {
  if (reason !== undefined) return <td class="no">{store.t(reason)}</td>;
  return (
    <td class="yes">
      <span class="unseen">{store.t({ en: 'yes', ko: '예' })}</span>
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
              {cells.map((reason, place) => (
                <Cell key={matrix.columns[place]?.filter} store={store} reason={reason} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** For a pod that waits for a machine: each machine against each filter. Only refusals have words. */
export function Placement({ store, problem }: { readonly store: Store; readonly problem: Problem }) {
  const { model, time } = store.snapshot();
  const pod = model.workloads.flatMap(({ pods }) => pods).find(({ id }) => id === problem.pod);
  if (pod?.nodeName !== '' || !problem.key.startsWith('no-machine/') || model.nodes.length === 0) return null;
  const verdict = store.steps.schedulingOutcomeOf(pod.id, time);
  return (
    <Memo by={[pod.pod, model.nodes, verdict, store.state.language]}>
      {() => <Refusals store={store} matrix={placementMatrix(pod.pod, model, verdict)} />}
    </Memo>
  );
}

function Refusals({ store, matrix }: { readonly store: Store; readonly matrix: PlacementMatrix }) {
  return (
    <section>
      <h2>
        {store.t(
          matrix.isReported
            ? { en: 'What the scheduler saw', ko: '스케줄러가 본 것' }
            : { en: 'Why no machine takes it', ko: '노드마다 안 되는 이유' },
        )}
      </h2>
      <Matrix store={store} matrix={matrix} />
      <p class="note">{store.t(note(matrix.isReported))}</p>
    </section>
  );
}
