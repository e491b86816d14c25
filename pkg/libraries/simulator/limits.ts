/** Simulated containers run in the control plane's process, so a runaway script must not exhaust it. */

import { CommandError } from './command-error.ts';

/** A command exceeded a limit of the simulator. */
export class LimitError extends CommandError {}

/** Maximum length of a file, variable, command output or pipe buffer. */
export const textCharsMax = 8 * 1024 * 1024;

/** Limits of a container's log. The oldest lines are dropped first. */
export const logLinesMax = 10_000;
export const logCharsMax = 2 * 1024 * 1024;

/** Maximum number of concurrent commands in a container, nested or in the background. */
export const runningCommandsMax = 500;

/** A container yields to the event loop after this many commands. */
export const commandsPerPause = 5000;

/** Returns the text, or throws if it exceeds `textCharsMax`. */
export function assertWithinLimit(text: string): string {
  if (text.length > textCharsMax) throw new LimitError('out of memory');
  return text;
}
