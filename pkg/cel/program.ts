import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import type { CelType } from './types.ts';
import { type CelValue, type Outcome } from './values.ts';

/** A range of estimated costs. `max` is capped at 2^64-1 and never infinite, as in upstream. */
export interface CostEstimate {
  readonly min: number;
  readonly max: number;
}

export interface EvaluateOptions {
  /** The cost at which evaluation stops with code `cost`. Absent: no limit. */
  readonly costLimit?: number;
  /** Gets the steps of work (see base/work.ts) of an evaluation with a cost limit. */
  readonly meter?: { steps?: number };
}

/** A compiled expression: immutable, reusable, and without state between evaluations. */
export interface Program {
  readonly source: string;
  readonly resultType: CelType;
  /** Reports whether the expression reads a variable, such as `oldSelf`. */
  usesVariable(name: string): boolean;
  /** Estimates the cost for the sizes that the declared types of the variables allow. The default version is 1.36. */
  estimateCost(version?: KubernetesVersion): CostEstimate;
  /**
   * Evaluates the expression. Bindings are CEL values, for example from `toCel`. Throws CelError `runtime` or `cost`;
   * use `tryEvaluate` to get the cost of a failed evaluation.
   */
  evaluate(bindings: Readonly<Record<string, Outcome>>, options?: EvaluateOptions): CelValue;
  /** Evaluates the expression and returns errors instead of throwing them, always with the cost. */
  tryEvaluate(bindings: Readonly<Record<string, Outcome>>, options?: EvaluateOptions): EvaluationOutcome;
}

export type EvaluationOutcome =
  | { readonly kind: 'value'; readonly value: CelValue; readonly cost: number }
  | {
      readonly kind: 'error';
      readonly code: 'runtime' | 'cost';
      readonly message: string;
      readonly cost: number;
      readonly isMissingKey?: true;
    };
