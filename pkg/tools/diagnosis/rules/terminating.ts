import { isPodTerminal } from '../../../api/pod.ts';
import { claimNames } from '../../../api/volumes.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Namespace, Pod } from '../../../generated/types/core-v1.ts';
import { partsOf, type ObjectId } from '../../history/change.ts';
import type { Objects } from '../../history/cluster-state.ts';
import { objectsOf } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, logsCommand } from './commands.ts';
import { containerName, containersOf, type ContainerView } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import {
  hasLasted,
  joined,
  podFields,
  summary,
  text,
  timeOf,
  type Context,
  type Explanation,
  type PodOfWorkload,
  type Problem,
} from './problem.ts';

const reason = 'Terminating';

function getCommand(id: ObjectId): string | undefined {
  const { resource, namespace, name } = partsOf(id);
  // The output of "describe" omits the finalizers of most kinds.
  return kubectlCommand({ verb: 'get', operands: [`${resource}/${name}`], flags: { output: 'yaml' }, namespace });
}

function heldByFinalizer(id: ObjectId, { kind, metadata }: ApiObject): Explanation | undefined {
  const [finalizer] = metadata.finalizers ?? [];
  if (finalizer === undefined) return undefined;
  const { resource, namespace, name } = partsOf(id);
  const path = '/metadata/finalizers/0';
  const patch = JSON.stringify([
    { op: 'test', path, value: finalizer },
    { op: 'remove', path },
  ]);
  return {
    ...summary(
      reason,
      `${kind} ${name} waits for finalizer ${finalizer}`,
      `${kind} ${name} 삭제가 ${finalizer} 파이널라이저를 기다립니다`,
    ),
    reasoning: text(
      'Check the controller that owns the finalizer. Removing it by hand skips the cleanup that it stands for.',
      '파이널라이저를 담당하는 컨트롤러를 확인하세요. 직접 제거하면 해당 정리 작업을 건너뜁니다.',
    ),
    suggestion: kubectlCommand({
      verb: 'patch',
      operands: [`${resource}/${name}`],
      flags: { type: 'json', patch },
      namespace,
    }),
  };
}

/** Returns when a pod's deletion was requested. `deletionTimestamp` is the end of its grace period. */
function deletedAt({ pod: { metadata } }: PodOfWorkload): number | undefined {
  const deadline = timeOf(metadata.deletionTimestamp);
  return deadline === undefined ? undefined : deadline - (metadata.deletionGracePeriodSeconds ?? 0) * 1000;
}

function stillRunning(view: ContainerView): Explanation {
  const name = containerName(view);
  const seconds = view.pod.pod.metadata.deletionGracePeriodSeconds ?? 0;
  return {
    ...summary(reason, `${name.en} has not exited`, `${name.ko} 종료를 기다립니다`),
    // The pod's grace period allows this.
    severity: 'note',
    reasoning: joined(
      view.spec.lifecycle?.preStop === undefined
        ? text('It ignores SIGTERM or shuts down slowly.', 'SIGTERM을 무시하거나 종료가 느립니다.')
        : text(
            'Its `preStop` hook or its shutdown has not finished.',
            '`preStop` 훅이나 종료 처리가 끝나지 않았습니다.',
          ),
      text(
        `The kubelet kills it after the grace period of ${seconds} seconds.`,
        `유예 기간 ${seconds}초가 지나면 kubelet이 강제 종료합니다.`,
      ),
    ),
  };
}

function awaitingKubelet({ name, nodeName }: PodOfWorkload, isNodeDown: boolean): Explanation {
  return {
    ...summary(
      reason,
      `the kubelet on node ${nodeName} has not removed pod ${name}`,
      `${nodeName} 노드의 kubelet이 ${name} 파드를 정리하지 않았습니다`,
    ),
    reasoning: isNodeDown
      ? text(
          'The node is NotReady. The pod remains until the node recovers or is deleted.',
          '노드가 NotReady 상태입니다. 노드가 복구되거나 삭제될 때까지 파드가 남습니다.',
        )
      : text(
          "Check that the node is Ready, and look in the pod's events for a container or volume that cannot be released.",
          '노드가 Ready 상태인지, 해제되지 않는 컨테이너나 볼륨이 파드의 이벤트에 있는지 확인하세요.',
        ),
  };
}

