/**
 * Why the scheduler chose a node for a pod, or none: the filter failures of each node and the scores of feasible nodes.
 */
export interface SchedulingOutcome {
  readonly message: string;
  /** Filter failure reasons, by node and then by plugin. */
  readonly refusals: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  /** Weighted scores, by node and then by plugin. */
  readonly scores: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** A timed operation of one component, like a trace span. It never contains object contents. */
export interface Step {
  /** Fractional milliseconds since the Unix epoch. */
  readonly at: number;
  readonly tookMs: number;
  /** `kube-apiserver`, `kube-scheduler`, `kubelet worker-1`. */
  readonly process: string;
  /** The source location, such as `pkg/scheduler/cycle.ts#scheduleOne`. */
  readonly source: string;
  /** The OpenTelemetry span name, if upstream traces the same operation. */
  readonly name: string;
  /** The affected object as a dashboard key, such as `pods/default/web-x`. */
  readonly object?: string;
  /** For a request: the revision that it wrote. */
  readonly revision?: number;
  /** For other operations: the revisions of all writes, as returned by the API server. */
  readonly wrote?: readonly number[];
  /** The revision of the change that caused it. */
  readonly heard?: number;
  readonly auditId?: string;
  /** For a request: the user who sent it. */
  readonly user?: string;
  readonly verdict?: SchedulingOutcome;
  /**
   * The stages in order, such as authentication, admission and storage for a request. `says` is the key under which
   * recordings and /debug/steps store a detail.
   */
  readonly parts?: readonly { readonly name: string; readonly tookMs: number; readonly says?: string }[];
}

/** The author and time of a storage write. It never contains object contents. */
export interface WriteRecord {
  readonly revision: number;
  /** Fractional milliseconds since the Unix epoch. */
  readonly at: number;
  readonly user: string;
  /** `kubectl`, `kube-scheduler`: the first word of User-Agent. */
  readonly agent: string;
  readonly verb: 'create' | 'update' | 'delete';
  /** `pods/default/web-x`, as in a Step. */
  readonly object: string;
}

/**
 * Records the steps of a component. While no dashboard is connected, a step must cost no more than reading `wanted`.
 */
export interface StepRecorder {
  readonly wanted: boolean;
  note(step: Step): void;
  /**
   * Calls the listener whenever a dashboard connects, until the signal aborts, so that existing state can be replayed.
   */
  onWanted(notify: () => void, signal: AbortSignal): void;
}

/** One line of `/debug/steps`. */
export type TraceEvent = { readonly write: WriteRecord } | { readonly step: Step };
