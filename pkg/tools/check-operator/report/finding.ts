import type { JsonObject } from '../../../base/json.ts';

export interface Finding {
  readonly kind:
    | 'write-loop'
    | 'forbidden'
    | 'left-behind'
    | 'operator-exit'
    | 'fault'
    | 'pods-replaced'
    | 'template-changed'
    | 'object-deleted'
    | 'rejected-write'
    | 'invalid-object'
    | 'upgrade-failed';
  /** The step after which the problem was seen. */
  readonly step: string;
  readonly summary: string;
  /** Each differing object or field, or other details. */
  readonly details: readonly string[];
  /** The RBAC rule that is missing. */
  readonly rule?: JsonObject;
  /** The plan that was rerun to confirm the finding, and its fault as a clause. */
  readonly plan?: string;
  readonly fault?: string;
  /** The probable cause. Findings with different differences may share it. */
  readonly cause?: string;
  /** The time without any change after which the check stopped waiting for the operator. */
  readonly waitedSeconds?: number;
  /** For an exit, the number of runs that had it and the number of all runs. */
  readonly runs?: { readonly affected: number; readonly total: number };
  /** Other plans that led to the same difference. */
  readonly otherPlans?: readonly string[];
  /** Writes of the reference run that the operator did not make after the fault. */
  readonly missingWrites?: readonly string[];
  /** Creations and deletions that the reference run did not make. */
  readonly extraWrites?: readonly string[];
  /** A command that reproduces the finding. */
  readonly replay: string;
  /** The paths of the dashboard recording and of the operator's output. */
  readonly recording: string;
  readonly log: string;
}

/**
 * `recovered`: the state differed at first, but not in the rerun with a longer wait. `not-triggered`: the fault could not
 * be injected, usually because the operator did not make that write.
 */
export type PlanOutcome = 'passed' | 'failed' | 'recovered' | 'not-triggered';

/**
 * What preceded an exit. Only an exit with `no-fault` is a finding: an operator may rightly exit after an error, or when
 * a second copy holds its port.
 */
export type ExitContext = 'no-fault' | 'fault' | 'denied-request' | 'second-copy' | 'old-release';

/** Exits of the operator that have the same context, reason and error message. The rest describes the first. */
export interface ExitReport extends Pick<Finding, 'step' | 'replay' | 'recording' | 'log'> {
  readonly context: ExitContext;
  /** A predicate such as "exited with code 1". */
  readonly reason: string;
  readonly count: number;
  /** The plans in whose runs it exited. */
  readonly plans: readonly string[];
  /** The error message, or the last lines of output. */
  readonly output: readonly string[];
}

/** What the operator did in one step, or after one upgrade. */
export interface StepWrites {
  readonly step: string;
  /** One line for each distinct write or exec, without those that change only a framework's bookkeeping. */
  readonly writes: readonly string[];
}

/** The result of a check. `--output json` prints it as it is. */
export interface Report {
  readonly steps: number;
  /** The number of the operator's writes in the first reference run. */
  readonly writes: number;
  readonly plans: readonly { readonly id: string; readonly outcome: PlanOutcome }[];
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
  /** Observations that make the result doubtful, but do not fail the check. */
  readonly warnings?: readonly string[];
  readonly stepWrites?: readonly StepWrites[];
  readonly exits?: readonly ExitReport[];
  /** Whether the plans are upgrades. The steps and their writes are then those of the old release. */
  readonly isUpgrade?: boolean;
  readonly seconds: number;
  /** The rate of the first pass over the plans, without reference runs and reruns. */
  readonly plansPerMinute: number;
}
