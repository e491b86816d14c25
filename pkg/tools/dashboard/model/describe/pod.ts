import type { ContainerStatus, Pod, PodCondition } from '../../../../generated/types/core-v1.ts';
import type { Author } from '../../../history/change.ts';
import { shortName } from '../short-name.ts';
import { describeContainers } from './container.ts';
import { asFailure, routine, sameJson, objectsIn, type Describer, type Description } from './description.ts';
import { lookup } from '../../../diagnosis/model/lookup.ts';

const conditionOf = (pod: Pod | undefined, type: string): PodCondition | undefined =>
  pod?.status?.conditions?.find((condition) => condition.type === type);

const containersOf = (pod: Pod): readonly ContainerStatus[] => [
  ...(pod.status?.initContainerStatuses ?? []),
  ...(pod.status?.containerStatuses ?? []),
];

/** The reasons of the DisruptionTarget condition, which is set before a pod is deleted. */
const disruptions: Readonly<Record<string, (name: string) => Description>> = {
  PreemptionByScheduler: (name) => ({
    en: `preempted \`${name}\` for a pod with higher priority`,
    ko: `우선순위가 높은 파드를 위해 \`${name}\` 선점`,
  }),
  DeletionByTaintManager: (name) => ({
    en: `evicted \`${name}\` because of a NoExecute taint`,
    ko: `NoExecute 테인트 때문에 \`${name}\` 축출`,
  }),
  EvictionByEvictionAPI: (name) => ({ en: `evicted \`${name}\``, ko: `\`${name}\` 축출` }),
  DeletionByPodGC: (name) => ({
    en: `deleted \`${name}\` because its node is gone`,
    ko: `노드가 사라진 \`${name}\` 정리`,
  }),
};

function describeCreation(name: string, pod: Pod): Description {
  return pod.metadata?.annotations?.['kubernetes.io/config.mirror'] === undefined
    ? { en: `created pod \`${name}\``, ko: `파드 \`${name}\` 생성` }
    : { en: `created static pod \`${name}\``, ko: `스태틱 파드 \`${name}\` 생성` };
}

function describeDeletion(name: string, { spec, metadata }: Pod, { role }: Author): Description {
  if (role === 'person' && (metadata?.deletionGracePeriodSeconds ?? 0) === 0)
    return { en: `deleted pod \`${name}\``, ko: `파드 \`${name}\` 삭제` };
  return (spec?.nodeName ?? '') === ''
    ? { en: `deleted unscheduled pod \`${name}\``, ko: `스케줄되지 않은 파드 \`${name}\` 삭제` }
    : { en: `removed pod \`${name}\``, ko: `파드 \`${name}\` 제거` };
}

function describeScheduling(name: string, before: Pod, after: Pod): Description | undefined {
  const [was, is] = [before, after].map((pod) => conditionOf(pod, 'PodScheduled'));
  if ((before.spec?.nodeName ?? '') === '' && (after.spec?.nodeName ?? '') !== '')
    return {
      en: `scheduled \`${name}\` on \`${after.spec?.nodeName ?? ''}\``,
      ko: `\`${name}\`: \`${after.spec?.nodeName ?? ''}\` 노드에 스케줄`,
    };
  if (is?.status !== 'False' || sameJson(was, is)) return undefined;
  if (is.reason === 'SchedulingGated')
    return { en: `marked \`${name}\` SchedulingGated`, ko: `스케줄링 게이트 때문에 \`${name}\` 보류` };
  const text = { en: `marked \`${name}\` Unschedulable`, ko: `\`${name}\` 스케줄 불가(Unschedulable)` };
  return was?.status === 'False' ? routine(text) : asFailure(text);
}

function describeFailure(name: string, { status }: Pod): Description {
  if (status?.reason === 'Evicted')
    return { en: `evicted \`${name}\` because of node pressure`, ko: `노드 압박으로 \`${name}\` 축출` };
  if (status?.reason === 'DeadlineExceeded')
    return { en: `terminated \`${name}\`: DeadlineExceeded`, ko: `제한 시간이 지나 \`${name}\` 종료` };
  if ((status?.reason ?? '') !== '' && (status?.containerStatuses ?? []).length === 0)
    return { en: `rejected \`${name}\`: ${status?.reason ?? ''}`, ko: `\`${name}\` 거부: ${status?.reason ?? ''}` };
  return { en: `reported \`${name}\` Failed`, ko: `\`${name}\` 실패(Failed)` };
}

function describeReadiness(name: string, before: Pod, after: Pod): Description | undefined {
  const [was, is] = [before, after].map((pod) => conditionOf(pod, 'Ready')?.status);
  if (was === is || after.metadata?.deletionTimestamp !== undefined) return undefined;
  if (is === 'True') return { en: `reported \`${name}\` Ready`, ko: `\`${name}\` 준비됨(Ready)` };
  return was === 'True'
    ? asFailure({ en: `reported \`${name}\` not Ready`, ko: `\`${name}\` 준비되지 않음` })
    : undefined;
}

function describeStatus(name: string, before: Pod, after: Pod): Description | undefined {
  const disruption = conditionOf(after, 'DisruptionTarget');
  const disrupted = conditionOf(before, 'DisruptionTarget') === undefined && lookup(disruptions, disruption?.reason);
  if (disrupted) return disrupted(name);
  const [was, is] = [before.status?.phase, after.status?.phase];
  const byContainer = describeContainers(name, containersOf(before), containersOf(after));
  if (was !== is && is === 'Failed' && (byContainer === undefined || after.status?.reason !== undefined))
    return asFailure(describeFailure(name, after));
  if (was !== is && is === 'Succeeded') return { en: `reported \`${name}\` Succeeded`, ko: `\`${name}\` 완료` };
  return byContainer ?? describeReadiness(name, before, after);
}

/** Describes the lifecycle of a pod, from creation to deletion. */
export const describePod: Describer = (change) => {
  const { before, after, now } = objectsIn<Pod>(change);
  const name = shortName(now.metadata.name ?? '');
  if (before === undefined) return describeCreation(name, now);
  if (after === undefined) return describeDeletion(name, now, change.author);
  // The API server stores a grace period of zero just before it removes the pod.
  const { deletionGracePeriodSeconds: grace, finalizers = [] } = after.metadata;
  if (grace === 0 && before.metadata.deletionGracePeriodSeconds !== 0 && finalizers.length === 0)
    return routine({ en: `ended the grace period of \`${name}\``, ko: `\`${name}\` 유예 기간 종료` });
  const stops = before.metadata.deletionTimestamp === undefined && after.metadata.deletionTimestamp !== undefined;
  if (stops) return { en: `marked \`${name}\` Terminating`, ko: `\`${name}\` 종료 중(Terminating)` };
  const described = describeScheduling(name, before, after) ?? describeStatus(name, before, after);
  if (described !== undefined) return described;
  if (sameJson(before.spec, after.spec) && !sameJson(before.status, after.status))
    return routine({ en: `updated the status of \`${name}\``, ko: `\`${name}\` 상태 갱신` });
  return undefined;
};
