import { errorMessage } from '../../base/errors.ts';
import type { StartedCluster } from '../backends/backend.ts';
import { ClusterError, isNodeFailure } from '../contracts/cluster-error.ts';
import { hasRecord } from '../state/cluster-record.ts';
import { startedOf, steps, type PlanRun } from './steps.ts';

/**
 * Runs the steps in order. A step that can take long watches the signal too, and has ended before the cleanup begins.
 * There is one cleanup rule: after a failure or an interruption, `remove` deletes the cluster if the plan says so.
 */
export async function runPlan(run: PlanRun, remove: () => Promise<void>): Promise<StartedCluster> {
  const { signal, print } = run.host;
  try {
    for (const step of Object.values(steps)) {
      signal?.throwIfAborted();
      await step(run);
    }
    return startedOf(run);
  } catch (err) {
    // Ctrl+C also reaches child processes, whose failure is then not the cause.
    const cause: unknown = signal?.aborted === true ? signal.reason : err;
    if (run.plan.onFailure === 'keep') throw cause;
    const hadNodes = hasRecord(run.stateDirectory);
    await remove().catch((failure: unknown) => print(`Cannot remove the incomplete cluster: ${errorMessage(failure)}`));
    if (!isNodeFailure(cause) || !hadNodes) throw cause;
    const fix = `${cause.fix}\n        The incomplete cluster was deleted. To inspect it, create it again with --retain.`;
    throw new ClusterError(cause.code, cause.message, fix, { cause });
  }
}
