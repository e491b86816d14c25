/** The result of a simulated change. `coxswain what-if -o json` prints it with `outcomeJson`. */
export interface Outcome {
  /** The command, such as "drain w1-k8s". */
  readonly change: string;
  /** Pods that were replaced. Those without `to` are also listed in `waiting`. */
  readonly moved: readonly MovedPod[];
  /** Additional pods. */
  readonly added: readonly PlacedPod[];
  /** Pods that were deleted and not replaced. */
  readonly ended: readonly EndedPod[];
  readonly waiting: readonly WaitingPod[];
  /** Pods whose creation was rejected. */
  readonly refused: readonly RefusedPods[];
  /** Pods that cannot be evicted or are stuck terminating. */
  readonly blocked: readonly BlockedPod[];
  readonly services: ServiceOutcome;
  /** For `upgrade`, the nodes in the order of their upgrade. */
  readonly nodes?: readonly UpgradedNode[];
  /** Caveats about this result. */
  readonly notes: readonly string[];
}

/** A pod's top-level controller, or the pod itself if it has none. */
export interface Workload {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

export interface MovedPod {
  readonly workload: Workload;
  readonly pod: string;
  readonly from: string;
  readonly newPod: string;
  readonly to?: string;
}

export interface PlacedPod {
  readonly workload: Workload;
  readonly pod: string;
  readonly node?: string;
}

export interface EndedPod extends PlacedPod {
  /** The owner's kind, if an operator might replace the pod. */
  readonly operator?: string;
}

/** An unschedulable pod. */
export interface WaitingPod {
  readonly workload: Workload;
  readonly pod: string;
  /** The scheduler's message. */
  readonly reason: string;
}

export interface RefusedPods {
  readonly workload: Workload;
  readonly missing: number;
  /** The API server's message. */
  readonly reason: string;
}

export interface BlockedPod {
  readonly namespace: string;
  readonly pod: string;
  readonly node: string;
  /** The API server's message, which names the PodDisruptionBudget. */
  readonly reason: string;
}

/** Services that lost their endpoints, as NAMESPACE/NAME. */
export interface ServiceOutcome {
  /** Services that have no endpoints at the end. */
  readonly noEndpoints: readonly string[];
  /** Services that had no endpoints until new pods became ready. */
  readonly interrupted: readonly string[];
}

export interface UpgradedNode {
  readonly name: string;
  readonly drained: boolean;
  readonly blocked: readonly BlockedPod[];
  /** Pods that are unschedulable while the node is drained. */
  readonly waiting: readonly WaitingPod[];
  readonly services: ServiceOutcome;
}

export function outcomeJson(outcome: Outcome): string {
  return `${JSON.stringify(outcome, null, 2)}\n`;
}

/** Returns true if every pod can be created, scheduled and evicted. */
export const isClean = ({ waiting, refused, blocked }: Outcome): boolean =>
  waiting.length + refused.length + blocked.length === 0;
