import { wrapText } from '../../pkg/base/wrap-text.ts';
import { components, tools } from '../coxswain/subcommands.ts';
import type { CommandRow, FlagRow } from './command-line.ts';
import { imageGroup } from './command-names.ts';
import { commands } from './commands.ts';

const width = 100;

/** Wraps text, indenting every line but the first by `indent` spaces. */
export function wrapped(text: string, indent: number, columns = width): string {
  return wrapText(text, indent, columns);
}

export function twoColumns(rows: readonly (readonly [string, string])[], left = 0): string {
  const indent = Math.max(left, ...rows.map(([first]) => first.length)) + 4;
  return rows.map(([first, second]) => `${`  ${first}`.padEnd(indent)}${wrapped(second, indent)}\n`).join('');
}

export function flagSyntax({ name, short, value, bare }: FlagRow): string {
  const placeholder = value === undefined ? '' : bare === undefined ? ` ${value}` : `[=${value}]`;
  return `${short === undefined ? '' : `-${short}, `}--${name}${placeholder}`;
}

export function flagDescription({ description, repeats }: FlagRow): string {
  return repeats === true ? `${description} Repeatable.` : description;
}

export function visibleFlags(command: CommandRow): readonly FlagRow[] {
  return command.flags.filter(({ hidden }) => hidden !== true);
}

export function usageLine(name: string, { usage, flags }: CommandRow): string {
  return ['coxswain', name, ...(flags.length === 0 ? [] : ['[flags]']), ...(usage === undefined ? [] : [usage])].join(
    ' ',
  );
}

function flagsHelp(command: CommandRow): string {
  const syntax = (flag: FlagRow): string => `${flag.short === undefined ? '    ' : ''}${flagSyntax(flag)}`;
  return twoColumns(visibleFlags(command).map((flag) => [syntax(flag), flagDescription(flag)]));
}

export function commandHelp(name: string, command: CommandRow): string {
  const about = wrapped(`${command.summary}. ${command.details ?? ''}`.trim(), 0);
  const flags = flagsHelp(command);
  return `${about}\n\nUsage: ${usageLine(name, command)}\n${flags === '' ? '' : `\nFlags:\n${flags}`}`;
}

export const selectionRule =
  'A command takes the cluster that you name, or else that of the current context, or else your only one. A command that loses data never chooses among several, and never against the current context.';

export function overview(): string {
  const rows: readonly (readonly [string, CommandRow])[] = Object.entries(commands);
  const groups = [...new Set(rows.map(([, { group }]) => group))].map((group) => {
    const own = rows.filter(([, row]) => row.group === group).map(([name, row]) => [name, row.summary] as const);
    return `${group}:\n${twoColumns(own, 14)}`;
  });
  return [
    'Coxswain runs Kubernetes clusters on this host.\n\nUsage: coxswain COMMAND [flags] [NAME]\n',
    ...groups,
    `Tools:\n${twoColumns(Object.entries(tools), 14)}`,
    `Components:\n  ${wrapped(Object.keys(components).join(', '), 2)}\n`,
    `${wrapped(`NAME can also be the path of a state directory. ${selectionRule}`, 0)}\n`,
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
