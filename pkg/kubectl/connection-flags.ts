import { unlessThrown } from '../base/errors.ts';
import { commands } from './commands.ts';
import { Failure } from './failure.ts';
import { findCommand } from './find-command.ts';
import type { FlagTable } from './flags/flag.ts';
import { connectionFlags } from './flags/flag-sets.ts';
import { type Flags, parseFlags } from './flags/flags.ts';

/**
 * Extracts the flags that select a server and a user from anywhere before `--`. The process needs them to create its
 * terminal.
 */
export function splitConnectionFlags(args: readonly string[]): {
  readonly connection: Flags;
  readonly rest: readonly string[];
} {
  const table = withoutOwn(args);
  const own: string[] = [];
  const rest: string[] = [];
  const end = args.indexOf('--');
  const before = end < 0 ? args : args.slice(0, end);
  for (let at = 0; at < before.length; at++) {
    const arg = before[at] ?? '';
    const flag = flagOf(arg, table);
    if (flag === undefined) {
      rest.push(arg);
      continue;
    }
    own.push(arg);
    const next = before[at + 1];
    if (flag.impliedValue === undefined && !arg.includes('=') && next !== undefined) {
      own.push(next);
      at++;
    }
  }
  return { connection: parseFlags(own, connectionFlags, ''), rest: [...rest, ...(end < 0 ? [] : args.slice(end))] };
}

/** A command's own flags take precedence: in `create rolebinding --user=a`, the user is a subject. */
function withoutOwn(args: readonly string[]): FlagTable {
  const own = ownFlags(args);
  return Object.fromEntries(Object.entries(connectionFlags).filter(([name]) => !Object.hasOwn(own, name)));
}

function ownFlags(args: readonly string[]): FlagTable {
  return unlessThrown(Failure, () => findCommand(args, commands).command.flags) ?? {};
}

function flagOf(arg: string, table: FlagTable): FlagTable[string] | undefined {
  if (arg.startsWith('--')) {
    const name = arg.slice(2).split('=')[0] ?? '';
    return Object.hasOwn(table, name) ? table[name] : undefined;
  }
  return Object.values(table).find(
    ({ short }) => short !== undefined && (arg === `-${short}` || arg.startsWith(`-${short}=`)),
  );
}
