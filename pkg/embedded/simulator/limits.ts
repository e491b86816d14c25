/** Simulated containers run in the control plane's process, so a runaway script must not exhaust it. */

/** The longest file, variable, command output or unread content of a pipe. */
export const textCharsMax = 8 * 1024 * 1024;

/** What is kept of one container's log. The oldest lines go first. */
export const logLinesMax = 10_000;
export const logCharsMax = 2 * 1024 * 1024;

/** The commands that one container runs at once, nested or in the background. */
export const runningCommandsMax = 500;

/** After so many commands a container pauses, so that others run. */
export const commandsPerPause = 5000;

/** Returns the text, or throws if it is too long to keep. */
export function withinLimit(text: string): string {
  if (text.length > textCharsMax) throw new Error('out of memory');
  return text;
}
