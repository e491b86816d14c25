import { errorMessage } from '../../pkg/base/errors.ts';
import { collectYoungGeneration } from '../../pkg/base/memory/heap.ts';
import { collectStreamsWith } from '../../pkg/base/memory/streamed-bytes.ts';
import { OptionError } from '../../pkg/base/options.ts';

/** Runs a subcommand. An error is printed as one line, with exit code 1, or 2 for an invalid flag. */
export function runProgram(name: string, main: () => Promise<void>): void {
  // A small buffer keeps its whole pool alive, and watches and caches keep many. The default is 64 KiB.
  Buffer.poolSize = 8 * 1024;
  collectStreamsWith(collectYoungGeneration);
  // A closed pipe, as with `| head`, is not a failure unless the command has set an exit code.
  process.stdout.on('error', (err: NodeJS.ErrnoException) => process.exit(err.code === 'EPIPE' ? process.exitCode : 1));
  main().catch((err: unknown) => {
    process.stderr.write(`${name}: ${errorMessage(err)}\n`);
    process.exit(err instanceof OptionError ? 2 : 1);
  });
}
