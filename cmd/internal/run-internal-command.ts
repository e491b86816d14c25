import { type Options, parseOptions } from '../../pkg/base/options.ts';
import { reportingClusterErrors } from '../cli/cluster-errors.ts';
import { internalFlags } from './internal-flags.ts';
import { coxswainVersion } from '../../pkg/base/coxswain-version.ts';

export async function runInternalCommand(
  command: (options: Options) => Promise<void>,
  argv: readonly string[],
): Promise<void> {
  const description = 'Runs a process that a cluster starts itself.';
  const options = parseOptions(
    { name: 'coxswain internal', version: coxswainVersion, description, rows: internalFlags, argumentsMax: Infinity },
    argv,
  );
  process.umask(0o022);
  await reportingClusterErrors(() => command(options));
}
