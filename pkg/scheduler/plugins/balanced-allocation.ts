import type { Plugin } from '../framework/framework.ts';
import { podAmounts, type Amounts, countsIfRequested, type NodeState } from '../framework/node-state.ts';

interface State {
  readonly requested: Amounts;
  readonly counted: readonly string[];
}

/**
 * Prefers nodes whose resource utilization is more balanced with the pod on them. With `scoresChange`, the score is
 * the improvement of the balance, and 75 if there is none. Otherwise it is the resulting balance, as before 1.36.
 */
export function balancedAllocation(
  resources: readonly string[] = ['cpu', 'memory'],
  { scoresChange = true } = {},
): Plugin {
  return {
    name: 'NodeResourcesBalancedAllocation',
    preScore: (pod) => {
      const { requested } = podAmounts(pod);
      const isRequested = (name: string): boolean => (requested[name] ?? 0) > 0;
      if (!resources.some(isRequested)) return undefined;
      return {
        requested,
        counted: resources.filter((name) => isRequested(name) || !countsIfRequested(name)),
      } satisfies State;
    },
    score: (_, node, state) => {
      const { requested, counted } = state as State;
      const withPod = balance(counted, node, requested, true);
      if (!scoresChange) return withPod;
      const change = withPod - balance(counted, node, requested, false);
      return 50 + Math.floor((50 + change) / 2);
    },
  };
}

/** Returns 100 if all utilizations are equal, reduced by their standard deviation. `placed` includes the pod. */
function balance(resources: readonly string[], node: NodeState, added: Amounts, placed: boolean): number {
  let [count, sum, squares, first, last] = [0, 0, 0, 0, 0];
  for (const name of resources) {
    const whole = node.allocatable[name] ?? 0;
    if (whole === 0) continue;
    const share = Math.min(1, ((node.requested[name] ?? 0) + (placed ? (added[name] ?? 0) : 0)) / whole);
    if (count++ === 0) first = share;
    last = share;
    sum += share;
    squares += share * share;
  }
  if (count < 2) return 100;
  const mean = sum / count;
  // For two values the deviation is half their difference, which avoids the rounding of a square root.
  const deviation = count === 2 ? Math.abs(first - last) / 2 : Math.sqrt(Math.max(0, squares / count - mean * mean));
  return Math.trunc(100 * (1 - deviation));
}

export const nodeResourcesBalancedAllocation = balancedAllocation();
