import type { Writable } from 'node:stream';

/** The shell's exit code for a process that SIGPIPE terminated. */
const brokenPipeCode = 141;

/**
 * A program exits when the reader of its output leaves, as with `| head`, and by default that is a success. Call this
 * before running a remote command, whose result is then unknown.
 */
export function failOnBrokenPipe(output: Writable): void {
  output.prependOnceListener('error', () => {
    process.exitCode = brokenPipeCode;
  });
}
