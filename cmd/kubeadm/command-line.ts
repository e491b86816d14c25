import { goFlagError } from '../../pkg/base/flags/scan-flags.ts';
import { OptionError, parseOptions, scanOptions, type OptionRow } from '../../pkg/base/options.ts';
import { installedGitVersion } from '../../pkg/base/installed-version.ts';
import { allRows, commonRows, rowsOf, type OptionName } from '../../pkg/kubeadm/commands/options.ts';
import type { Invocation } from '../../pkg/kubeadm/commands/invocation.ts';

export interface KubeadmCommand {
  /** The command path, such as ['token', 'create']. */
  readonly commandPath: readonly string[];
  readonly description: string;
  /** Text that --help prints before the flags. */
  readonly details?: string;
  /** The positional arguments, as --help shows them. */
  readonly usage?: string;
  readonly argsMax: number;
  readonly flags: readonly OptionName[];
  readonly run: (invocation: Invocation) => Promise<void> | void;
}

interface Word {
  readonly index: number;
  readonly text: string;
}

interface Scan {
  readonly positional: readonly Word[];
  readonly given: readonly OptionRow[];
}

/** Separates flags and their values from positional arguments. */
function scan(argv: readonly string[]): Scan {
  const positional: Word[] = [];
  const given: OptionRow[] = [];
  for (const token of scanOptions(allRows, argv)) {
    const { index } = token;
    if (token.kind === 'argument') positional.push({ index, text: token.value });
    else if (token.kind === '--') positional.push(...token.rest.map((text, at) => ({ index: index + 1 + at, text })));
    else if (token.kind !== 'flag') throw new OptionError(goFlagError(token));
    else if (allRows.includes(token.flag.row)) given.push(token.flag.row);
  }
  return { positional, given };
}

const isPrefix = (commandPath: readonly string[], of: readonly string[]): boolean =>
  commandPath.every((word, index) => of[index] === word);

/** Returns the help text for a command group. */
function groupHelp(commands: readonly KubeadmCommand[], commandPath: readonly string[]): string {
  const below = commands.filter((command) => isPrefix(commandPath, command.commandPath));
  const width = Math.max(...below.map((command) => command.commandPath.join(' ').length)) + 2;
  const lines = below.map((command) => `  ${command.commandPath.join(' ').padEnd(width)}${command.description}`);
  return `usage: kubeadm ${[...commandPath, 'COMMAND'].join(' ')} [flags]\n\n${lines.join('\n')}\n\nUse "kubeadm COMMAND --help" for more information about a command.\n`;
}

export interface Found {
  readonly command: KubeadmCommand;
  readonly invocation: Invocation;
}

/** Returns the named command with its options, or the help text if the arguments ask for help on a command group. */
export function findKubeadmCommand(commands: readonly KubeadmCommand[], argv: readonly string[]): Found | string {
  const { positional, given } = scan(argv);
  const commandPath = positional.map(({ text }) => text);
  const command = [...commands]
    .sort((a, b) => b.commandPath.length - a.commandPath.length)
    .find((candidate) => isPrefix(candidate.commandPath, commandPath));
  if (command === undefined) {
    const known = commandPath.filter((_, index) =>
      commands.some((row) => isPrefix(commandPath.slice(0, index + 1), row.commandPath)),
    );
    const wrong = commandPath[known.length];
    if (wrong === undefined && (commandPath.length === 0 || argv.includes('--help') || argv.includes('-h')))
      return groupHelp(commands, commandPath);
    const below = commands
      .filter((row) => isPrefix(known, row.commandPath))
      .map((row) => row.commandPath[known.length]);
    throw new OptionError(
      wrong === undefined
        ? `missing subcommand; "${commandPath.at(-1)}" is not meant to be run on its own; valid subcommands: ${[...new Set(below)].join(', ')}`
        : `unknown command "${wrong}" for "${['kubeadm', ...known].join(' ')}"; valid subcommands: ${[...new Set(below)].join(', ')}`,
    );
  }
  const path = `kubeadm ${command.commandPath.join(' ')}`;
  const rows = [...rowsOf(command.flags), ...commonRows];
  const foreign = given.find(({ name }) => !rows.some((row) => row.name === name));
  if (foreign !== undefined) throw new OptionError(`unknown flag: --${foreign.name}; run "${path} --help" for usage`);
  const args = commandPath.slice(command.commandPath.length);
  if (args.length > command.argsMax) throw new OptionError(`unknown argument "${args[command.argsMax]}" for "${path}"`);
  // parseOptions prints the help and exits the process.
  if (command.details !== undefined && (argv.includes('--help') || argv.includes('-h')))
    process.stdout.write(`${command.details}\n`);
  const named = new Set(positional.slice(0, command.commandPath.length).map(({ index }) => index));
  const options = parseOptions(
    {
      name: path,
      version: installedGitVersion(),
      description: command.description,
      rows,
      argumentsMax: command.argsMax,
      ...(command.usage !== undefined && { usage: `${command.usage} [flags]` }),
    },
    argv.filter((_, index) => !named.has(index)),
  );
  return { command, invocation: { options, args, given: given.map(({ name }) => name) } };
}
