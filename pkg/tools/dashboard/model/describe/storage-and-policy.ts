import type { PersistentVolumeClaim, ResourceQuota } from '../../../../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../../../../generated/types/policy-v1.ts';
import { counted, routine, sameJson, objectsIn, type Describer } from './description.ts';

export const describeVolumeClaim: Describer = (change) => {
  const { before, after, now } = objectsIn<PersistentVolumeClaim>(change);
  const name = now.metadata.name ?? '';
  const sizeOf = (claim: PersistentVolumeClaim): string => claim.spec?.resources?.requests?.['storage'] ?? '';
  if (before === undefined)
    return {
      en: `created PersistentVolumeClaim \`${name}\` for ${sizeOf(now)}`,
      ko: `${sizeOf(now)} PVC \`${name}\` 생성`,
    };
  if (after === undefined) return { en: `deleted PersistentVolumeClaim \`${name}\``, ko: `PVC \`${name}\` 삭제` };
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  if (sizeOf(before) !== sizeOf(after))
    return {
      en: `resized \`${name}\` from ${sizeOf(before)} to ${sizeOf(after)}`,
      ko: `\`${name}\` 크기를 ${sizeOf(before)}에서 ${sizeOf(after)}로 요청`,
    };
  if (before.status?.phase !== after.status?.phase && after.status?.phase === 'Bound')
    return { en: `bound \`${name}\` to a volume`, ko: `\`${name}\`에 볼륨 바인딩` };
  if (before.status?.phase !== after.status?.phase && after.status?.phase === 'Lost')
    return { en: `marked \`${name}\` Lost: its volume is gone`, ko: `\`${name}\`의 볼륨이 사라짐(Lost)` };
  return routine({ en: `updated PersistentVolumeClaim \`${name}\``, ko: `PVC \`${name}\` 갱신` });
};

export const describeQuota: Describer = (change) => {
  const { before, after, now } = objectsIn<ResourceQuota>(change);
  const namespace = now.metadata.namespace ?? '';
  const hard = Object.entries(now.spec?.hard ?? {}).map(([thing, amount]) => `${thing} ${amount}`);
  if (after === undefined)
    return {
      en: `deleted a ResourceQuota in \`${namespace}\``,
      ko: `\`${namespace}\` 네임스페이스의 리소스 쿼터 삭제`,
    };
  if (before === undefined || !sameJson(before.spec, after.spec))
    return {
      en: `set a ResourceQuota in \`${namespace}\`: ${hard.join(', ')}`,
      ko: `\`${namespace}\` 네임스페이스의 리소스 쿼터: ${hard.join(', ')}`,
    };
  return routine({
    en: `updated the quota usage in \`${namespace}\``,
    ko: `\`${namespace}\` 네임스페이스 쿼터 사용량 갱신`,
  });
};

export const describeDisruptionBudget: Describer = (change) => {
  const { before, after, now } = objectsIn<PodDisruptionBudget>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined || after === undefined || !sameJson(before.spec, after.spec)) return undefined;
  const allowed = after.status?.disruptionsAllowed ?? 0;
  return routine({
    en: `updated PodDisruptionBudget \`${name}\`: ${counted(allowed, 'disruption')} allowed`,
    ko: `\`${name}\`: 허용되는 중단 ${allowed}건`,
  });
};
