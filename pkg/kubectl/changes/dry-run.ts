import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { goBoolean } from '../../base/flags/scan-flags.ts';
import type { Flags } from '../flags/flags.ts';
import { logLine } from '../output/log-line.ts';

/** `client` only prints the object. `server` sends it for validation without persisting it. */
export type DryRun = 'none' | 'client' | 'server';

/** The value of a bare --dry-run. */
const bare = 'unchanged';
const warned = new WeakSet<Flags>();

/**
 * Parses --dry-run. As in upstream, a deprecated value causes a warning at the point where a command first reads it.
 */
export function dryRunOf({ flags, terminal }: Pick<Call, 'flags' | 'terminal'>): DryRun {
  const value = flags.text('dry-run', 'none');
  if (value === 'none' || value === 'client' || value === 'server') return value;
  const enabled = value === bare ? true : goBoolean(value);
  if (enabled === undefined)
    throw new Failure(`error: Invalid dry-run value (${value}). Must be "none", "server", or "client".`);
  const strategy = enabled ? 'client' : 'none';
  if (!warned.has(flags)) {
    warned.add(flags);
    const shown = value === bare ? '--dry-run is deprecated' : `--dry-run=${value} is deprecated (boolean value)`;
    terminal.err(logLine(terminal, 'W', 'helpers.go:731', `${shown} and can be replaced with --dry-run=${strategy}.`));
  }
  return strategy;
}

/** Returns the `rejectIf` rule for commands that have --local. */
export function localServerDryRun(call: Call): readonly [boolean, string] {
  return [
    call.flags.on('local') && dryRunOf(call) === 'server',
    'cannot specify --local and --dry-run=server - did you mean --dry-run=client?',
  ];
}

/** The suffix of a result line. */
export const dryRunNote: Readonly<Record<DryRun, string>> = {
  none: '',
  client: ' (dry run)',
  server: ' (server dry run)',
};
