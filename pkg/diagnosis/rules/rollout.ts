import type { Deployment } from '../../generated/types/apps-v1.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, timeOf, type Cause } from './problem.ts';

/** A Deployment has made no progress for longer than it allows itself. The cause may be one that no rule knows. */
export const stuckRollout: Cause = (workload) => {
  if (workload.kind !== 'Deployment') return undefined;
  const { status, spec } = workload.object as Deployment;
  const condition = status?.conditions?.find(({ reason }) => reason === 'ProgressDeadlineExceeded');
  if (condition === undefined) return undefined;
  const { ready, wanted } = workload;
  const old = workload.versions.length > 1 && ready > 0;
  return {
    key: `rollout/${workload.id}`,
    workload: workload.id,
    evidence: [workload.id],
    sentence: { en: 'Its rollout gets no further', ko: '롤아웃이 멈췄습니다' },
    reasoning: {
      en: `For ${spec?.progressDeadlineSeconds ?? 600} seconds no further pod became ready. ${ready} of ${wanted} run.`,
      ko: `${spec?.progressDeadlineSeconds ?? 600}초 동안 새로 준비된 파드가 없습니다. ${wanted}개 중 ${ready}개가 실행 중입니다.`,
    },
    ...(old && {
      command: kubectlCommand({ verb: 'rollout undo', operands: [target(workload)], namespace: workload.namespace }),
    }),
    message: condition.message ?? '',
    since: timeOf(condition.lastTransitionTime),
  };
};
