/** Why the scheduler chose a node for a pod, or none: all refusals of each node, and the scores of those that were left. */
export interface SchedulingOutcome {
  readonly message: string;
  /** By node, then by plugin: its reasons. */
  readonly refusals: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
  /** By node, then by plugin: its points with their weight. */
  readonly scores: Readonly<Record<string, Readonly<Record<string, number>>>>;
}

/** A part of what one process did, measured. It never has the contents of an object. */
export interface Step {
  /** Milliseconds since 1970, with a fraction. */
  readonly at: number;
  readonly tookMs: number;
  /** `kube-apiserver`, `kube-scheduler`, `kubelet worker-1`. */
  readonly process: string;
  /** Where the source is: `pkg/scheduler/cycle.ts#schedulePod`. */
  readonly source: string;
  /** OpenTelemetry's name of the span, where upstream traces the same. */
  readonly name: string;
  /** The object that it was about: `pods/default/web-x`, as the page names objects. */
  readonly object?: string;
  /** Of a request: the revision that it wrote. */
  readonly revision?: number;
  /** Of other work: the revisions of all its writes, as the API server answered them. */
  readonly wrote?: readonly number[];
  /** The revision of the change that caused it. */
  readonly heard?: number;
  readonly auditId?: string;
  /** Of a request: who sent it. */
  readonly user?: string;
  readonly verdict?: SchedulingOutcome;
  /** Parts of it, in order: a request's authentication, admission, storage. */
  readonly parts?: readonly { readonly name: string; readonly tookMs: number; readonly says?: string }[];
}

/** Who made one write of the store, and when. It never has the contents of the object. */
export interface WriteRecord {
  readonly revision: number;
  /** Milliseconds since 1970, with a fraction. */
  readonly at: number;
  readonly user: string;
  /** `kubectl`, `kube-scheduler`: the first word of User-Agent. */
  readonly agent: string;
  readonly verb: 'create' | 'update' | 'delete';
  /** `pods/default/web-x`, as in a Step. */
  readonly object: string;
}

/** Where a process notes its steps. While no page follows the cluster, reading `wanted` is all that a step may cost. */
export interface StepRecorder {
  readonly wanted: boolean;
  note(step: Step): void;
  /** Calls `tell` whenever a page begins to follow, until the signal aborts: for what is known already. */
  onWanted(notify: () => void, signal: AbortSignal): void;
}

/** One line of `/debug/steps`. */
export type TraceEvent = { readonly write: WriteRecord } | { readonly step: Step };
