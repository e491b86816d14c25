import { selectorMatches } from '../../api/selectors/label-selector.ts';
import type { PodDisruptionBudget } from '../../generated/types/policy-v1.ts';
import type { Text } from '../model/language.ts';
import { objectsOf, type NodeView, type Model } from '../model/model.ts';
import { joined } from './rollback.ts';
import type { Workload } from '../model/workloads.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { timeOf, type PodOfWorkload, type Problem } from './problem.ts';
import { lookup } from '../model/lookup.ts';

const idOf = ({ name }: NodeView): string => `nodes//${name}`;

interface Placed {
  readonly workload: Workload;
  readonly pod: PodOfWorkload;
}

type PodsOn = (node: NodeView) => readonly Placed[];

/** Most of the time no machine is in trouble, and nobody asks. */
function placedPods(model: Model): PodsOn {
  let placed: ReadonlyMap<string, readonly Placed[]> | undefined;
  return ({ name }) => (placed ??= byMachine(model)).get(name) ?? [];
}

function byMachine({ workloads }: Model): ReadonlyMap<string, readonly Placed[]> {
  const placed = new Map<string, Placed[]>();
  for (const workload of workloads)
    for (const pod of workload.pods) {
      if (pod.state === 'done') continue;
      const own = placed.get(pod.nodeName);
      if (own === undefined) placed.set(pod.nodeName, [{ workload, pod }]);
      else own.push({ workload, pod });
    }
  return placed;
}

function silent(node: NodeView, podsOn: PodsOn): Problem | undefined {
  const ready = node.object.status?.conditions?.find(({ type }) => type === 'Ready');
  if (node.ready || ready === undefined) return undefined;
  const { name } = node;
  const count = podsOn(node).length;
  return {
    key: `machine/${name}`,
    workload: idOf(node),
    evidence: [idOf(node)],
    sentence:
      ready.status === 'Unknown'
        ? { en: 'It is no longer heard from', ko: '노드로부터 소식이 없습니다' }
        : { en: 'It is not ready', ko: '노드가 준비되지 않았습니다' },
    reasoning: joined(
      ready.status === 'Unknown'
        ? {
            en: 'Either the machine is off, or its kubelet, or the way to it. Its containers may still run.',
            ko: '노드나 kubelet이 꺼졌거나 네트워크가 끊겼습니다. 컨테이너는 아직 실행 중일 수 있습니다.',
          }
        : undefined,
      {
        en: count === 0 ? 'No pod is on it.' : `${count === 1 ? '1 pod is' : `${count} pods are`} on it.`,
        ko: count === 0 ? '이 노드에는 파드가 없습니다.' : `이 노드에는 파드 ${count}개가 있습니다.`,
      },
    ),
    message: ready.message ?? '',
    since: timeOf(ready.lastTransitionTime),
  };
}

const shortages: Readonly<Record<string, Text>> = {
  MemoryPressure: { en: 'memory', ko: '메모리' },
  DiskPressure: { en: 'disk space', ko: '디스크 공간' },
  PIDPressure: { en: 'process numbers', ko: '프로세스 번호' },
};

function short(node: NodeView): Problem | undefined {
  const condition = node.object.status?.conditions?.find(
    ({ type, status }) => lookup(shortages, type) !== undefined && status === 'True',
  );
  const thing = lookup(shortages, condition?.type);
  if (condition === undefined || thing === undefined) return undefined;
  return {
    key: `pressure/${node.name}`,
    workload: idOf(node),
    evidence: [idOf(node)],
    sentence: { en: `It runs out of ${thing.en}`, ko: `${thing.ko} 부족` },
    reasoning: {
      en: 'It takes no new pods, and ends some of those that it has.',
      ko: '새 파드를 받지 않고, 실행 중인 파드 일부를 축출합니다.',
    },
    message: condition.message ?? '',
    since: timeOf(condition.lastTransitionTime),
  };
}

/** A budget that lets no pod of a closed machine go: whoever empties the machine waits for ever. */
function blockedBy(placed: readonly Placed[], model: Model): PodDisruptionBudget | undefined {
  const pods = placed.filter(({ workload }) => workload.kind !== 'DaemonSet');
  return objectsOf<PodDisruptionBudget>(model.cluster, 'poddisruptionbudgets.policy').find(
    ([, { metadata, spec, status }]) =>
      status?.disruptionsAllowed === 0 &&
      pods.some(
        ({ pod: { pod } }) =>
          pod.metadata.namespace === metadata.namespace && selectorMatches(spec?.selector, pod.metadata.labels),
      ),
  )?.[1];
}

function cordoned(node: NodeView, podsOn: PodsOn, model: Model): Problem | undefined {
  if (node.object.spec?.unschedulable !== true) return undefined;
  const { name } = node;
  const budget = blockedBy(podsOn(node), model);
  const { name: budgetName = '', namespace = '' } = budget?.metadata ?? {};
  const since = node.object.spec.taints?.find(({ key }) => key === 'node.kubernetes.io/unschedulable')?.timeAdded;
  if (budget !== undefined)
    return {
      key: `drain/${name}`,
      workload: idOf(node),
      evidence: [idOf(node), `poddisruptionbudgets.policy/${namespace}/${budgetName}`],
      sentence: {
        en: `It cannot be emptied: ${budgetName} lets no pod go`,
        ko: `${budgetName} 때문에 노드를 비울 수 없습니다`,
      },
      reasoning: {
        en: `The budget \`${budgetName}\` wants ${budget.status?.desiredHealthy ?? 0} healthy pods, and there are ${budget.status?.currentHealthy ?? 0}. One more pod, and one may go.`,
        ko: `\`${budgetName}\` 예산은 정상 파드 ${budget.status?.desiredHealthy ?? 0}개를 요구하고, 지금 ${budget.status?.currentHealthy ?? 0}개입니다. 파드를 하나 늘리면 하나를 옮길 수 있습니다.`,
      },
      message:
        budget.status?.conditions?.find(({ type }) => type === 'DisruptionAllowed')?.message ?? 'disruptionsAllowed: 0',
      since: timeOf(since),
    };
  return {
    key: `cordon/${name}`,
    workload: idOf(node),
    evidence: [idOf(node)],
    sentence: { en: 'It takes no new pods', ko: '새 파드를 받지 않습니다' },
    reasoning: {
      en: 'Somebody closed it (cordon), as one does before work on a machine. If that is done, open it again:',
      ko: '누군가 노드 작업을 위해 배치를 중지했습니다(cordon). 작업이 끝났다면 다시 허용하세요:',
    },
    command: kubectlCommand({ verb: 'uncordon', operands: [name] }),
    message: 'spec.unschedulable: true',
    since: timeOf(since),
  };
}

/** What is wrong with machines, whether or not a workload feels it. */
export function troubledMachines(model: Model): readonly Problem[] {
  const podsOn = placedPods(model);
  return model.nodes.flatMap((node) => silent(node, podsOn) ?? short(node) ?? cordoned(node, podsOn, model) ?? []);
}
