/** What a change leads to. `coxswain what-if -o json` prints it as it is. */
export interface Outcome {
  /** The command: drain w1-k8s. */
  readonly change: string;
  /** Pods that are replaced, each by one elsewhere or anew. Those without a `to` are in `waiting`, too. */
  readonly moved: readonly MovedPod[];
  /** Pods beyond those that there were. */
  readonly added: readonly PlacedPod[];
  /** Pods that nothing replaces. */
  readonly ended: readonly EndedPod[];
  readonly waiting: readonly WaitingPod[];
  /** Pods that their controllers may not create. */
  readonly refused: readonly RefusedPods[];
  /** Pods that may not be evicted. */
  readonly heldUp: readonly BlockedPod[];
  readonly services: ServiceOutcome;
  /** Of `upgrade`: the nodes in their order. */
  readonly nodes?: readonly UpgradedNode[];
  /** What a user should know who relies on this answer. */
  readonly notes: readonly string[];
}

/** What a pod belongs to: the uppermost controller, or the pod itself. */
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
  /** A controller that is not part of Kubernetes may replace it: its kind. */
  readonly operator?: string;
}

/** A pod without a machine. */
export interface WaitingPod {
  readonly workload: Workload;
  readonly pod: string;
  /** The scheduler's words. */
  readonly reason: string;
}

export interface RefusedPods {
  readonly workload: Workload;
  readonly missing: number;
  /** The API server's words. */
  readonly reason: string;
}

export interface BlockedPod {
  readonly namespace: string;
  readonly pod: string;
  readonly node: string;
  /** The API server's words, which name the budget. */
  readonly reason: string;
}

/** NAMESPACE/NAME. */
export interface ServiceOutcome {
  /** Without an endpoint in the end. */
  readonly cutOff: readonly string[];
  /** Without an endpoint until new pods were ready. */
  readonly interrupted: readonly string[];
}

export interface UpgradedNode {
  readonly name: string;
  readonly drained: boolean;
  readonly heldUp: readonly BlockedPod[];
  /** Without a machine while the node is away. */
  readonly waiting: readonly WaitingPod[];
  readonly services: ServiceOutcome;
}

/** Whether each pod has a machine, and may move to it. */
export const isClean = ({ waiting, refused, heldUp }: Outcome): boolean =>
  waiting.length + refused.length + heldUp.length === 0;
