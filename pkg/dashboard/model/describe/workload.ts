import type { PodTemplateSpec } from '../../../generated/types/core-v1.ts';
import type { Condition, LabelSelector } from '../../../generated/types/meta-v1.ts';
import type { Text } from '../language.ts';
import { listed, routine, sameJson, objectsIn, type Describer, type Description } from './description.ts';
import { templateChanges } from './pod-template.ts';

/** The fields that Deployments, StatefulSets and DaemonSets have in common. */
interface Workload {
  readonly spec?: {
    readonly replicas?: number;
    readonly paused?: boolean;
    readonly selector?: LabelSelector;
    readonly strategy?: object;
    readonly updateStrategy?: object;
    readonly template?: PodTemplateSpec;
  };
  readonly status?: {
    readonly replicas?: number;
    readonly readyReplicas?: number;
    readonly desiredNumberScheduled?: number;
    readonly numberReady?: number;
    readonly conditions?: readonly (Omit<Condition, 'lastTransitionTime'> & object)[];
  };
}

const copies = (count: number): string => (count === 1 ? '1 copy' : `${count} copies`);

function otherAsks({ spec: was }: Workload, { spec: is }: Workload): readonly Text[] {
  const way = sameJson([was?.strategy, was?.updateStrategy], [is?.strategy, is?.updateStrategy]);
  return [
    ...templateChanges(was?.template, is?.template),
    ...(way ? [] : [{ en: 'another way to roll out', ko: '새 롤아웃 방식' }]),
    ...(sameJson(was?.selector, is?.selector) ? [] : [{ en: 'pods with other labels', ko: '다른 레이블의 파드' }]),
  ];
}

function asked(name: string, before: Workload, after: Workload): Description | undefined {
  const [was, is] = [before.spec?.replicas, after.spec?.replicas];
  const rest = otherAsks(before, after);
  if (was !== is && is !== undefined && rest.length === 0)
    return {
      en: `asked for ${copies(is)} of \`${name}\` instead of ${was ?? 1}`,
      ko: `\`${name}\` 복제본을 ${was ?? 1}개에서 ${is}개로 요청`,
    };
  if (before.spec?.paused !== after.spec?.paused)
    return after.spec?.paused === true
      ? { en: `held the rollout of \`${name}\``, ko: `\`${name}\` 롤아웃 일시 중지` }
      : { en: `let the rollout of \`${name}\` go on`, ko: `\`${name}\` 롤아웃 재개` };
  const all = [...(was !== is && is !== undefined ? [{ en: copies(is), ko: `복제본 ${is}개` }] : []), ...rest];
  if (all.length === 0) return undefined;
  const { en, ko } = listed(all);
  return { en: `asked for ${en} in \`${name}\``, ko: `\`${name}\`에 ${ko} 요청` };
}

function noted(name: string, before: Workload, after: Workload): Description | undefined {
  if (sameJson(before.status, after.status)) return undefined;
  const gaveUp = ({ status }: Workload): boolean =>
    status?.conditions?.some(({ reason }) => reason === 'ProgressDeadlineExceeded') === true;
  if (gaveUp(after) && !gaveUp(before))
    return { en: `noted that \`${name}\` gets no further`, ko: `\`${name}\` 롤아웃이 멈췄음을 기록` };
  const ready = after.status?.readyReplicas ?? after.status?.numberReady ?? 0;
  const all = after.status?.desiredNumberScheduled ?? after.spec?.replicas ?? after.status?.replicas ?? 0;
  return routine({
    en: `noted that ${ready} of ${copies(all)} of \`${name}\` ${ready === 1 ? 'is' : 'are'} ready`,
    ko: `\`${name}\` 복제본 ${all}개 중 ${ready}개 준비됨을 기록`,
  });
}

/** Deployments, StatefulSets and DaemonSets: what was asked of them, and what their controllers counted. */
export const describeWorkload: Describer = (change) => {
  const { before, after, now } = objectsIn<Workload>(change);
  const name = now.metadata.name ?? '';
  if (after === undefined || before === undefined) return { ...made(change.verb, name) };
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  return asked(name, before, after) ?? noted(name, before, after);
};

const made = (verb: string, name: string): Text =>
  verb === 'create'
    ? { en: `created \`${name}\``, ko: `\`${name}\` 생성` }
    : { en: `deleted \`${name}\``, ko: `\`${name}\` 삭제` };
