import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import type { PodDisruptionBudget } from '../../../generated/types/policy-v1.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import { objectsOf, type NodeView } from '../model/model.ts';
import { describeCommand } from './commands.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { summary, text, timeOf, type Context, type Problem } from './problem.ts';

function nodeFields(cause: string, { name }: NodeView): Pick<Problem, 'key' | 'workload' | 'evidence' | 'nextStep'> {
  const id = `nodes//${name}`;
  return { key: `${cause}/${name}`, workload: id, evidence: [id], nextStep: describeCommand(id) };
}

function notReady(node: NodeView): Problem | undefined {
  const condition = node.object.status?.conditions?.find(({ type }) => type === 'Ready');
  if (node.ready || condition === undefined) return undefined;
  const common = {
    ...nodeFields('node', node),
    message: condition.message ?? '',
    since: timeOf(condition.lastTransitionTime),
  };
  if (condition.status === 'Unknown')
    return {
      ...common,
      ...summary('NotReady', 'the kubelet stopped posting node status', 'kubelet이 노드 상태를 보고하지 않습니다'),
      reasoning: text(
        'The node or its kubelet is down, or cannot reach the API server. Its containers may still be running.',
        '노드나 kubelet이 중지되었거나 API 서버에 연결하지 못합니다. 컨테이너는 아직 실행 중일 수 있습니다.',
      ),
    };
  return {
    ...common,
    ...summary('NotReady', 'the kubelet reports that the node is unhealthy', 'kubelet이 노드를 비정상으로 보고합니다'),
    reasoning: text('No new pods are scheduled on it.', '이 노드에는 새 파드가 스케줄링되지 않습니다.'),
  };
}

const pressures: Readonly<Record<string, Text>> = {
  MemoryPressure: text('memory', '메모리'),
  DiskPressure: text('disk space', '디스크 공간'),
  PIDPressure: text('process IDs', '프로세스 ID'),
};

function underPressure(node: NodeView): Problem | undefined {
  const condition = node.object.status?.conditions?.find(
    ({ type, status }) => lookup(pressures, type) && status === 'True',
  );
  const resource = lookup(pressures, condition?.type);
  if (condition === undefined || resource === undefined) return undefined;
  return {
    ...nodeFields('pressure', node),
    ...summary(condition.type, `the node is low on ${resource.en}`, `노드의 ${resource.ko} 여유가 부족합니다`),
    reasoning: text(
      'The kubelet may reject new pods and evict running ones.',
      'kubelet이 새 파드를 거부하고 실행 중인 파드를 축출할 수 있습니다.',
    ),
    message: condition.message ?? '',
    since: timeOf(condition.lastTransitionTime),
  };
}

/** Returns a PodDisruptionBudget that forbids the eviction of a pod on the node. */
function blockingBudget({ name }: NodeView, { workloads, cluster }: Context) {
  const pods = workloads
    .filter(({ kind }) => kind !== 'DaemonSet')
    .flatMap((workload) => workload.pods.filter(({ nodeName, state }) => nodeName === name && state !== 'done'));
  return objectsOf<PodDisruptionBudget>(cluster, 'poddisruptionbudgets.policy').find(
    ([, { metadata, spec, status }]) =>
      status?.disruptionsAllowed === 0 &&
      pods.some(
        ({ pod }) =>
          pod.metadata.namespace === metadata.namespace && selectorMatches(spec?.selector, pod.metadata.labels),
      ),
  );
}

function cordoned(node: NodeView, context: Context): Problem | undefined {
  const { spec } = node.object;
  if (spec?.unschedulable !== true) return undefined;
  const since = timeOf(spec.taints?.find(({ key }) => key === 'node.kubernetes.io/unschedulable')?.timeAdded);
  const blocking = blockingBudget(node, context);
  if (blocking === undefined)
    return {
      ...nodeFields('cordon', node),
      ...summary('SchedulingDisabled', 'the node is cordoned', '노드가 cordon 상태입니다'),
      severity: 'note',
      reasoning: text(
        'No new pods are scheduled on it. Uncordon it when maintenance is complete.',
        '새 파드가 스케줄링되지 않습니다. 유지 보수가 끝났다면 uncordon 하세요.',
      ),
      suggestion: kubectlCommand({ verb: 'uncordon', operands: [node.name] }),
      message: '',
      since,
    };
  const [id, { metadata, status }] = blocking;
  const { desiredHealthy = 0, currentHealthy = 0 } = status ?? {};
  const fields = nodeFields('drain', node);
  return {
    ...fields,
    evidence: [...fields.evidence, id],
    ...summary(
      'SchedulingDisabled',
      `PodDisruptionBudget ${metadata.name} blocks the drain`,
      `${metadata.name} PodDisruptionBudget 때문에 드레인할 수 없습니다`,
    ),
    reasoning: text(
      `It requires ${desiredHealthy} healthy pods and has ${currentHealthy}. Add a replica, or relax the budget.`,
      `정상 파드 ${desiredHealthy}개가 필요하고 지금 ${currentHealthy}개입니다. 레플리카를 늘리거나 조건을 완화하세요.`,
    ),
    nextStep: describeCommand(id),
    message: status?.conditions?.find(({ type }) => type === 'DisruptionAllowed')?.message ?? '',
    since,
  };
}

/** Finds nodes that are NotReady, under pressure or cordoned. */
export const nodeProblems = (context: Context): readonly Problem[] =>
  context.nodes.flatMap((node) => notReady(node) ?? underPressure(node) ?? cordoned(node, context) ?? []);
