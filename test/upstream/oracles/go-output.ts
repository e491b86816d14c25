import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Program } from './oracle.ts';

/** This includes the download and the build. oracle/oracle.go has a much shorter limit for each case. */
const programLimitMs = 30 * 60_000;

/** Runs Go programs one after another, and yields the lines that they print. Throws if one fails or takes too long. */
export async function* goOutput(
  programs: readonly Program[],
  flags: readonly string[],
  limitMs = programLimitMs,
): AsyncGenerator<string> {
  for (const { directory, args, env } of programs) {
    const go = spawn('go', ['run', ...args, ...flags], {
      cwd: directory,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const command = go.spawnargs.join(' ');
    const signal = AbortSignal.timeout(limitMs);
    const exited = Promise.race([once(go, 'close'), once(signal, 'abort')]);
    try {
      yield* createInterface({ input: go.stdout, signal });
      const [code] = await exited;
      if (signal.aborted)
        throw new Error(`"${command}" took more than ${limitMs / 1000} s; lower COUNT if it is large`);
      if (code !== 0) throw new Error(`"${command}" failed`);
    } finally {
      // "go run" passes no signal on. Its program ends when it writes to the closed pipe.
      go.kill();
      go.stdout.destroy();
    }
  }
}
