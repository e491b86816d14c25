import type { Pod } from '../generated/types/core-v1.ts';

/** A pod that empties a released volume, which takes the place of the pod's first volume. */
export interface RecyclerTemplate {
  readonly metadata?: Pod['metadata'] | undefined;
  readonly spec: Pod['spec'];
}

/** The periods and limits that controllers read from their context. Flags of kube-controller-manager override them. */
export interface Tuning {
  /** Whether the first back-offs of a Job, and the wait before a namespace is emptied, take one second. */
  readonly fastTimers: boolean;
  readonly autoscalerPeriodMs: number;
  /** The fraction by which a metric may deviate from its target, unless the autoscaler sets its own. */
  readonly autoscalerTolerance: number;
  /** The stabilization window for scaling down, unless the autoscaler sets its own. */
  readonly autoscalerDownWindowMs: number;
  /** The CPU initialization period. During it, a sample counts only if the pod was ready for the whole window. */
  readonly autoscalerStartupMs: number;
  /** A pod that turned unready later than this after starting is assumed to have been ready before. */
  readonly autoscalerFirstReadinessMs: number;
  /** The longest time between two attempts to empty a namespace, or 0 for no limit. */
  readonly namespacePeriodMs: number;
  /** A write may be charged to a quota and then fail, which leaves no event: only this recount releases the usage. */
  readonly quotaPeriodMs: number;
  /** The interval at which a claim without a volume is retried. Changes of volumes trigger a sync too. */
  readonly binderPeriodMs: number;
  readonly provisionsVolumes: boolean;
  readonly hostPathRecyclerTemplate: RecyclerTemplate | undefined;
  /** A recycler pod's deadline is proportional to the size of its volume, but is at least this long. */
  readonly hostPathRecyclerSecondsMin: number;
  readonly hostPathRecyclerSecondsPerGibibyte: number;
  readonly nfsRecyclerTemplate: RecyclerTemplate | undefined;
  readonly nfsRecyclerSecondsMin: number;
  readonly nfsRecyclerSecondsPerGibibyte: number;
  /** Whether a volume stays attached to a node that is not ready, however long that lasts. */
  readonly neverForcesDetach: boolean;
  /** The number of addresses that are mirrored from one subset of an Endpoints. The rest is left out. */
  readonly mirroredAddressesMax: number;
}

export const defaultTuning: Tuning = {
  fastTimers: false,
  autoscalerPeriodMs: 15_000,
  autoscalerTolerance: 0.1,
  autoscalerDownWindowMs: 300_000,
  autoscalerStartupMs: 300_000,
  autoscalerFirstReadinessMs: 30_000,
  namespacePeriodMs: 300_000,
  quotaPeriodMs: 300_000,
  binderPeriodMs: 15_000,
  provisionsVolumes: true,
  hostPathRecyclerTemplate: undefined,
  hostPathRecyclerSecondsMin: 60,
  hostPathRecyclerSecondsPerGibibyte: 30,
  nfsRecyclerTemplate: undefined,
  nfsRecyclerSecondsMin: 300,
  nfsRecyclerSecondsPerGibibyte: 30,
  neverForcesDetach: false,
  mirroredAddressesMax: 1000,
};
