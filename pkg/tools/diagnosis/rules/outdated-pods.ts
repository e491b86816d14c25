import type { DaemonSet, Deployment, StatefulSet } from '../../../generated/types/apps-v1.ts';
import type { Container, PodSpec } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import type { PodOwner } from '../model/owners.ts';
import type { Workload } from '../model/workloads.ts';
import { activePods } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { objectProblem } from './object-problem.ts';
import { codeList, target, text, type PodOfWorkload, type Problem } from './problem.ts';

const comparedFields = ['image', 'command', 'args', 'env', 'envFrom', 'readinessProbe', 'livenessProbe'] as const;

/** Returns the fields in which a pod's containers differ from a template's. */
function changedFields(pod: PodSpec | undefined, template: PodSpec | undefined): readonly string[] {
  const all = (spec?: PodSpec): readonly Container[] => [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])];
  return comparedFields.filter((field) =>
    all(template).some((wanted) => {
      const actual = all(pod).find(({ name }) => name === wanted.name);
      return JSON.stringify(wanted[field]) !== JSON.stringify(actual?.[field]);
    }),
  );
}

interface Obstacle {
  readonly reason: Text;
  readonly command: string | undefined;
}

/** Returns why the controller does not replace a pod, if the pod is from an earlier template. */
function obstacleOf(workload: Workload, { name, pod }: PodOfWorkload, isChanged: boolean): Obstacle | undefined {
  const { kind, object, namespace } = workload;
  const { labels = {} } = pod.metadata;
  const command = kubectlCommand({ verb: 'delete pod', operands: [name], namespace });
  const onDelete = {
    reason: text(
      'With the `OnDelete` strategy, you must delete the pod yourself.',
      '`OnDelete` 전략에서는 파드를 직접 삭제해야 합니다.',
    ),
    command,
  };
  if (kind === 'Deployment')
    return isChanged && (object as Deployment).spec?.paused === true
      ? {
          reason: text('The rollout is paused.', '롤아웃이 일시 중지되어 있습니다.'),
          command: kubectlCommand({ verb: 'rollout resume', operands: [target(workload)], namespace }),
        }
      : undefined;
  if (kind === 'DaemonSet') {
    const { metadata, spec } = object as DaemonSet;
    const isOld =
      labels['pod-template-generation'] !== metadata?.annotations?.['deprecated.daemonset.template.generation'];
    return isOld && spec?.updateStrategy?.type === 'OnDelete' ? onDelete : undefined;
  }
  if (kind !== 'StatefulSet') return undefined;
  const { spec, status } = object as StatefulSet;
  if (!status?.updateRevision || labels['controller-revision-hash'] === status.updateRevision) return undefined;
  if (spec?.updateStrategy?.type === 'OnDelete') return onDelete;
  const partition = spec?.updateStrategy?.rollingUpdate?.partition ?? 0;
  if (Number(/\d+$/.exec(name)?.[0]) - (spec?.ordinals?.start ?? 0) < partition)
    return {
      reason: text(
        `\`partition: ${partition}\` excludes it from the update. Lower the partition.`,
        `\`partition: ${partition}\` 때문에 업데이트에서 제외됩니다. 파티션 값을 낮추세요.`,
      ),
      command: undefined,
    };
  return {
    reason: text(
      'A StatefulSet does not replace a pod that is not ready, so delete the pod.',
      '스테이트풀셋은 준비되지 않은 파드를 교체하지 않으므로 파드를 삭제하세요.',
    ),
    command,
  };
}

/** Replaces the advice for a pod whose template has changed since, because it would apply to the old template. */
export function withOutdatedPod(problem: Problem, workload: Workload): Problem | undefined {
  const pods = activePods(workload);
  const pod = pods.find(({ id }) => id === problem.pod);
  if (pod === undefined) return undefined;
  const template = (workload.object as PodOwner | undefined)?.spec?.template?.spec;
  const changed = changedFields(pod.pod.spec, template);
  const obstacle = obstacleOf(workload, pod, changed.length > 0);
  // If a pod of the new template fails too, replacing this one does not help.
  const failsAnyway = pods.some((one) => one.state !== 'ready' && !obstacleOf(workload, one, changed.length > 0));
  if (obstacle === undefined || failsAnyway) return undefined;
  const isCertain = problem.key.startsWith('image/') && changed.includes('image');
  return {
    ...problem,
    reasoning: text(
      `Pod \`${pod.name}\` is from an earlier template${changed.length === 0 ? '' : `, whose ${codeList(changed)} has changed since`}. ${obstacle.reason.en}`,
      `\`${pod.name}\` 파드는 이전 템플릿으로 만들어졌습니다${changed.length === 0 ? '' : `(바뀐 필드: ${codeList(changed)})`}. ${obstacle.reason.ko}`,
    ),
    command: isCertain ? obstacle.command : undefined,
    suggestion: isCertain ? undefined : obstacle.command,
  };
}

/** Finds ready pods that a change to their template does not reach. */
export function heldUpdate(workload: Workload): Problem | undefined {
  const { id, object } = workload;
  const template = (object as PodOwner | undefined)?.spec?.template?.spec;
  const obstacles = activePods(workload).map((pod) =>
    obstacleOf(workload, pod, changedFields(pod.pod.spec, template).length > 0),
  );
  const [obstacle] = obstacles;
  if (
    object === undefined ||
    obstacle === undefined ||
    obstacles.includes(undefined) ||
    obstacle.reason.en.includes('not ready')
  )
    return undefined;
  const details = text(
    `The template has changed since they were created. ${obstacle.reason.en}`,
    `파드가 만들어진 뒤 템플릿이 바뀌었습니다. ${obstacle.reason.ko}`,
  );
  return {
    ...objectProblem(id, object, {
      reason: 'Outdated',
      effect: text('runs only outdated pods', '오래된 파드만 실행 중입니다'),
      details,
      severity: 'note',
    }),
    suggestion: obstacle.command,
  };
}
