import { advice, type Advice, formatAdvice } from '../../pkg/base/advice.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';

/** Prints the cause and the fix of a ClusterError, and sets the exit code. */
export async function reportingClusterErrors(
  work: () => Promise<void>,
  format: (text: Advice) => string = formatAdvice,
): Promise<void> {
  try {
    await work();
  } catch (err) {
    if (!(err instanceof ClusterError)) throw err;
    process.stderr.write(format(advice`\nfailed: ${err.message}\nfix:    ${err.advice}\n`));
    process.exitCode = 1;
  }
}
