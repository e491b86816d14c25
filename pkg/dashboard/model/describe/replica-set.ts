import type { ReplicaSet } from '../../../generated/types/apps-v1.ts';
import { routine, objectsIn, type Describer } from './description.ts';

const revision = 'deployment.kubernetes.io/revision';

/** ReplicaSets. One that a Deployment owns is a version of it; others are workloads of their own. */
export const describeReplicaSet: Describer = (change) => {
  const { before, after, now } = objectsIn<ReplicaSet>(change);
  const owner = now.metadata.ownerReferences?.find(({ controller }) => controller === true);
  const versionOf = (set: typeof before): string => set?.metadata.annotations?.[revision] ?? '1';
  const [en, ko] =
    owner === undefined
      ? [`\`${now.metadata.name ?? ''}\``, `\`${now.metadata.name ?? ''}\``]
      : [`version ${versionOf(now)} of \`${owner.name}\``, `\`${owner.name}\` 버전 ${versionOf(now)}`];
  if (before === undefined)
    return owner === undefined ? { en: `created ${en}`, ko: `${ko} 생성` } : { en: `prepared ${en}`, ko: `${ko} 준비` };
  if (after === undefined) return { en: `deleted ${en}`, ko: `${ko} 삭제` };
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  const [was, is] = [before.spec?.replicas ?? 1, after.spec?.replicas ?? 1];
  if (owner !== undefined && versionOf(before) !== versionOf(after))
    return {
      en: `brought version ${versionOf(before)} of \`${owner.name}\` back as version ${versionOf(after)}`,
      ko: `\`${owner.name}\` 버전 ${versionOf(before)}: 버전 ${versionOf(after)} 번호로 되살림`,
    };
  if (was !== is) return { en: `took ${en} from ${was} to ${is}`, ko: `${ko}: ${was}개에서 ${is}개로` };
  const ready = after.status?.readyReplicas ?? 0;
  return routine({ en: `counted ${ready} ready in ${en}`, ko: `${ko}: 준비된 파드 ${ready}개 집계` });
};
