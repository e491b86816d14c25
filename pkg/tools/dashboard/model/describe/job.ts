import type { CronJob, Job } from '../../../../generated/types/batch-v1.ts';
import { counted, asFailure, routine, sameJson, objectsIn, type Describer } from './description.ts';

const hasCondition = (job: Job, type: string): boolean =>
  job.status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;

export const describeJob: Describer = (change) => {
  const { before, after, now } = objectsIn<Job>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined) {
    const of = now.metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob')?.name;
    return of === undefined
      ? { en: `created Job \`${name}\``, ko: `잡 \`${name}\` 생성` }
      : { en: `created a Job for CronJob \`${of}\``, ko: `크론잡 \`${of}\`의 잡 생성` };
  }
  if (after === undefined) return { en: `deleted Job \`${name}\``, ko: `잡 \`${name}\` 삭제` };
  if (hasCondition(after, 'Complete') && !hasCondition(before, 'Complete'))
    return { en: `marked Job \`${name}\` Complete`, ko: `잡 \`${name}\` 완료(Complete)` };
  if (hasCondition(after, 'Failed') && !hasCondition(before, 'Failed'))
    return asFailure({ en: `marked Job \`${name}\` Failed`, ko: `잡 \`${name}\` 실패(Failed)` });
  if ((before.spec?.suspend ?? false) !== (after.spec?.suspend ?? false))
    return after.spec?.suspend === true
      ? { en: `suspended Job \`${name}\``, ko: `잡 \`${name}\` 일시 중지` }
      : { en: `resumed Job \`${name}\``, ko: `잡 \`${name}\` 재개` };
  if (sameJson(before.status, after.status)) return undefined;
  const done = after.status?.succeeded ?? 0;
  return routine({
    en: `updated the status of Job \`${name}\`: ${counted(done, 'pod')} succeeded`,
    ko: `잡 \`${name}\`: 성공한 파드 ${done}개`,
  });
};

export const describeCronJob: Describer = (change) => {
  const { before, after, now } = objectsIn<CronJob>(change);
  const name = now.metadata.name ?? '';
  const { schedule } = now.spec ?? {};
  if (before === undefined)
    return {
      en: `created CronJob \`${name}\` with schedule \`${schedule ?? ''}\``,
      ko: `크론잡 \`${name}\` 생성, 일정 \`${schedule ?? ''}\``,
    };
  if (after === undefined) return { en: `deleted CronJob \`${name}\``, ko: `크론잡 \`${name}\` 삭제` };
  if (before.spec?.schedule !== after.spec?.schedule)
    return {
      en: `changed the schedule of \`${name}\` from \`${before.spec?.schedule ?? ''}\` to \`${schedule ?? ''}\``,
      ko: `\`${name}\` 일정을 \`${before.spec?.schedule ?? ''}\`에서 \`${schedule ?? ''}\` 일정으로 변경`,
    };
  if ((before.spec?.suspend ?? false) !== (after.spec?.suspend ?? false))
    return after.spec?.suspend === true
      ? { en: `suspended CronJob \`${name}\``, ko: `\`${name}\` 일시 중지` }
      : { en: `resumed CronJob \`${name}\``, ko: `\`${name}\` 재개` };
  if (sameJson(before.status, after.status)) return undefined;
  return routine({ en: `updated the status of CronJob \`${name}\``, ko: `크론잡 \`${name}\` 상태 갱신` });
};
