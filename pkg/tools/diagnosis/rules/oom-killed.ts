import { quantityOfInteger, quantityToNumber } from '../../../api/quantity.ts';
import { heapOf } from '../causes/memory.ts';
import { mountsOf } from '../causes/mounts.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, setResourcesCommand } from './commands.ts';
import { activeContainers, containerName, statusReason, unexpectedExit, type ContainerView } from './containers.ts';
import { joined, podFields, summary, text, type Problem, type WorkloadRule } from './problem.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';

/** No container starts with less. Such a limit usually has the wrong unit: `128m` is 0.128 bytes. */
const memoryBytesMin = 2 ** 20;

/** Runtimes report such a limit in different ways, and sometimes already fail to create the pod sandbox. */
function tinyLimit(workload: Workload): Problem | undefined {
  for (const view of activeContainers(workload)) {
    const { pod, spec, status } = view;
    const limit = spec.resources?.limits?.['memory'];
    const bytes = quantityToNumber(limit ?? '0');
    if (pod.state === 'ready' || limit === undefined || bytes === 0 || bytes >= memoryBytesMin) continue;
    const name = containerName(view);
    const amount = /^(\d+)m?$/.exec(limit)?.[1];
    return {
      key: `memory/${workload.id}`,
      ...podFields(pod, workload),
      ...summary(
        statusReason(view, status.lastState?.terminated?.reason ?? status.state?.waiting?.reason ?? 'OOMKilled'),
        `the memory limit ${limit} of ${name.en} is less than 1Mi`,
        `${name.ko}의 메모리 제한(${limit})이 1Mi보다 작습니다`,
      ),
      reasoning: text(
        'A quantity without a unit is in bytes, and `m` means a thousandth. Use `Mi` for mebibytes.',
        '단위가 없는 수량은 바이트이고 `m`은 1000분의 1입니다. 메비바이트에는 `Mi`를 쓰세요.',
      ),
      suggestion:
        amount &&
        setResourcesCommand(workload, [{ name: spec.name, resources: { limits: { memory: `${amount}Mi` } } }]),
      nextStep: describeCommand(pod.id),
      message: '',
    };
  }
  return undefined;
}

/** Returns the settings that explain why a limit is too low. */
function memoryUsers(view: ContainerView, limitBytes: number): readonly Text[] {
  const { spec, pod } = view;
  const heap = heapOf(view);
  const inMemory = mountsOf(view).find(({ volume }) => volume.emptyDir?.medium === 'Memory');
  const defaulted = pod.pod.metadata.annotations?.['kubernetes.io/limit-ranger']?.split(';');
  return [
    heap !== undefined &&
      heap.bytes >= limitBytes &&
      text(
        `\`${heap.option}\` allows a heap that alone reaches the limit.`,
        `\`${heap.option}\` 설정에서는 힙만으로도 제한에 도달할 수 있습니다.`,
      ),
    inMemory !== undefined &&
      text(
        `The files in volume \`${inMemory.volume.name}\` count as memory, because it has \`medium: Memory\`.`,
        `\`${inMemory.volume.name}\` 볼륨은 \`medium: Memory\`이므로 그 파일도 메모리로 계산됩니다.`,
      ),
    defaulted?.some((part) => part.includes('memory') && part.endsWith(`limit for container ${spec.name}`)) === true &&
      text(
        "The limit is the default of the namespace's LimitRange.",
        '이 제한은 네임스페이스 LimitRange의 기본값입니다.',
      ),
  ].filter((one) => one !== false);
}

/** Finds a container that the kernel killed for lack of memory. */
export const oomKilled: WorkloadRule = (workload, context) => {
  const tiny = tinyLimit(workload);
  if (tiny !== undefined) return tiny;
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
      ...memoryUsers(view, quantityToNumber(limit)),
      text(
        "Raise the limit, or reduce the application's memory usage.",
        '제한을 높이거나 애플리케이션의 메모리 사용량을 줄이세요.',
      ),
      availabilityNote(workload, pod),
    ),
    suggestion: setResourcesCommand(workload, [{ name: spec.name, resources: { limits: { memory: doubled } } }]),
  };
};
