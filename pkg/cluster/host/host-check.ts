import type { Advice } from '../../base/advice.ts';
import { shellQuote } from '../../base/shell/quote.ts';

/** The result of checking one requirement of a driver. `coxswain doctor` prints these. */
export interface HostCheck {
  /** The name of the check, such as "user namespaces". */
  readonly name: string;
  /** `failed`: the driver cannot start a cluster. `warning`: it can, but a feature is missing. */
  readonly status: 'ok' | 'warning' | 'failed';
  /** The result, in one line. */
  readonly detail: string;
  /** The suggested fix for a warning or a failure. */
  readonly fix?: Advice;
  /** A shell command that root can run to remove the cause of a warning. */
  readonly rootCommand?: string | undefined;
}

/** Whether a driver with these results can start a cluster. */
export function isUsable(checks: readonly HostCheck[]): boolean {
  return checks.every(({ status }) => status !== 'failed');
}

/** Returns one command that fixes all warnings that a command can fix. */
export function fixCommand(checks: readonly HostCheck[]): string | undefined {
  const commands = checks.flatMap(({ rootCommand }) => rootCommand ?? []);
  return commands.length === 0 ? undefined : `sudo sh -c ${shellQuote(commands.join('; '))}`;
}
