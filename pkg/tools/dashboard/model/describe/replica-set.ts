import type { ReplicaSet } from '../../../../generated/types/apps-v1.ts';
import { routine, objectsIn, type Describer } from './description.ts';

const revisionAnnotation = 'deployment.kubernetes.io/revision';

/** A ReplicaSet that a Deployment owns is described as a revision of that Deployment. */
export const describeReplicaSet: Describer = (change) => {
  const { before, after, now } = objectsIn<ReplicaSet>(change);
  const owner = now.metadata.ownerReferences?.find(({ controller }) => controller === true);
  const revisionOf = (set: typeof before): string => set?.metadata.annotations?.[revisionAnnotation] ?? '1';
  const [en, ko] =
    owner === undefined
      ? [`ReplicaSet \`${now.metadata.name ?? ''}\``, `레플리카셋 \`${now.metadata.name ?? ''}\``]
      : [`revision ${revisionOf(now)} of \`${owner.name}\``, `\`${owner.name}\` 리비전 ${revisionOf(now)}`];
  if (before === undefined) return { en: `created ${en}`, ko: `${ko} 생성` };
  if (after === undefined) return { en: `deleted ${en}`, ko: `${ko} 삭제` };
  if (after.metadata.deletionTimestamp !== before.metadata.deletionTimestamp) return undefined;
  const [was, is] = [before.spec?.replicas ?? 1, after.spec?.replicas ?? 1];
  if (owner !== undefined && revisionOf(before) !== revisionOf(after))
    return {
      en: `reused revision ${revisionOf(before)} of \`${owner.name}\` as revision ${revisionOf(after)}`,
      ko: `\`${owner.name}\` 리비전 ${revisionOf(before)}: 리비전 ${revisionOf(after)} 번호로 재사용`,
    };
  if (was !== is) return { en: `scaled ${en} from ${was} to ${is}`, ko: `${ko}: ${was}개에서 ${is}개로 스케일` };
  const ready = after.status?.readyReplicas ?? 0;
  return routine({ en: `updated the status of ${en}: ${ready} ready`, ko: `${ko}: 준비된 파드 ${ready}개` });
};
