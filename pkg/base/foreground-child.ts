import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { constants } from 'node:os';

const forwardedSignals = ['SIGTERM', 'SIGHUP'] as const;

/** Waits for a child that has this process's terminal, and returns its exit code. Rejects if it cannot be started. */
export async function waitForForegroundChild(child: ChildProcess): Promise<number> {
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal);
  // The terminal sends SIGINT to the child too, which decides whether to exit.
  const ignore = (): void => undefined;
  process.on('SIGINT', ignore);
  for (const signal of forwardedSignals) process.on(signal, forward);
  try {
    const [code, signal] = (await once(child, 'exit')) as [number, null] | [null, NodeJS.Signals];
    return code === null ? 128 + constants.signals[signal] : code;
  } finally {
    process.off('SIGINT', ignore);
    for (const signal of forwardedSignals) process.off(signal, forward);
  }
}
