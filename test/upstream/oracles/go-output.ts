import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import type { Program } from './oracle.ts';

/** Runs Go programs one after another, and yields the lines that they print. Throws if one fails. */
export async function* goOutput(programs: readonly Program[], flags: readonly string[]): AsyncGenerator<string> {
  for (const { directory, args, env } of programs) {
    const go = spawn('go', ['run', ...args, ...flags], {
      cwd: directory,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    const exited = once(go, 'close');
    yield* createInterface(go.stdout);
    if ((await exited)[0] !== 0) throw new Error('the Go program failed');
  }
}
