/** A missing value is undefined. */
export type Difference = readonly [pointer: string, expected: unknown, got: unknown];

export interface StepResult {
  readonly id?: string | undefined;
  readonly what?: string;
  readonly ok: boolean;
  readonly diff?: readonly Difference[];
}

export interface ScenarioResult {
  readonly name: string;
  readonly area: string;
  readonly ok: boolean;
  /** Why the scenario ended early. */
  readonly error?: string | undefined;
  readonly steps: readonly StepResult[];
}

export interface ReplayResult {
  readonly mode: string;
  readonly results: readonly ScenarioResult[];
}

export function stepResult(id: string | undefined, what: string, diff: readonly Difference[]): StepResult {
  return { id, what, ok: diff.length === 0, diff };
}

export function scenarioResult(
  { name, area }: { readonly name: string; readonly area: string },
  steps: readonly StepResult[],
  error?: string,
): ScenarioResult {
  return { name, area, ok: error === undefined && steps.every((step) => step.ok), error, steps };
}
