import { editDistance } from '../base/edit-distance.ts';
import type { Command, CommandTable } from './command.ts';
import { Failure, usageFailure } from './failure.ts';
import { connectionFlags, globalFlags } from './flags/flag-sets.ts';
import type { FlagTable } from './flags/flag.ts';

export interface FoundCommand {
  /** The command path, such as ['create', 'deployment']. */
  readonly words: readonly string[];
  readonly command: Command;
  /** The remaining arguments, including flags that precede the command. */
  readonly rest: readonly string[];
}

/** Returns the index of the first positional argument before `--`, or -1 if there is none. */
function firstPositional(args: readonly string[], table: FlagTable): number {
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    if (arg === '--') return -1;
    if (!arg.startsWith('-') || arg === '-') return at;
    if (arg.includes('=')) continue;
    const flag = arg.startsWith('--')
      ? table[arg.slice(2)]
      : Object.values(table).find(({ short }) => arg.length === 2 && short === arg[1]);
    if (flag !== undefined && flag.impliedValue === undefined) at++;
  }
  return -1;
}

/** Separates the command path from the other arguments, as in `kubectl -n x create deployment web --image=a`. */
export function findCommand(args: readonly string[], commands: CommandTable): FoundCommand {
  let command: Command = { summary: '', flags: {}, commands };
  let words: readonly string[] = [];
  let rest = args;
  while (command.commands !== undefined) {
    const at = firstPositional(rest, { ...connectionFlags, ...globalFlags, ...command.flags });
    const arg = at < 0 ? undefined : rest[at];
    if (arg === undefined) break;
    const found = named(command.commands, arg);
    if (found === undefined) {
      if (words.length === 0) throw new Failure(unknownCommand(arg, commands));
      if (command.run === undefined)
        throw usageFailure(
          words.join(' '),
          `unknown command ${JSON.stringify(
            rest
              .slice(at)
              .filter((each) => !each.startsWith('-'))
              .join(' '),
          )}`,
        );
      break;
    }
    [words, command] = [[...words, found[0]], found[1]];
    rest = [...rest.slice(0, at), ...rest.slice(at + 1)];
  }
  return { words, command, rest };
}

export function named(commands: CommandTable, arg: string): readonly [string, Command] | undefined {
  return Object.entries(commands).find(([name, { aliases = [] }]) => name === arg || aliases.includes(arg));
}

function unknownCommand(arg: string, commands: CommandTable): string {
  const near = Object.keys(commands).filter(
    (name) => editDistance(arg.toLowerCase(), name) <= 2 || name.startsWith(arg),
  );
  const hint = near.length === 0 ? '' : `\n\nDid you mean this?\n${near.map((name) => `\t${name}\n`).join('')}`;
  return `error: unknown command ${JSON.stringify(arg)} for "kubectl"${hint}`;
}
