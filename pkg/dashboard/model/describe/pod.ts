import type { ContainerStatus, Pod, PodCondition } from '../../../generated/types/core-v1.ts';
import type { Author } from '../../../recording/history/change.ts';
import { shortName } from '../short-name.ts';
import { describeContainers } from './container.ts';
import { routine, sameJson, objectsIn, type Describer, type Description } from './description.ts';
import { lookup } from '../lookup.ts';

const conditionOf = (pod: Pod | undefined, type: string): PodCondition | undefined =>
  pod?.status?.conditions?.find((condition) => condition.type === type);

const containersOf = (pod: Pod): readonly ContainerStatus[] => [
  ...(pod.status?.initContainerStatuses ?? []),
  ...(pod.status?.containerStatuses ?? []),
];

/** The condition DisruptionTarget says why somebody chose this pod, before it is deleted. */
const disruptions: Readonly<Record<string, (name: string) => Description>> = {
  PreemptionByScheduler: (name) => ({
    en: `chose \`${name}\` to make room for a more important pod`,
    ko: `더 중요한 파드를 위해 \`${name}\` 축출 결정`,
  }),
  DeletionByTaintManager: (name) => ({
    en: `chose \`${name}\` to go, since its machine is closed to it`,
    ko: `노드 테인트 때문에 \`${name}\` 축출 결정`,
  }),
  EvictionByEvictionAPI: (name) => ({ en: `evicted \`${name}\``, ko: `\`${name}\` 축출` }),
  DeletionByPodGC: (name) => ({
    en: `cleared \`${name}\` away, whose machine is gone`,
    ko: `노드가 사라진 \`${name}\` 정리`,
  }),
};

function made(name: string, pod: Pod, { role }: Author): Description {
  if (pod.metadata?.annotations?.['kubernetes.io/config.mirror'] !== undefined)
    return { en: `runs \`${name}\` from a file of its own`, ko: `노드 자체 파일로 \`${name}\` 실행` };
  return role === 'person'
    ? { en: `created pod \`${name}\``, ko: `파드 \`${name}\` 생성` }
    : { en: `made pod \`${name}\``, ko: `파드 \`${name}\` 만듦` };
}

function ended(name: string, { spec, metadata }: Pod, { role }: Author): Description {
  if (role === 'person' && metadata?.deletionTimestamp === undefined)
    return { en: `deleted pod \`${name}\``, ko: `파드 \`${name}\` 삭제` };
  return (spec?.nodeName ?? '') === ''
    ? { en: `removed \`${name}\`, which never ran`, ko: `실행된 적 없는 \`${name}\` 제거` }
    : { en: `has ended \`${name}\``, ko: `\`${name}\` 종료함` };
}

function placed(name: string, before: Pod, after: Pod): Description | undefined {
  const [was, is] = [before, after].map((pod) => conditionOf(pod, 'PodScheduled'));
  if ((before.spec?.nodeName ?? '') === '' && (after.spec?.nodeName ?? '') !== '')
    return {
      en: `put \`${name}\` on \`${after.spec?.nodeName ?? ''}\``,
      ko: `\`${name}\`: \`${after.spec?.nodeName ?? ''}\` 노드에 배치`,
    };
  if (is?.status !== 'False' || sameJson(was, is)) return undefined;
  if (is.reason === 'SchedulingGated')
    return { en: `holds \`${name}\` back until its gates open`, ko: `게이트가 열릴 때까지 \`${name}\` 보류` };
  const text = { en: `found no machine for \`${name}\``, ko: `\`${name}\` 파드를 둘 노드를 찾지 못함` };
  return was?.status === 'False' ? routine({ en: text.en.replace('found', 'still found'), ko: text.ko }) : text;
}

function failed(name: string, { status }: Pod): Description {
  if (status?.reason === 'Evicted')
    return { en: `evicted \`${name}\`, being short of something`, ko: `자원이 모자라 \`${name}\` 축출` };
  if (status?.reason === 'DeadlineExceeded')
    return { en: `ended \`${name}\`, whose time was up`, ko: `제한 시간이 지나 \`${name}\` 종료` };
  if ((status?.reason ?? '') !== '' && (status?.containerStatuses ?? []).length === 0)
    return { en: `refused \`${name}\`: ${status?.reason ?? ''}`, ko: `\`${name}\` 거부: ${status?.reason ?? ''}` };
  return { en: `gave up on \`${name}\``, ko: `\`${name}\` 실패로 끝남` };
}

function readiness(name: string, before: Pod, after: Pod): Description | undefined {
  const [was, is] = [before, after].map((pod) => conditionOf(pod, 'Ready')?.status);
  if (was === is || after.metadata?.deletionTimestamp !== undefined) return undefined;
  if (is === 'True') return { en: `found \`${name}\` ready`, ko: `\`${name}\` 준비 확인` };
  return was === 'True'
    ? { en: `found \`${name}\` no longer ready`, ko: `\`${name}\` 준비 상태 아님 확인` }
    : undefined;
}

function followed(name: string, before: Pod, after: Pod): Description | undefined {
  const disruption = conditionOf(after, 'DisruptionTarget');
  const disrupted = conditionOf(before, 'DisruptionTarget') === undefined && lookup(disruptions, disruption?.reason);
  if (disrupted) return disrupted(name);
  const [was, is] = [before.status?.phase, after.status?.phase];
  const byContainer = describeContainers(name, containersOf(before), containersOf(after));
  if (was !== is && is === 'Failed' && (byContainer === undefined || after.status?.reason !== undefined))
    return failed(name, after);
  if (was !== is && is === 'Succeeded') return { en: `finished \`${name}\``, ko: `\`${name}\` 완료` };
  return byContainer ?? readiness(name, before, after);
}

/** A pod's life: made, placed, started, ready, in trouble, ended. */
export const describePod: Describer = (change) => {
  const { before, after, now } = objectsIn<Pod>(change);
  const name = shortName(now.metadata.name ?? '');
  if (before === undefined) return made(name, now, change.author);
  if (after === undefined) return ended(name, now, change.author);
  const stops = before.metadata.deletionTimestamp === undefined && after.metadata.deletionTimestamp !== undefined;
  if (stops) return { en: `told \`${name}\` to stop`, ko: `\`${name}\` 종료 지시` };
  const told = placed(name, before, after) ?? followed(name, before, after);
  if (told !== undefined) return told;
  if (sameJson(before.spec, after.spec) && !sameJson(before.status, after.status))
    return routine({ en: `noted the state of \`${name}\``, ko: `\`${name}\` 상태 기록` });
  return undefined;
};
