import type { PodRejection } from './admission.ts';

/** Why the kubelet terminates a running pod, which then fails. */
export interface PodTermination extends PodRejection {
  /** Whether the node rather than the pod is the cause. If so, the pod gets the DisruptionTarget condition. */
  readonly isDisruption?: boolean;
  /** The message of that condition. Defaults to `message`. */
  readonly disruption?: string;
  /** Shortens the pod's own grace period. */
  readonly graceSecondsMax?: number;
}

/** The end of a pod that has exceeded its `activeDeadlineSeconds`. */
export const deadlineExceeded: PodTermination = {
  reason: 'DeadlineExceeded',
  message: 'Pod was active on the node longer than the specified deadline',
};
