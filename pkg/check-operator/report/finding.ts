import type { JsonObject } from '../../base/json.ts';

export interface Finding {
  readonly kind: 'write-loop' | 'forbidden' | 'left-behind' | 'operator-exit' | 'fault';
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

/** The result of a check. `--output json` prints it as it is. */
export interface Report {
  readonly steps: number;
  /** The number of the operator's writes in the first reference run. */
  readonly writes: number;
  readonly plans: readonly { readonly id: string; readonly outcome: PlanOutcome }[];
  readonly findings: readonly Finding[];
  readonly notes: readonly string[];
  readonly seconds: number;
  /** The rate of the first pass over the plans, without reference runs and reruns. */
  readonly plansPerMinute: number;
}
