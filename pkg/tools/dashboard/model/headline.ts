import type { Text } from '../../diagnosis/model/language.ts';
import type { Model } from '../../diagnosis/model/model.ts';
import type { Problem } from '../../diagnosis/problems.ts';
import { counted } from './describe/description.ts';

/** Kinds whose pods are expected to keep running. */
const longRunningKinds: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet']);

/** Summarizes the health of a cluster in a few words. */
export function headlineOf({ workloads }: Pick<Model, 'workloads'>, problems: readonly Problem[]): Text {
  // A note describes a state that is usually intended.
  const { length } = problems.filter(({ severity }) => severity !== 'note');
  const notes = problems.length - length;
  if (length > 0)
    return {
      en: `${counted(length, 'problem')}${notes > 0 ? `, ${counted(notes, 'note')}` : ''}`,
      ko: `문제 ${length}건${notes > 0 ? `, 참고 ${notes}건` : ''}`,
    };
  if (workloads.length === 0) return { en: 'No workloads', ko: '워크로드가 없습니다' };
  const missing = workloads
    .filter(({ kind }) => longRunningKinds.has(kind))
    .reduce((sum, { wanted, ready }) => sum + Math.max(0, wanted - ready), 0);
  if (missing === 0) return { en: 'No problems found', ko: '발견된 문제가 없습니다' };
  return {
    en: missing === 1 ? '1 pod is not ready yet' : `${missing} pods are not ready yet`,
    ko: `파드 ${missing}개가 아직 준비되지 않았습니다`,
  };
}
