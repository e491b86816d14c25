import type { Command, CommandTable } from './command.ts';
import type { Flag, FlagTable } from './flags/flag.ts';
import { globalFlags } from './flags/flag-sets.ts';

/** The number of spaces after the longest command name. */
const nameGap = 3;

function listText(table: CommandTable, width: number): string {
  return Object.entries(table)
    .map(([word, { summary }]) => `  ${word.padEnd(width)}${summary}\n`)
    .join('');
}

const widthOf = (...tables: readonly CommandTable[]): number =>
  Math.max(...tables.flatMap((table) => Object.keys(table).map((word) => word.length))) + nameGap;

const moreHelp = (name: string): string => `Use "${name} <command> --help" for more information about a given command.
Use "kubectl options" for a list of global command-line options (applies to all commands).
`;

/** Returns the output of `kubectl --help`. */
export function mainHelpText(groups: Readonly<Record<string, CommandTable>>): string {
  const width = widthOf(...Object.values(groups));
  const lists = Object.entries(groups).map(([title, table]) => `${title}:\n${listText(table, width)}\n`);
  return `kubectl controls the Kubernetes cluster manager.

 Find more information at: https://kubernetes.io/docs/reference/kubectl/

${lists.join('')}Usage:
  kubectl [flags] [options]

${moreHelp('kubectl')}`;
}

/** Returns the output of `--help` for one command. */
export function helpText(name: string, { summary, usage = '', commands, flags }: Command): string {
  const start = `${summary}.\n\n`;
  const lines = (table: FlagTable): string => Object.entries(table).map(flagLine).join('');
  const own = Object.keys(flags).length === 0 ? '' : `Options:\n${lines(flags)}\n`;
  if (commands !== undefined)
    return `${start}Available Commands:
${listText(commands, widthOf(commands))}
${own}Usage:
  kubectl ${name} ${usage === '' ? 'SUBCOMMAND' : usage} [options]

${moreHelp(`kubectl ${name}`)}`;
  return `${start}${own}Options of all commands:
${lines(globalFlags)}
Usage:
  ${['kubectl', name, usage, '[options]'].filter((part) => part !== '').join(' ')}
`;
}

const values: Readonly<Record<Flag['type'], string>> = {
  bool: '',
  text: '=TEXT',
  int: '=NUMBER',
  duration: '=DURATION',
  list: '=A,B',
  many: '=TEXT ...',
};

function flagLine([name, { short, type }]: readonly [string, Flag]): string {
  return `  ${short === undefined ? '    ' : `-${short}, `}--${name}${values[type]}\n`;
}
