import type { Text } from './language.ts';
import type { Model } from './model.ts';
import type { Problem } from './problems.ts';

/** Kinds whose pods are to run for ever: one that is missing has yet to come. */
const lasting: ReadonlySet<string> = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'ReplicaSet']);

/** How a cluster is, in a few words. */
export function headlineOf({ workloads }: Model, problems: readonly Problem[]): Text {
  if (problems.length > 0)
    return {
      en: problems.length === 1 ? '1 thing needs you' : `${problems.length} things need you`,
      ko: `살펴볼 문제가 ${problems.length}건 있습니다`,
    };
  if (workloads.length === 0) return { en: 'Nothing runs yet', ko: '아직 실행 중인 것이 없습니다' };
  const missing = workloads
    .filter(({ kind }) => lasting.has(kind))
    .reduce((sum, { wanted, ready }) => sum + Math.max(0, wanted - ready), 0);
  if (missing === 0) return { en: 'Everything runs', ko: '모두 정상입니다' };
  return {
    en: missing === 1 ? '1 pod is not ready yet' : `${missing} pods are not ready yet`,
    ko: `파드 ${missing}개가 아직 준비되지 않았습니다`,
  };
}
