import { partsOf } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import type { Problem } from './problem.ts';

/** Its value is a comma-separated list of reasons, or `*` for all. */
const ignoreAnnotation = 'coxswain.io/diagnose-ignore';

const normalize = (reason: string): string => reason.trim().toLowerCase();

/** Reports whether an annotation on one of a problem's objects, or on their namespace, silences it. */
export function isSilenced({ workload, evidence, reason }: Problem, cluster: ClusterState): boolean {
  return [workload, ...evidence, `namespaces//${partsOf(workload).namespace}`]
    .flatMap((id) => cluster.get(id)?.metadata.annotations?.[ignoreAnnotation]?.split(',') ?? [])
    .some((entry) => ['*', normalize(reason)].includes(normalize(entry)));
}
