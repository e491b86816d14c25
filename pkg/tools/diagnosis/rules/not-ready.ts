import { isSidecar, podCondition } from '../../../api/pod.ts';
import type { Container } from '../../../generated/types/core-v1.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, logsCommand } from './commands.ts';
import { activePods, containerName, containersOf, statusReason, type ContainerView } from './containers.ts';
import {
  hasLasted,
  joined,
  podFields,
  readinessChangedAt,
  summary,
  text,
  type Context,
  type Explanation,
  type PodOfWorkload,
  type WorkloadRule,
} from './problem.ts';
import { readinessSeconds } from './probes.ts';
import { availabilityNote, rollbackCommand } from './rollback.ts';
import { slowStart, standby } from './standby.ts';

interface Blocker extends Explanation {
  /** The running container that the pod waits for. */
  readonly container?: string;
  readonly explains?: 'symptom';
}

/** Returns the start-up time that a container's probes explicitly allow. */
function startupSeconds({ startupProbe, readinessProbe }: Container): number {
  const { initialDelaySeconds = 0, periodSeconds = 10, failureThreshold = 3 } = startupProbe ?? {};
  const startup = startupProbe === undefined ? 0 : initialDelaySeconds + periodSeconds * failureThreshold;
  return Math.max(startup, readinessSeconds(readinessProbe ?? {}));
}

function isOverdue(pod: PodOfWorkload, context: Context): boolean {
  const running = containersOf(pod).filter(({ status }) => status.state?.running !== undefined && !status.ready);
  const extraMs = Math.max(0, ...running.map(({ spec }) => startupSeconds(spec))) * 1000;
  return hasLasted(context, readinessChangedAt(pod), context.graceMs === 0 ? 0 : extraMs);
}

function unscheduled({ pod }: PodOfWorkload): Blocker {
  const gates = (pod.spec?.schedulingGates ?? []).map(({ name }) => name).join(', ');
  if (gates !== '')
    return {
      ...summary(
        'SchedulingGated',
        `the pod waits for scheduling gate ${gates}`,
        `파드가 스케줄링 게이트(${gates})를 기다립니다`,
      ),
      severity: 'note',
      reasoning: text(
        'The scheduler ignores a pod until all `schedulingGates` are removed.',
        '`schedulingGates`가 모두 제거되어야 스케줄링됩니다.',
      ),
    };
  if (podCondition(pod, 'PodScheduled') !== undefined)
    return {
      ...summary('Pending', 'the pod is not scheduled', '파드가 스케줄링되지 않았습니다'),
      reasoning: text("The scheduler's message has the cause.", '원인은 스케줄러의 메시지에 있습니다.'),
    };
  if ((pod.spec?.resourceClaims ?? []).length > 0) {
    return {
      ...summary('Pending', 'the pod waits for its ResourceClaims', '파드가 ResourceClaim을 기다립니다'),
      reasoning: text(
        'The scheduler ignores a pod until all its ResourceClaims exist. Check the names in `resourceClaims`.',
        'ResourceClaim이 모두 있어야 스케줄링됩니다. `resourceClaims`의 이름을 확인하세요.',
      ),
    };
  }
  const name = pod.spec?.schedulerName ?? 'default-scheduler';
  return {
    ...summary(
      'Pending',
      `scheduler ${name} has not processed the pod`,
      `${name} 스케줄러가 파드를 처리하지 않았습니다`,
    ),
    reasoning: text(
      'Check `schedulerName`, and that this scheduler is running.',
      '`schedulerName` 값과 그 스케줄러의 실행 여부를 확인하세요.',
    ),
  };
}

function unavailableNode({ nodeName }: PodOfWorkload, { nodes, unlisted }: Context): Blocker | undefined {
  const node = nodes.find(({ name }) => name === nodeName);
  if (node?.ready === true || unlisted.has('nodes')) return undefined;
  return node === undefined
    ? {
        ...summary('Pending', `node ${nodeName} does not exist`, `${nodeName} 노드가 없습니다`),
        reasoning: text('Check `nodeName` in the pod spec.', '파드 명세의 `nodeName` 값을 확인하세요.'),
      }
    : {
        ...summary('NodeNotReady', `the pod is on node ${nodeName}`, `파드가 ${nodeName} 노드에 있습니다`),
        reasoning: text('The pod cannot become ready until the node recovers.', '노드가 복구되어야 파드가 준비됩니다.'),
      };
}

