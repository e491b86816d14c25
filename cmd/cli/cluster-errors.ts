import { ClusterError } from '../../pkg/cluster-model/contracts/cluster-error.ts';

/** Prints the cause and the fix of a ClusterError, and sets the exit code. */
export async function reportingClusterErrors(
  work: () => Promise<void>,
  rewrite = (text: string): string => text,
): Promise<void> {
  try {
    await work();
  } catch (err) {
    if (!(err instanceof ClusterError)) throw err;
    process.stderr.write(rewrite(`\nfailed: ${err.message}\nfix:    ${err.fix}\n`));
    process.exitCode = 1;
  }
}
