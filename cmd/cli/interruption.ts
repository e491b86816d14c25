import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { lockHolderVariable } from '../../pkg/cluster/lifecycle/cluster-lock.ts';

/**
 * Runs `cleanUp` on a termination signal, then exits unless it returned 'ignore'. Returns a function that removes the
 * handlers.
 */
export function onInterruption(cleanUp: () => 'ignore' | undefined): () => void {
  const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  const handle = (signal: NodeJS.Signals): void => {
    if (cleanUp() !== 'ignore') process.exit(128 + constants.signals[signal]);
  };
  for (const signal of signals) process.on(signal, handle);
  return () => signals.forEach((signal) => process.off(signal, handle));
}

/** Terminates child processes, which a signal from `kill` does not reach, unlike Ctrl+C. Linux only. */
function endChildren(): void {
  try {
    const children = readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8').match(/\d+/g) ?? [];
    for (const pid of children) process.kill(Number(pid), 'SIGTERM');
  } catch {
    // The deletion that follows terminates the nodes' processes anyway.
  }
}

/**
 * Deletes the cluster that this process is creating. Creation cannot be cancelled, so this process blocks while a child
 * process borrows its lock and deletes the cluster.
 */
export function deleteUnfinished(name: string): void {
  endChildren();
  spawnSync(process.execPath, [...process.execArgv, process.argv[1] ?? '', 'delete', `--name=${name}`], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, [lockHolderVariable]: String(process.pid) },
  });
}
