import { OptionError } from '../../pkg/base/option-error.ts';
import { internalCommands } from './internal-commands.ts';
import { runInternalCommand } from './run-internal-command.ts';

/** Runs `coxswain internal NAME`: a process that a cluster or a build script starts. */
export async function main(argv: readonly string[]): Promise<void> {
  const [name = ''] = argv;
  const command = Object.hasOwn(internalCommands, name) ? internalCommands[name] : undefined;
  if (command === undefined) throw new OptionError(`unknown process "${name}"`);
  await runInternalCommand(command, argv);
}
