import type { Features } from '../../api/features/features.ts';
import type { MetricStatus } from '../../generated/types/autoscaling-v2.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { Tuning } from '../tuning.ts';
import type { Tolerance } from './tolerance.ts';

export interface MetricQuery {
  readonly namespace: string;
  /** The target's spec.replicas. */
  readonly current: number;
  /** The target's status.replicas. */
  readonly present: number;
  /** The label selector of the target's pods, as its scale subresource reports it. */
  readonly selector: string;
  readonly pods: readonly Pod[];
  readonly tolerance: Tolerance;
  readonly tuning?: Tuning;
  readonly nowMs: number;
  readonly features: Features;
}

export type MetricProposal =
  | { readonly kind: 'replicas'; readonly replicas: number; readonly name: string; readonly status: MetricStatus }
  /** `cause` is used in the condition and the event, `message` in the error of the whole computation. */
  | { readonly kind: 'failed'; readonly reason: string; readonly cause: string; readonly message: string };
