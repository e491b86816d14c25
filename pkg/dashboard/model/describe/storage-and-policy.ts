import type { PersistentVolumeClaim, ResourceQuota } from '../../../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../../../generated/types/policy-v1.ts';
import { routine, sameJson, objectsIn, type Describer } from './description.ts';

export const describeVolumeClaim: Describer = (change) => {
  const { before, after, now } = objectsIn<PersistentVolumeClaim>(change);
  const name = now.metadata.name ?? '';
  const sizeOf = (claim: PersistentVolumeClaim): string => claim.spec?.resources?.requests?.['storage'] ?? '';
  if (before === undefined)
    return { en: `asked for ${sizeOf(now)} of disk as \`${name}\``, ko: `디스크 ${sizeOf(now)} \`${name}\` 요청` };
  if (after === undefined) return { en: `gave the disk \`${name}\` back`, ko: `디스크 \`${name}\` 반환` };
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  if (sizeOf(before) !== sizeOf(after))
    return {
      en: `asked for ${sizeOf(after)} instead of ${sizeOf(before)} in \`${name}\``,
      ko: `\`${name}\` 크기를 ${sizeOf(before)}에서 ${sizeOf(after)}로 요청`,
    };
  if (before.status?.phase !== after.status?.phase && after.status?.phase === 'Bound')
    return { en: `gave \`${name}\` its disk`, ko: `\`${name}\`에 디스크 연결` };
  if (before.status?.phase !== after.status?.phase && after.status?.phase === 'Lost')
    return { en: `lost the disk of \`${name}\``, ko: `\`${name}\`의 디스크를 잃음` };
  return routine({ en: `noted how far \`${name}\` is`, ko: `\`${name}\` 진행 상태 기록` });
};

export const describeQuota: Describer = (change) => {
  const { before, after, now } = objectsIn<ResourceQuota>(change);
  const space = now.metadata.namespace ?? '';
  const hard = Object.entries(now.spec?.hard ?? {}).map(([thing, amount]) => `${thing} ${amount}`);
  if (after === undefined) return { en: `no longer limits \`${space}\``, ko: `\`${space}\` 네임스페이스 제한 해제` };
  if (before === undefined || !sameJson(before.spec, after.spec))
    return {
      en: `limits \`${space}\` to ${hard.join(', ')}`,
      ko: `\`${space}\` 네임스페이스 제한: ${hard.join(', ')}`,
    };
  return routine({ en: `counted what \`${space}\` uses`, ko: `\`${space}\` 네임스페이스 사용량 집계` });
};

export const describeDisruptionBudget: Describer = (change) => {
  const { before, after, now } = objectsIn<PodDisruptionBudget>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined || after === undefined || !sameJson(before.spec, after.spec)) return undefined;
  const allowed = after.status?.disruptionsAllowed ?? 0;
  return routine({
    en: `noted that ${allowed} pods of \`${name}\` may be moved`,
    ko: `\`${name}\`: 옮길 수 있는 파드 ${allowed}개 기록`,
  });
};
