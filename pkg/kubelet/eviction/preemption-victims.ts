import { isCriticalPod } from '../../api/pod.ts';
import { qosClass } from '../../api/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { requestedAmounts } from '../pod/admission.ts';

/** The shortfall of each resource. */
export type Missing = ReadonlyMap<string, number>;

/**
 * Returns the pods to preempt for a critical pod, or undefined if all lower-priority pods would not be enough.
 * BestEffort pods go first, then Burstable, then Guaranteed; each class covers only what the previous ones cannot.
 */
export function podsToPreempt(critical: Pod, others: readonly Pod[], missing: Missing): readonly Pod[] | undefined {
  const candidates = others.filter((pod) => isBelow(pod, critical));
  if (missingAfter(missing, candidates).size > 0) return undefined;
  const ofClass = (wanted: string): readonly Pod[] => candidates.filter((pod) => qosClass(pod) === wanted);
  const [bestEffort, burstable] = [ofClass('BestEffort'), ofClass('Burstable')];
  const last = fewest(ofClass('Guaranteed'), missingAfter(missing, [...bestEffort, ...burstable]));
  const middle = fewest(burstable, missingAfter(missing, [...bestEffort, ...last]));
  const first = fewest(bestEffort, missingAfter(missing, [...middle, ...last]));
  return [...first, ...middle, ...last];
}

function isBelow(pod: Pod, critical: Pod): boolean {
  if (!isCriticalPod(pod)) return true;
  const [own, other] = [pod.spec.priority, critical.spec.priority];
  return own !== undefined && other !== undefined && own < other;
}

/** Returns the shortfall that remains after these pods are preempted. */
export function missingAfter(missing: Missing, ended: readonly Pod[]): Missing {
  const freed = ended.map(requestedAmounts);
  const left = [...missing].map(
    ([resource, amount]) =>
      [resource, freed.reduce((rest, amounts) => rest - (amounts.get(resource) ?? 0), amount)] as const,
  );
  return new Map(left.filter(([, amount]) => amount > 0));
}

/** Greedily picks the pod that covers most of the shortfall, then drops victims that are not needed. */
function fewest(pods: readonly Pod[], missing: Missing): readonly Pod[] {
  const chosen: Pod[] = [];
  for (let left = missing; left.size > 0; left = missingAfter(missing, chosen)) {
    const [best] = pods
      .filter((pod) => !chosen.includes(pod))
      .sort((a, b) => distance(a, left) - distance(b, left) || compareSizes(a, b));
    if (best === undefined) break;
    chosen.push(best);
  }
  return chosen.reduce<readonly Pod[]>((needed, pod) => {
    const rest = needed.filter((each) => each !== pod);
    return missingAfter(missing, rest).size === 0 ? rest : needed;
  }, chosen);
}

/** Returns 0 if the pod covers the whole shortfall, plus 1 for each resource that it does not use at all. */
function distance(pod: Pod, missing: Missing): number {
  const left = missingAfter(missing, [pod]);
  return [...left].reduce((sum, [resource, amount]) => sum + (amount / (missing.get(resource) ?? amount)) ** 2, 0);
}

function compareSizes(a: Pod, b: Pod): number {
  const [left, right] = [requestedAmounts(a), requestedAmounts(b)];
  const difference = (resource: string): number => (left.get(resource) ?? 0) - (right.get(resource) ?? 0);
  return difference('memory') || difference('cpu');
}
