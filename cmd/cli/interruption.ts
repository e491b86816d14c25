import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { lockHolderVariable } from '../../pkg/cluster/named/cluster-lock.ts';

/** Until the returned function is called, a signal runs `cleanUp` and ends the process, unless that returns 'ignore'. */
export function onInterruption(cleanUp: () => 'ignore' | undefined): () => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const handle = (signal: NodeJS.Signals): void => {
    if (cleanUp() !== 'ignore') process.exit(128 + constants.signals[signal]);
  };
  for (const signal of signals) process.on(signal, handle);
  return () => signals.forEach((signal) => process.off(signal, handle));
}

/** A signal from `kill` does not reach child processes, as Ctrl+C does. Linux only. */
function endChildren(): void {
  try {
    const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').match(/\d+/g) ?? [];
    for (const pid of children) process.kill(Number(pid), 'SIGTERM');
  } catch {
    // The deletion that follows ends the processes of the nodes anyway.
  }
}

/**
 * Deletes a cluster that this process is creating. The creation cannot be cancelled, so another process deletes while
 * this one is blocked, and borrows its lock.
 */
export function deleteUnfinished(name: string): void {
  endChildren();
  spawnSync(process.execPath, [...process.execArgv, process.argv[1] ?? '', 'delete', `--name=${name}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, [lockHolderVariable]: String(process.pid) },
  });
}
