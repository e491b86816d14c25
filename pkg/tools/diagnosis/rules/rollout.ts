import type { DaemonSet, Deployment } from '../../../generated/types/apps-v1.ts';
import type { Pod, PodSpec } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import { missingLabels, untoleratedTaint } from '../placement/filters.ts';
import { similarLabel } from '../placement/near-misses.ts';
import { describeCommand } from './commands.ts';
import { kubectlCommand } from './kubectl-command.ts';
import {
  codeList,
  hasLasted,
  joined,
  summary,
  target,
  text,
  timeOf,
  type Context,
  type WorkloadRule,
} from './problem.ts';

/** Finds a Deployment whose rollout has exceeded its deadline, or is paused with no ready replica. */
export const stalledRollout: WorkloadRule = (workload, context) => {
  if (workload.kind !== 'Deployment') return undefined;
  const { id, ready, wanted, namespace } = workload;
  const { status, spec } = workload.object as Deployment;
  const condition = status?.conditions?.find(({ type }) => type === 'Progressing');
  const since = timeOf(condition?.lastTransitionTime);
  const rollout = (verb: string) => kubectlCommand({ verb, operands: [target(workload)], namespace });
  const common = {
    key: `rollout/${id}`,
    workload: id,
    evidence: [id],
    nextStep: describeCommand(id),
    message: condition?.message ?? '',
    since,
  };
  if (spec?.paused === true && ready === 0 && wanted > 0 && hasLasted(context, since))
    return {
      ...common,
      ...summary('DeploymentPaused', 'the rollout is paused', '롤아웃이 일시 중지되었습니다'),
      severity: 'note',
      reasoning: text(
        'A paused Deployment creates no new ReplicaSet.',
        '일시 중지된 디플로이먼트는 새 레플리카셋을 만들지 않습니다.',
      ),
      suggestion: rollout('rollout resume'),
    };
  if (condition?.reason !== 'ProgressDeadlineExceeded') return undefined;
  // The rules for pods have found nothing, so a pod that is starting is within the time that its probes allow.
  const isStarting = workload.pods.some(({ state }) => state === 'starting');
  const seconds = spec?.progressDeadlineSeconds ?? 600;
  return {
    ...common,
    ...summary(condition.reason, 'the rollout has stalled', '롤아웃이 멈췄습니다'),
    ...(isStarting && { severity: 'warning' }),
    reasoning: text(
      `No new pod became available for ${seconds} seconds. Ready replicas: ${ready} of ${wanted}.`,
      `${seconds}초 동안 새로 준비된 파드가 없습니다. 준비된 레플리카: ${wanted}개 중 ${ready}개.`,
    ),
    suggestion: workload.versions.length > 1 && ready > 0 && !isStarting ? rollout('rollout undo') : undefined,
  };
};

function closestNode(spec: PodSpec | undefined, { nodes }: Context): Text | undefined {
  const pod = { metadata: {}, spec } as Pod;
  const [node] = nodes.toSorted((a, b) => missingLabels(a, pod).length - missingLabels(b, pod).length);
  if (node === undefined) return undefined;
  const labels = missingLabels(node, pod);
  if (labels.length > 0)
    return joined(
      text(`No node has ${codeList(labels)}.`, `${codeList(labels)} 레이블을 가진 노드가 없습니다.`),
      similarLabel(node, labels),
    );
  const taint = untoleratedTaint(node, pod);
  return (
    taint &&
    text(
      `It does not tolerate the taint \`${taint.key}\` of node \`${node.name}\`.`,
      `\`${node.name}\` 노드의 \`${taint.key}\` 테인트를 허용하지 않습니다.`,
    )
  );
}

/** Finds a DaemonSet that matches no node, except those that platforms install for optional features. */
export const emptyDaemonSet: WorkloadRule = ({ id, kind, name, namespace, object }, context) => {
  if (kind !== 'DaemonSet' || namespace === 'kube-system') return undefined;
  const { metadata, spec, status } = object as DaemonSet;
  const since = timeOf(metadata.creationTimestamp);
  const isForOtherPlatform = spec?.template.spec?.nodeSelector?.['kubernetes.io/os'] === 'windows';
  if (
    !status?.observedGeneration ||
    status.desiredNumberScheduled > 0 ||
    isForOtherPlatform ||
    !hasLasted(context, since)
  )
    return undefined;
  return {
    key: `daemon-set/${id}`,
    workload: id,
    evidence: [id],
    ...summary('No pods', `DaemonSet ${name} matches no node`, `${name} 데몬셋에 맞는 노드가 없습니다`),
    severity: 'warning',
    reasoning: joined(
      closestNode(spec?.template.spec, context),
      text(
        "Compare its `nodeSelector`, affinity and tolerations with the nodes' labels and taints.",
        '`nodeSelector`, 어피니티, 톨러레이션을 노드의 레이블 및 테인트와 비교하세요.',
      ),
    ),
    nextStep: describeCommand(id),
    message: '',
    since,
  };
};
