import { quantityOfInteger, quantityToNumber } from '../../api/quantity.ts';
import { crashesOf, crashTrouble } from './crash-loop.ts';
import { joined, availabilityNote } from './rollback.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, type Cause } from './problem.ts';

/** A container was killed because it wanted more memory than its limit. */
export const outOfMemory: Cause = (workload) => {
  const found = crashesOf(workload).find(({ ended }) => ended.reason === 'OOMKilled');
  if (found === undefined) return undefined;
  const { pod, container } = found;
  const own = pod.pod.spec?.containers.find(({ name }) => name === container);
  const limit = own?.resources?.limits?.['memory'];
  const twice = limit === undefined ? undefined : quantityOfInteger(Math.ceil(quantityToNumber(limit) * 2), 'BinarySI');
  const resizable = ['Deployment', 'StatefulSet', 'DaemonSet'].includes(workload.kind);
  const containers = (pod.pod.spec?.containers.length ?? 0) > 1 ? container : undefined;
  return {
    ...crashTrouble(workload, found),
    key: `memory/${workload.id}`,
    sentence: {
      en: 'It needs more memory than it may have',
      ko: '허용된 메모리가 모자랍니다',
    },
    reasoning: joined(
      limit === undefined
        ? {
            en: 'The machine itself ran out of memory, and killed it.',
            ko: '노드의 메모리가 모자라 강제 종료되었습니다.',
          }
        : {
            en: `It may have \`${limit}\`, wanted more, and was killed.`,
            ko: `허용된 메모리는 \`${limit}\`인데 더 쓰려다 강제 종료되었습니다.`,
          },
      availabilityNote(workload, pod),
    ),
    ...(twice !== undefined &&
      resizable && {
        command: kubectlCommand({
          verb: 'set resources',
          operands: [target(workload)],
          flags: { containers, limits: `memory=${twice}` },
          namespace: workload.namespace,
        }),
      }),
  };
};
