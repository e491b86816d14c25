import { stepNames, type Plan, type StepName } from './plan.ts';

/** Does the work of a plan. */
export interface PlanExecutor {
  readonly steps: Readonly<Record<StepName, () => Promise<void>>>;
  /** Deletes the cluster that the plan was creating, and returns the error to report. */
  deleteCluster(cause: unknown): Promise<unknown>;
}

/**
 * Runs the steps in order. A step that can take long watches the signal too, and has ended before the cleanup begins.
 * There is one cleanup rule: after a failure or an interruption, the cluster is deleted if the plan says so.
 */
export async function runPlan(
  plan: Pick<Plan, 'onFailure'>,
  executor: PlanExecutor,
  signal?: AbortSignal,
): Promise<void> {
  try {
    for (const name of stepNames) {
      signal?.throwIfAborted();
      await executor.steps[name]();
    }
  } catch (err) {
    // Ctrl+C also reaches child processes, whose failure is then not the cause.
    const cause: unknown = signal?.aborted === true ? signal.reason : err;
    throw plan.onFailure === 'delete' ? await executor.deleteCluster(cause) : cause;
  }
}
