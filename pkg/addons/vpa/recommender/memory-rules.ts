import { quantityToNumber } from '../../../api/quantity.ts';
import type { ContainerPolicy } from '../types.ts';
import type { MemoryRules } from './container-usage.ts';

const dayMs = 24 * 3_600_000;

export function memoryRulesOf(policy: ContainerPolicy): MemoryRules {
  const { memoryAggregationIntervalSeconds: seconds, memoryAggregationIntervalCount: count } = policy;
  return {
    intervalMs: seconds === undefined ? dayMs : seconds * 1000,
    intervalCount: count ?? 8,
    bumpRatio: quantityToNumber(policy.oomBumpUpRatio ?? '1.2'),
    bumpMinBytes: quantityToNumber(policy.oomMinBumpUp ?? '100Mi'),
  };
}
