import { wrapText } from '../../pkg/base/wrap-text.ts';
import { components, tools } from '../coxswain/subcommands.ts';
import type { CommandRow, FlagRow } from './command-line.ts';
import { type CommandName, imageGroup, isCommand } from './command-names.ts';
import { commands } from './commands.ts';

const width = 100;

export function twoColumns(rows: readonly (readonly [string, string])[], left = 0): string {
  const indent = Math.max(left, ...rows.map(([first]) => first.length)) + 4;
  return rows.map(([first, second]) => `${`  ${first}`.padEnd(indent)}${wrapText(second, indent, width)}\n`).join('');
}

export function flagSyntax({ name, short, value, bare }: FlagRow): string {
  const placeholder = value === undefined ? '' : bare === undefined ? ` ${value}` : `[=${value}]`;
  return `${short === undefined ? '' : `-${short}, `}--${name}${placeholder}`;
}

export function flagDescription({ description, repeats }: FlagRow): string {
  return repeats === true ? `${description} Repeatable.` : description;
}

export function visibleFlags(command: Pick<CommandRow, 'flags'>): readonly FlagRow[] {
  return command.flags.filter(({ hidden }) => hidden !== true);
}

export function usageLine(name: string, { usage, flags }: CommandRow): string {
  return ['coxswain', name, ...(flags.length === 0 ? [] : ['[flags]']), ...(usage === undefined ? [] : [usage])].join(
    ' ',
  );
}

function flagsHelp(flags: readonly FlagRow[]): string {
  const syntax = (flag: FlagRow): string => `${flag.short === undefined ? '    ' : ''}${flagSyntax(flag)}`;
  return twoColumns(flags.map((flag) => [syntax(flag), flagDescription(flag)]));
}

function isCommon({ commonFlags }: CommandRow, { name }: FlagRow): boolean {
  return commonFlags?.includes(name) ?? true;
}

function otherFlags(command: CommandRow): readonly FlagRow[] {
  return visibleFlags(command).filter((flag) => !isCommon(command, flag));
}

export function commandHelp(name: string, command: CommandRow, showsAll = false): string {
  const common = visibleFlags(command).filter((flag) => isCommon(command, flag));
  const others = otherFlags(command);
  const parts = [
    `${wrapText(`${command.summary}. ${command.details ?? ''}`.trim(), 0, width)}\n`,
    `Usage: ${usageLine(name, command)}\n`,
  ];
  if (common.length > 0) parts.push(`Flags:\n${flagsHelp(common)}`);
  if (others.length > 0) {
    const hint = `Run "coxswain help --all ${name}" for ${others.length} more flags.\n`;
    parts.push(showsAll ? `Other flags:\n${flagsHelp(others)}` : hint);
  }
  return parts.join('\n');
}

const selectionRule =
  'A command takes the cluster that you name, or else that of the current context, or else your only one. A command that loses data never chooses among several, and never against the current context.';

const title = 'Coxswain runs Kubernetes clusters on this host.\n\nUsage: coxswain COMMAND [flags] [NAME]\n';
const nameWidth = 14;

const dailyCommands: Readonly<Record<string, readonly (CommandName | keyof typeof tools)[]>> = {
  'Manage clusters': ['create', 'list', 'status', 'stop', 'start', 'delete'],
  'Run your software': ['kubectl', 'load', 'image build', 'url', 'dashboard'],
  'Test it': ['checkpoint', 'rollback'],
  'Find a fault': ['diagnose', 'logs', 'shell', 'doctor'],
};

export function overview(): string {
  const groups = Object.entries(dailyCommands).map(([group, names]) => {
    const rows = names.map((name) => [name, isCommand(name) ? commands[name].summary : tools[name]] as const);
    return `${group}:\n${twoColumns(rows, nameWidth)}`;
  });
  const hint = 'Run "coxswain COMMAND --help" for its flags, and "coxswain help --all" for all commands.\n';
  return [title, ...groups, hint].join('\n');
}

export function fullOverview(): string {
  const byGroup = Map.groupBy(Object.entries<CommandRow>(commands), ([, { group }]) => group);
  const groups = [...byGroup].map(([group, members]) => {
    const rows = members.map(([name, { summary }]) => [name, summary] as const);
    return `${group}:\n${twoColumns(rows, nameWidth)}`;
  });
  return [
    title,
    ...groups,
    `Tools:\n${twoColumns(Object.entries(tools), nameWidth)}`,
    `Components:\n  ${wrapText(Object.keys(components).join(', '), 2, width)}\n`,
    `Other flags of create:\n${flagsHelp(otherFlags(commands.create))}`,
    `${wrapText(`NAME can also be the path of a state directory. ${selectionRule}`, 0, width)}\n`,
    'Run "coxswain COMMAND --help" for the flags of a command.\n',
  ].join('\n');
}

export function imageHelp(): string {
  const rows = Object.entries(commands)
    .filter(([name]) => name.startsWith(`${imageGroup} `))
    .map(([name, { summary }]) => [name.slice(imageGroup.length + 1), summary] as const);
  return [
    `Manages the images of a cluster.\n\nUsage: coxswain ${imageGroup} COMMAND [flags]\n`,
    `Commands:\n${twoColumns([['load', commands.load.summary], ...rows])}`,
    `Run "coxswain ${imageGroup} COMMAND --help" for the flags of a command.\n`,
  ].join('\n');
}

export function componentsHelp(): string {
  return `Usage: coxswain COMPONENT [flags]\n\n${twoColumns(Object.entries(components))}\nRun "coxswain COMPONENT --help" for its flags.\n`;
}
