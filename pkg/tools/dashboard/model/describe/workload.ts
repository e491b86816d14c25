import type { PodTemplateSpec } from '../../../../generated/types/core-v1.ts';
import type { Condition, LabelSelector } from '../../../../generated/types/meta-v1.ts';
import type { Text } from '../../../diagnosis/model/language.ts';
import {
  counted,
  asFailure,
  listed,
  routine,
  sameJson,
  objectsIn,
  type Describer,
  type Description,
} from './description.ts';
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

function specChanges({ spec: was }: Workload, { spec: is }: Workload): readonly Text[] {
  const isSameStrategy = sameJson([was?.strategy, was?.updateStrategy], [is?.strategy, is?.updateStrategy]);
  return [
    ...templateChanges(was?.template, is?.template),
    ...(isSameStrategy ? [] : [{ en: 'update strategy', ko: '업데이트 전략' }]),
    ...(sameJson(was?.selector, is?.selector) ? [] : [{ en: 'selector', ko: '셀렉터' }]),
  ];
}

function describeSpec(name: string, before: Workload, after: Workload): Description | undefined {
  const [was, is] = [before.spec?.replicas, after.spec?.replicas];
  const rest = specChanges(before, after);
  if (was !== is && is !== undefined && rest.length === 0)
    return {
      en: `scaled \`${name}\` from ${was ?? 1} to ${counted(is, 'replica')}`,
      ko: `\`${name}\` 레플리카를 ${was ?? 1}개에서 ${is}개로 스케일`,
    };
  if ((before.spec?.paused ?? false) !== (after.spec?.paused ?? false))
    return after.spec?.paused === true
      ? { en: `paused the rollout of \`${name}\``, ko: `\`${name}\` 롤아웃 일시 중지` }
      : { en: `resumed the rollout of \`${name}\``, ko: `\`${name}\` 롤아웃 재개` };
  const all = [
    ...(was !== is && is !== undefined ? [{ en: counted(is, 'replica'), ko: `레플리카 ${is}개` }] : []),
    ...rest,
  ];
  if (all.length === 0) return undefined;
  const { en, ko } = listed(all);
  return { en: `updated \`${name}\`: ${en}`, ko: `\`${name}\` 변경: ${ko}` };
}

function describeStatus(name: string, before: Workload, after: Workload): Description | undefined {
  if (sameJson(before.status, after.status)) return undefined;
  const timedOut = ({ status }: Workload): boolean =>
    status?.conditions?.some(({ reason }) => reason === 'ProgressDeadlineExceeded') === true;
  if (timedOut(after) && !timedOut(before))
    return asFailure({
      en: `reported ProgressDeadlineExceeded for \`${name}\``,
      ko: `\`${name}\` 롤아웃 시간 초과(ProgressDeadlineExceeded)`,
    });
  const ready = after.status?.readyReplicas ?? after.status?.numberReady ?? 0;
  const all = after.status?.desiredNumberScheduled ?? after.spec?.replicas ?? after.status?.replicas ?? 0;
  return routine({
    en: `updated the status of \`${name}\`: ${ready}/${all} ready`,
    ko: `\`${name}\` 레플리카 ${all}개 중 ${ready}개 준비됨`,
  });
}

/** Describes spec and status changes of Deployments, StatefulSets and DaemonSets. */
export const describeWorkload: Describer = (change) => {
  const { before, after, now } = objectsIn<Workload>(change);
  const name = now.metadata.name ?? '';
  if (after === undefined || before === undefined) return undefined;
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  return describeSpec(name, before, after) ?? describeStatus(name, before, after);
};