/** Finds a pod that stays Terminating, and the node, container or finalizer that it waits for. */
export function terminatingPod(workload: Workload, context: Context): Problem | undefined {
  const pod = workload.pods.find((one) => hasLasted(context, deletedAt(one)));
  if (pod === undefined) return undefined;
  const common = { key: `terminating/${workload.id}`, ...podFields(pod, workload), message: '', since: deletedAt(pod) };
  const isNodeDown =
    !isPodTerminal(pod.pod) && context.nodes.some(({ name, ready }) => name === pod.nodeName && !ready);
  const isInGracePeriod = context.now <= (timeOf(pod.pod.metadata.deletionTimestamp) ?? 0);
  const running = containersOf(pod).findLast(({ status }) => status.state?.running !== undefined);
  if (!isNodeDown && isInGracePeriod && running !== undefined)
    return {
      ...common,
      ...stillRunning(running),
      container: running.spec.name,
      nextStep: logsCommand(pod, running.spec.name),
    };
  const finalizer = isNodeDown ? undefined : heldByFinalizer(pod.id, pod.pod);
  if (finalizer !== undefined) return { ...common, ...finalizer, nextStep: getCommand(pod.id) };
  return { ...common, ...awaitingKubelet(pod, isNodeDown), nextStep: describeCommand(pod.id) };
}

function claimInUse(
  { kind, metadata: { name = '', namespace } }: ApiObject,
  { cluster }: Context,
): Explanation | undefined {
  if (kind !== 'PersistentVolumeClaim') return undefined;
  const [, user] =
    objectsOf<Pod>(cluster, 'pods').find(
      ([, pod]) => pod.metadata.namespace === namespace && claimNames(pod).includes(name),
    ) ?? [];
  if (user === undefined) return undefined;
  return {
    ...summary(
      reason,
      `PersistentVolumeClaim ${name} is still in use`,
      `${name} 퍼시스턴트볼륨클레임이 아직 사용 중입니다`,
    ),
    reasoning: text(
      `It is deleted once pod \`${user.metadata.name}\` is gone.`,
      `\`${user.metadata.name}\` 파드가 없어지면 삭제됩니다.`,
    ),
  };
}

function objectProblem(id: ObjectId, object: ApiObject, context: Context): Problem {
  const { kind, metadata } = object;
  const conditions = kind === 'Namespace' ? ((object as Namespace).status?.conditions ?? []) : [];
  return {
    key: `terminating/${id}`,
    workload: id,
    evidence: [id],
    ...(claimInUse(object, context) ??
      heldByFinalizer(id, object) ?? {
        ...summary(
          reason,
          `${kind} ${metadata.name} cannot be deleted yet`,
          `${kind} ${metadata.name} 삭제가 끝나지 않았습니다`,
        ),
        reasoning: text(
          'It waits for the objects or API services that its conditions name.',
          '컨디션에 나온 오브젝트나 API 서비스를 기다립니다.',
        ),
      }),
    nextStep: getCommand(id),
    message: conditions.flatMap(({ status, message }) => (status === 'True' ? (message ?? []) : [])).join('; '),
    since: timeOf(metadata.deletionTimestamp),
  };
}

/** Caches the objects of a resource that are being deleted. */
const deleted = new WeakMap<Objects, readonly (readonly [ObjectId, ApiObject])[]>();

/** Finds objects other than pods whose deletion does not finish. */
export function terminatingObjects(context: Context): readonly Problem[] {
  return [...context.cluster.resources]
    .filter((resource) => resource !== 'pods' && resource !== 'events')
    .flatMap((resource) => {
      const objects = context.cluster.of(resource);
      const entries = deleted.get(objects) ?? [...objects].filter(([, { metadata }]) => metadata.deletionTimestamp);
      deleted.set(objects, entries);
      return entries;
    })
    .filter(([, { metadata }]) => hasLasted(context, timeOf(metadata.deletionTimestamp)))
    .map(([id, object]) => objectProblem(id, object, context));
}
