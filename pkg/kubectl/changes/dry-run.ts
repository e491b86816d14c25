import type { Call } from '../command.ts';
import { Failure } from '../failure.ts';
import { type Flags, truth } from '../flags/flags.ts';
import { logLine } from '../output/log-line.ts';
import type { Terminal } from '../terminal.ts';

/** `client` prints what would be sent; `server` sends it to be checked and not kept. */
export type DryRun = 'none' | 'client' | 'server';

/** What stands for the value when there is none. */
const alone = 'unchanged';

export function dryRunOf({ flags }: Pick<Call, 'flags'>): DryRun {
  const value = flags.text('dry-run', 'none');
  if (value === 'none' || value === 'client' || value === 'server') return value;
  const meaning = value === alone ? true : truth(value);
  if (meaning === undefined)
    throw new Failure(`error: Invalid dry-run value (${value}). Must be "none", "server", or "client".`);
  return meaning ? 'client' : 'none';
}

/** --dry-run took no value once. */
export function warnOfDryRun(flags: Flags, terminal: Terminal): void {
  const value = flags.text('dry-run', 'none');
  if (value !== alone && truth(value) === undefined) return;
  const shown = value === alone ? '--dry-run is deprecated' : `--dry-run=${value} is deprecated (boolean value)`;
  const message = `${shown} and can be replaced with --dry-run=${dryRunOf({ flags })}.`;
  terminal.err(logLine(terminal, 'W', 'helpers.go:731', message));
}

/** The rule for `rejectIf` of commands that have --local. */
export function localServerDryRun(call: Pick<Call, 'flags'>): readonly [boolean, string] {
  return [
    call.flags.on('local') && dryRunOf(call) === 'server',
    'cannot specify --local and --dry-run=server - did you mean --dry-run=client?',
  ];
}

/** What stands behind a result. */
export const dryRunNote: Readonly<Record<DryRun, string>> = {
  none: '',
  client: ' (dry run)',
  server: ' (server dry run)',
};
