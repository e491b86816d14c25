import type { Deployment } from '../../../generated/types/apps-v1.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { activePods } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, text, type Explanation } from './problem.ts';

/**
 * Explains a rolling update that waits for itself: the new pod needs something that an old pod holds, and the old pod
 * stays until the new one is ready. `held` names that thing. It applies only if all old replicas could run.
 */
export function blockedSurge(
  workload: Workload,
  held: Text,
): Pick<Explanation, 'reasoning' | 'suggestion'> | undefined {
  const { kind, versions, wanted, namespace } = workload;
  const newest = versions.at(-1)?.number ?? 0;
  const placed = activePods(workload).filter(({ state }) => state === 'ready');
  if (kind !== 'Deployment' || placed.length < wanted || placed.every(({ version }) => version === newest))
    return undefined;
  if ((workload.object as Deployment).spec?.strategy?.type === 'Recreate') return undefined;
  const strategy =
    wanted === 1 ? { type: 'Recreate', rollingUpdate: null } : { rollingUpdate: { maxSurge: 0, maxUnavailable: 1 } };
  const patch = JSON.stringify({ spec: { strategy } });
  return {
    reasoning: text(
      `The rolling update starts a new pod before it stops an old one, but the old pods hold ${held.en}. Use ${wanted === 1 ? 'the Recreate strategy' : '`maxSurge: 0`'}.`,
      `롤링 업데이트는 이전 파드를 중지하기 전에 새 파드를 시작하지만, 이전 파드가 필요한 자원(${held.ko})을 차지하고 있습니다. ${wanted === 1 ? 'Recreate 전략을' : '`maxSurge: 0`을'} 쓰세요.`,
    ),
    suggestion: kubectlCommand({ verb: 'patch', operands: [target(workload)], flags: { patch }, namespace }),
  };
}
