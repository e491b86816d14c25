import { isPodReady } from '../../api/pod.ts';
import { quantityToMilli } from '../../api/quantity.ts';
import type { MetricTarget } from '../../generated/types/autoscaling-v2.ts';
import type { MetricQuery } from './metric-proposal.ts';
import { MetricUnavailable } from './replica-count.ts';
import { isWithin } from './tolerance.ts';

export interface RatioQuery extends Pick<MetricQuery, 'current' | 'present' | 'pods' | 'tolerance'> {
  /** The metric's value in milli-units, for the whole target rather than one pod. */
  readonly milli: bigint;
  readonly target: MetricTarget;
}

const replicasMax = 2 ** 31 - 1;

/**
 * Returns the replica count for an Object or External metric. A `Value` target scales with the ready pods, and an
 * `AverageValue` target applies per pod.
 */
export function replicasForTotal({ milli, target, current, present, pods, tolerance }: RatioQuery): number {
  const total = Number(milli);
  if (target.averageValue !== undefined) {
    const each = Number(quantityToMilli(target.averageValue));
    return isWithin(tolerance, total / (each * present)) ? present : Math.min(replicasMax, Math.ceil(total / each));
  }
  const ratio = total / Number(quantityToMilli(target.value ?? '1'));
  if (current === 0) return Math.min(replicasMax, Math.ceil(ratio));
  if (isWithin(tolerance, ratio)) return current;
  if (pods.length === 0)
    throw new MetricUnavailable(
      'unable to calculate ready pods: no pods returned by selector while calculating replica count',
    );
  const ready = pods.filter((pod) => pod.status.phase === 'Running' && isPodReady(pod)).length;
  return Math.min(replicasMax, Math.ceil(ratio * ready));
}
