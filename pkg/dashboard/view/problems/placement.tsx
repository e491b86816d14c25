import type { Text } from '../../model/language.ts';
import { placementMatrix, type PlacementMatrix } from '../../model/placement/placement-matrix.ts';
import type { Trouble } from '../../model/problems.ts';
import { Kept } from '../memo.tsx';
import type { Page } from '../store.ts';

const note = (isTold: boolean): Text =>
  isTold
    ? { en: 'Its other filters refused no machine.', ko: '다른 필터는 어떤 노드도 거부하지 않았습니다.' }
    : {
        en: 'Worked out from the objects, since this scheduler does not tell. It also looks at neighbours, ports and disks.',
        ko: '스케줄러가 알려 주지 않아 오브젝트로 계산한 결과입니다. 스케줄러는 이웃 파드, 포트, 볼륨도 살펴봅니다.',
      };

function Cell({ page, reason }: { readonly page: Page; readonly reason: Text | undefined }) {
  if (reason !== undefined) return <td class="no">{page.say(reason)}</td>;
  return (
    <td class="yes">
      <span class="unseen">{page.say({ en: 'yes', ko: '예' })}</span>
      <i aria-hidden="true" />
    </td>
  );
}

function Machines({ page, machines }: { readonly page: Page; readonly machines: readonly string[] }) {
  const more = machines.length - 1;
  return (
    <th scope="row" title={machines.join(', ')}>
      {machines[0]}
      {more > 0 && <small> {page.say({ en: `and ${more} more`, ko: `외 ${more}개` })}</small>}
    </th>
  );
}

function Matrix({ page, matrix }: { readonly page: Page; readonly matrix: PlacementMatrix }) {
  return (
    <div class="scroll">
      <table class="matrix">
        <thead>
          <tr>
            <td />
            {matrix.columns.map(({ filter, title }) => (
              <th key={filter} scope="col">
                {page.say(title)}
                <small>{filter}</small>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {matrix.rows.map(({ machines, cells }) => (
            <tr key={machines[0]}>
              <Machines page={page} machines={machines} />
              {cells.map((reason, place) => (
                <Cell key={matrix.columns[place]?.filter} page={page} reason={reason} />
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** For a pod that waits for a machine: each machine against each filter. Only refusals have words. */
export function Placement({ page, trouble }: { readonly page: Page; readonly trouble: Trouble }) {
  const { model, time } = page.moment();
  const pod = model.workloads.flatMap(({ pods }) => pods).find(({ id }) => id === trouble.pod);
  if (pod?.machine !== '' || !trouble.key.startsWith('no-machine/') || model.machines.length === 0) return null;
  const verdict = page.steps.verdictOn(pod.id, time);
  return (
    <Kept by={[pod.pod, model.machines, verdict, page.choice.language]}>
      {() => <Refusals page={page} matrix={placementMatrix(pod.pod, model, verdict)} />}
    </Kept>
  );
}

function Refusals({ page, matrix }: { readonly page: Page; readonly matrix: PlacementMatrix }) {
  return (
    <section>
      <h2>
        {page.say(
          matrix.isTold
            ? { en: 'What the scheduler saw', ko: '스케줄러가 본 것' }
            : { en: 'Why no machine takes it', ko: '노드마다 안 되는 이유' },
        )}
      </h2>
      <Matrix page={page} matrix={matrix} />
      <p class="note">{page.say(note(matrix.isTold))}</p>
    </section>
  );
}
