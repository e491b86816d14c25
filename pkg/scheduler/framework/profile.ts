import type { Pod } from '../../generated/types/core-v1.ts';
import type { WeightedPlugin } from './framework.ts';

/** A scheduling profile. A pod selects it by its schedulerName. */
export interface Profile {
  readonly schedulerName: string;
  readonly plugins: readonly WeightedPlugin[];
  /** The percentage of feasible nodes to score. The default, 0, adapts to the cluster size. */
  readonly percentageOfNodesToScore?: number;
  /** Whether preemption is enabled. Defaults to true. */
  readonly preempts?: boolean;
  readonly preemptionCandidates?: PreemptionCandidates;
  /** The timeout for binding a pod's volumes, after which the pod is rescheduled. */
  readonly volumesMaxMs?: number;
  /** The timeout for drivers to prepare a pod's devices. */
  readonly devicesMaxMs?: number;
}

/** How many candidate nodes preemption compares: a percentage and an absolute minimum. */
export interface PreemptionCandidates {
  readonly share: number;
  readonly min: number;
}

export const defaultScheduler = 'default-scheduler';

export function schedulerOf({ spec }: Pod): string {
  return spec.schedulerName ?? defaultScheduler;
}
