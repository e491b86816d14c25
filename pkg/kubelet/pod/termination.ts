import type { PodRejection } from './admission.ts';

/** Why the kubelet ends a running pod, which fails then. */
export interface PodTermination extends PodRejection {
  /** Whether the node's state is the cause and not the pod: it gets the condition DisruptionTarget. */
  readonly isDisruption?: boolean;
  /** What that condition says; the message unless set. */
  readonly disruption?: string;
  /** Shortens the pod's own grace period. */
  readonly graceSecondsMax?: number;
}
