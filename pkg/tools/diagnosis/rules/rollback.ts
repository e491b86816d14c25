import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, text, type PodOfWorkload } from './problem.ts';

/** Returns the newest Deployment revision before the pod's that still has ready pods. */
function workingRevision({ kind, pods }: Workload, { version }: PodOfWorkload): number | undefined {
  if (kind !== 'Deployment') return undefined;
  const revisions = pods.filter((pod) => pod.state === 'ready' && pod.version < version).map((pod) => pod.version);
  return revisions.length === 0 ? undefined : Math.max(...revisions);
}

/** Returns the command that rolls back to a revision that is known to work, if there is one. */
export function rollbackCommand(workload: Workload, pod: PodOfWorkload): string | undefined {
  const revision = workingRevision(workload, pod);
  if (revision === undefined) return undefined;
  return kubectlCommand({
    verb: 'rollout undo',
    operands: [target(workload)],
    flags: { 'to-revision': String(revision) },
    namespace: workload.namespace,
  });
}

/** Describes the impact of a failing pod on its workload. Returns undefined for workloads without replicas. */
export function availabilityNote(workload: Workload, pod: PodOfWorkload): Text | undefined {
  const { kind, ready, wanted } = workload;
  if (['Pod', 'Job', 'CronJob'].includes(kind)) return undefined;
  const revision = workingRevision(workload, pod);
  if (revision === undefined)
    return text(`Ready replicas: ${ready} of ${wanted}.`, `준비된 레플리카: ${wanted}개 중 ${ready}개.`);
  return text(
    `The rollout is blocked, and revision ${revision} is still serving.`,
    `롤아웃이 막혀 있으며 리비전 ${revision}의 파드가 계속 요청을 처리합니다.`,
  );
}
