import { version } from '../../package.json';
import { parseOptions } from '../../pkg/base/options.ts';
import { reportingClusterErrors } from '../cli/cluster-errors.ts';
import { internalCommands } from './internal-commands.ts';
import { internalFlags } from './internal-flags.ts';

/** Runs a process that a cluster starts itself. The commands for users are aliases of those of the CLI. */
export async function main(argv: readonly string[]): Promise<void> {
  const [name = ''] = argv;
  const internal = Object.hasOwn(internalCommands, name) ? internalCommands[name] : undefined;
  if (internal === undefined) return (await import('../cli/cluster-aliases.ts')).runClusterAlias(argv);
  const description = 'Runs a process that a cluster starts itself.';
  const options = parseOptions({ name: 'coxswain cluster', version, description, rows: internalFlags }, argv);
  process.umask(0o022);
  await reportingClusterErrors(() => internal(options));
}
