import type { Features } from '../api/features/features.ts';
import { isEmptySelector, selectorMatches } from '../api/selectors/label-selector.ts';
import type { Pod } from '../generated/types/core-v1.ts';
import type { PodDisruptionBudget } from '../generated/types/policy-v1.ts';

/**
 * Returns the pods whose eviction would violate a disruption budget if they were evicted in this order. A pod that the
 * budget already counts as disrupted does not use it up again. Before 1.38, a budget with an empty selector is ignored.
 */
export function podsViolatingBudgets(
  pods: readonly Pod[],
  budgets: readonly PodDisruptionBudget[],
  features: Features,
): ReadonlySet<Pod> {
  const allowed = new Map(budgets.map((budget) => [budget, budget.status?.disruptionsAllowed ?? 0]));
  const violating = new Set<Pod>();
  for (const pod of pods) {
    for (const budget of budgets) {
      if (
        budget.metadata.namespace !== pod.metadata.namespace ||
        (isEmptySelector(budget.spec.selector) && !features.atLeast('1.38')) ||
        !selectorMatches(budget.spec.selector, pod.metadata.labels)
      )
        continue;
      if (budget.status?.disruptedPods?.[pod.metadata.name ?? ''] !== undefined) continue;
      const left = (allowed.get(budget) ?? 0) - 1;
      allowed.set(budget, left);
      if (left < 0) violating.add(pod);
    }
  }
  return violating;
}
