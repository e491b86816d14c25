import { spawn } from 'node:child_process';
import { once } from 'node:events';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import type { CommandContext } from '../command.ts';

export interface JobResult {
  readonly hasSucceeded: boolean;
  readonly output: string;
}

/** Runs deploy/node/services/job.sh. It has its own session, so that an interruption cannot leave a restart half done. */
export async function runJob(context: CommandContext, name: string, ...job: readonly string[]): Promise<JobResult> {
  const child = spawn(path.join(context.scripts, 'services/job.sh'), job, {
    cwd: '/',
    env: { ...process.env, UNIT: name },
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const [output, errors] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  if (errors !== '') context.printError(errors.trimEnd());
  return { hasSucceeded: child.exitCode === 0, output };
}
