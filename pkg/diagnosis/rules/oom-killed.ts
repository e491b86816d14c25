import { quantityOfInteger, quantityToNumber } from '../../api/quantity.ts';
import { describeCommand, setResourcesCommand } from './commands.ts';
import { activeContainers, containerName, statusReason, unexpectedExit } from './containers.ts';
import { joined, podFields, summary, text, type WorkloadRule } from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';

/** Finds a container that the kernel killed for lack of memory. */
export const oomKilled: WorkloadRule = (workload, context) => {
  const view = activeContainers(workload).find((one) => unexpectedExit(one, context)?.reason === 'OOMKilled');
  if (view === undefined) return undefined;
  const { pod, spec } = view;
  const name = containerName(view);
  const reason = statusReason(view, 'OOMKilled');
  const common = {
    key: `memory/${workload.id}`,
    ...podFields(pod, workload),
    container: spec.name,
    previousLog: view.status.state?.running !== undefined,
    command: rollbackCommand(workload, pod),
    nextStep: describeCommand(pod.id),
    message: '',
  };
  const limit = spec.resources?.limits?.['memory'];
  if (limit === undefined)
    return {
      ...common,
      ...summary(reason, `${name.en} ran out of memory`, `${name.ko}의 메모리가 부족합니다`),
      reasoning: joined(
        text(
          'It has no memory limit, so its pod or node ran out of memory. Set a request that covers its usage.',
          '메모리 제한이 없으므로 파드나 노드의 메모리가 부족했던 것입니다. 사용량에 맞는 요청을 설정하세요.',
        ),
        availabilityNote(workload, pod),
      ),
    };
  const doubled = quantityOfInteger(Math.ceil(quantityToNumber(limit) * 2), 'BinarySI');
  return {
    ...common,
    ...summary(
      reason,
      `${name.en} exceeded its memory limit of ${limit}`,
      `${name.ko}의 메모리 제한(${limit})을 초과했습니다`,
    ),
    reasoning: joined(
      text(
        "Raise the limit, or reduce the application's memory usage.",
        '제한을 높이거나 애플리케이션의 메모리 사용량을 줄이세요.',
      ),
      availabilityNote(workload, pod),
    ),
    suggestion: setResourcesCommand(workload, { containers: spec.name, limits: `memory=${doubled}` }),
  };
};