function blockingContainer(containers: readonly ContainerView[]): Blocker | undefined {
  // Containers that wait for an init container report PodInitializing.
  const view = containers.find(({ status }) => !status.ready && status.state?.terminated?.exitCode !== 0);
  if (view === undefined) return undefined;
  const name = containerName(view);
  const { state } = view.status;
  const hook = view.spec.lifecycle?.postStart?.exec?.command?.join(' ');
  if (
    state?.running === undefined &&
    hook !== undefined &&
    view.pod.state !== 'failing' &&
    podCondition(view.pod.pod, 'PodReadyToStartContainers')?.status !== 'False'
  )
    return {
      ...summary(
        statusReason(view, state?.waiting?.reason ?? 'Waiting'),
        `${name.en} waits for its postStart hook`,
        `${name.ko}의 postStart 훅이 끝나지 않았습니다`,
      ),
      severity: 'warning',
      reasoning: text(
        'A container does not count as running until its `postStart` hook returns, and later containers do not start. Unless the image is still being pulled, the hook blocks.',
        '`postStart` 훅이 끝나야 컨테이너가 실행 중으로 간주되고 다음 컨테이너가 시작됩니다. 이미지를 아직 가져오는 중이 아니라면 훅이 멈춰 있는 것입니다.',
      ),
    };
  if (state?.running === undefined)
    return {
      ...summary(
        statusReason(view, state?.waiting?.reason ?? 'Waiting'),
        `${name.en} has not started`,
        `${name.ko} 시작을 기다립니다`,
      ),
      // A large image takes minutes to pull. The rules for failures have found nothing.
      ...(view.pod.state !== 'failing' && { severity: 'warning' }),
      reasoning: text(
        "The pod's events show whether it waits for an image, a volume or the network.",
        '이미지, 볼륨, 네트워크 중 무엇을 기다리는지는 파드의 이벤트에 있습니다.',
      ),
    };
  const container = view.spec.name;
  if (!view.isInit || isSidecar(view.spec))
    return {
      ...summary(
        'NotReady',
        `${name.en} is running but not ready`,
        `${name.ko} 상태가 실행 중이지만 준비되지 않았습니다`,
      ),
      reasoning: text(
        'Its startup or readiness probe has not succeeded.',
        '스타트업 또는 준비성 프로브가 성공하지 않았습니다.',
      ),
      explains: 'symptom',
      container,
    };
  const progress = `Init:${containers.indexOf(view)}/${containers.filter(({ isInit }) => isInit).length}`;
  return {
    ...summary(progress, `${name.en} has not finished`, `${name.ko} 실행이 끝나지 않았습니다`),
    reasoning: text(
      'The other containers start only after it exits.',
      '이 컨테이너가 종료되어야 다른 컨테이너가 시작됩니다.',
    ),
    // A migration or a download can take long.
    severity: 'warning',
    explains: 'symptom',
    container,
  };
}

/** Detects a helper container that outlives the main container of a pod that should complete. */
function lingeringContainer(containers: readonly ContainerView[]): Blocker | undefined {
  const regular = containers.filter(({ isInit }) => !isInit);
  const running = regular.find(({ status }) => status.state?.running !== undefined);
  if (running === undefined || !regular.some(({ status }) => status.state?.terminated)) return undefined;
  const { name } = running.spec;
  return {
    ...summary(
      'NotReady',
      `container ${name} keeps the pod from completing`,
      `컨테이너 ${name} 때문에 파드가 완료되지 않습니다`,
    ),
    reasoning: text(
      'Another container has already exited. If this one is a sidecar, move it to `initContainers` with `restartPolicy: Always`.',
      '다른 컨테이너는 이미 종료되었습니다. 사이드카라면 `initContainers`로 옮기고 `restartPolicy: Always`를 지정하세요.',
    ),
    // The containers of a Job may also just finish at different times.
    severity: 'warning',
    container: name,
  };
}

function readinessGate({ pod }: PodOfWorkload): Blocker | undefined {
  const gate = pod.spec?.readinessGates?.find(
    ({ conditionType }) => podCondition(pod, conditionType)?.status !== 'True',
  );
  if (gate === undefined) return undefined;
  return {
    ...summary(
      'ReadinessGatesNotReady',
      `condition ${gate.conditionType} is not True`,
      `${gate.conditionType} 컨디션이 True가 아닙니다`,
    ),
    reasoning: text(
      'Check the controller that sets this condition, or remove it from `readinessGates`.',
      '이 컨디션을 설정하는 컨트롤러를 확인하거나 `readinessGates`에서 제거하세요.',
    ),
  };
}

function blockerOf(pod: PodOfWorkload, context: Context): Blocker {
  if (pod.nodeName === '') return unscheduled(pod);
  const containers = containersOf(pod);
  return (
    unavailableNode(pod, context) ??
    blockingContainer(containers) ??
    lingeringContainer(containers) ??
    readinessGate(pod) ?? {
      ...summary(
        'NotReady',
        `the kubelet on node ${pod.nodeName} has not reported the pod ready`,
        `${pod.nodeName} 노드의 kubelet이 파드의 준비 상태를 보고하지 않았습니다`,
      ),
      reasoning: text('Check that the node is Ready.', '노드가 Ready 상태인지 확인하세요.'),
    }
  );
}

function messageOf(pod: PodOfWorkload, { cluster }: Context): string {
  const waiting = containersOf(pod).find(({ status }) => status.state?.waiting?.message)?.status.state?.waiting;
  return (
    waiting?.message ??
    eventsAbout(cluster, pod.pod)[0]?.message ??
    podCondition(pod.pod, 'PodScheduled')?.message ??
    ''
  );
}

/** Reports whether a scheduled pod's container waits for a reason that is not part of a normal start. */
const hasFailed = ({ state, nodeName }: PodOfWorkload): boolean => state === 'failing' && nodeName !== '';

/** The general rule for pods: finds any pod that stays not Ready, and what it waits for. */
export const notReady: WorkloadRule = (workload: Workload, context) => {
  const pod = activePods(workload).find((one) => one.state !== 'ready' && (hasFailed(one) || isOverdue(one, context)));
  if (pod === undefined) return undefined;
  const blocker = blockerOf(pod, context);
  return {
    key: `not-ready/${workload.id}`,
    ...podFields(pod, workload),
    ...blocker,
    reasoning: joined(blocker.reasoning, availabilityNote(workload, pod)),
    ...(blocker.reason === 'NotReady' && blocker.explains && slowStart(workload, pod, context)),
    ...(blocker.reason === 'NotReady' && blocker.explains && standby(workload, pod, context)),
    // The pod may only be slow.
    suggestion: rollbackCommand(workload, pod),
    nextStep: blocker.container === undefined ? describeCommand(pod.id) : logsCommand(pod, blocker.container),
    message: messageOf(pod, context),
  };
};
