import type { CronJob, Job } from '../../../generated/types/batch-v1.ts';
import { counted, routine, sameJson, objectsIn, type Describer } from './description.ts';

const ends = (job: Job, type: string): boolean =>
  job.status?.conditions?.some((condition) => condition.type === type && condition.status === 'True') === true;

export const describeJob: Describer = (change) => {
  const { before, after, now } = objectsIn<Job>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined) {
    const of = now.metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob')?.name;
    return of === undefined
      ? { en: `asked for job \`${name}\``, ko: `잡 \`${name}\` 요청` }
      : { en: `started \`${of}\`, whose time had come`, ko: `예약 시각이 되어 \`${of}\` 시작` };
  }
  if (after === undefined) return { en: `deleted job \`${name}\``, ko: `잡 \`${name}\` 삭제` };
  if (ends(after, 'Complete') && !ends(before, 'Complete'))
    return { en: `noted that job \`${name}\` is done`, ko: `잡 \`${name}\` 완료를 기록` };
  if (ends(after, 'Failed') && !ends(before, 'Failed'))
    return { en: `gave up on job \`${name}\``, ko: `잡 \`${name}\` 포기` };
  if ((before.spec?.suspend ?? false) !== (after.spec?.suspend ?? false))
    return after.spec?.suspend === true
      ? { en: `held job \`${name}\``, ko: `잡 \`${name}\` 일시 중지` }
      : { en: `let job \`${name}\` go on`, ko: `잡 \`${name}\` 재개` };
  if (sameJson(before.status, after.status)) return undefined;
  const done = after.status?.succeeded ?? 0;
  return routine({
    en: `counted ${counted(done, 'pod')} done in job \`${name}\``,
    ko: `잡 \`${name}\`: 완료된 파드 ${done}개 집계`,
  });
};

export const describeCronJob: Describer = (change) => {
  const { before, after, now } = objectsIn<CronJob>(change);
  const name = now.metadata.name ?? '';
  const { schedule } = now.spec ?? {};
  if (before === undefined)
    return {
      en: `asked for \`${name}\` at \`${schedule ?? ''}\``,
      ko: `\`${schedule ?? ''}\` 시각마다 \`${name}\` 요청`,
    };
  if (after === undefined) return { en: `deleted \`${name}\``, ko: `\`${name}\` 삭제` };
  if (before.spec?.schedule !== after.spec?.schedule)
    return {
      en: `asked for \`${name}\` at \`${schedule ?? ''}\` instead of \`${before.spec?.schedule ?? ''}\``,
      ko: `\`${name}\` 일정을 \`${before.spec?.schedule ?? ''}\`에서 \`${schedule ?? ''}\` 일정으로 변경`,
    };
  if ((before.spec?.suspend ?? false) !== (after.spec?.suspend ?? false))
    return after.spec?.suspend === true
      ? { en: `held \`${name}\``, ko: `\`${name}\` 일시 중지` }
      : { en: `let \`${name}\` go on`, ko: `\`${name}\` 재개` };
  if (sameJson(before.status, after.status)) return undefined;
  return routine({ en: `noted when \`${name}\` ran last`, ko: `\`${name}\`의 마지막 실행 시각 기록` });
};
