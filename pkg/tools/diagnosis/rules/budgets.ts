import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import type { PodDisruptionBudget } from '../../../generated/types/policy-v1.ts';
import { objectsOf } from '../model/model.ts';
import { mistypedSelector, objectProblem, type Mistake } from './object-problem.ts';
import { text, type Context, type Problem } from './problem.ts';

function mistakeOf(
  { metadata, spec, status }: PodDisruptionBudget,
  earlier: readonly PodDisruptionBudget[],
  context: Context,
): Mistake | undefined {
  const { selector, minAvailable, maxUnavailable } = spec ?? {};
  const { expectedPods = 0, currentHealthy = 0, disruptionsAllowed } = status ?? {};
  const { namespace } = metadata ?? {};
  if (expectedPods === 0) return selector && mistypedSelector(selector, namespace, context);
  const covered = context.workloads.filter(
    (one) => one.namespace === namespace && selectorMatches(selector, one.labels),
  );
  const other = earlier.find(
    (one) =>
      one.metadata?.namespace === namespace &&
      covered.some(({ labels }) => selectorMatches(one.spec?.selector, labels)),
  );
  const reason = 'EvictionBlocked';
  if (other !== undefined)
    return {
      reason,
      effect: text(
        `selects the same pods as ${other.metadata?.name}`,
        `${other.metadata?.name} 버짓과 같은 파드를 선택합니다`,
      ),
      details: text(
        'The API server does not evict a pod that has more than one budget. Remove one.',
        'API 서버는 버짓이 둘 이상인 파드를 축출하지 않습니다. 하나를 삭제하세요.',
      ),
    };
  if (disruptionsAllowed !== 0 || currentHealthy < expectedPods) return undefined;
  const field = minAvailable === undefined ? `maxUnavailable: ${maxUnavailable}` : `minAvailable: ${minAvailable}`;
  // Operators protect the primary of a database in this way.
  return metadata?.ownerReferences
    ? undefined
    : {
        reason,
        effect: text('allows no eviction', '축출을 허용하지 않습니다'),
        severity: 'note',
        details: text(
          `With \`${field}\`, none of its ${expectedPods} pods may be evicted, so a drain never finishes. Add a replica, or relax the budget.`,
          `\`${field}\` 때문에 파드 ${expectedPods}개 중 어느 것도 축출할 수 없어 드레인이 끝나지 않습니다. 레플리카를 늘리거나 버짓을 완화하세요.`,
        ),
      };
}

/** Finds PodDisruptionBudgets that protect nothing, or that block every eviction. */
export function budgetProblems(context: Context): readonly Problem[] {
  const entries = objectsOf<PodDisruptionBudget>(context.cluster, 'poddisruptionbudgets.policy');
  const budgets = entries.map(([, budget]) => budget);
  // The rule for nodes reports a budget that blocks a drain.
  const isDraining = context.nodes.some(({ object }) => object.spec?.unschedulable);
  return entries.flatMap(([id, budget], index) => {
    const mistake = mistakeOf(budget, budgets.slice(0, index), context);
    return mistake === undefined || (isDraining && mistake.severity === 'note')
      ? []
      : objectProblem(id, budget, mistake);
  });
}
