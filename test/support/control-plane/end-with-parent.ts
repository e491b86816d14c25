import type { ChildProcess } from 'node:child_process';

const children = new Set<ChildProcess>();

function killAll(): void {
  for (const child of children) child.kill('SIGKILL');
}

/** Kills the child when this process exits, even on a signal. Otherwise it would keep its port. */
export function endWithParent<T extends ChildProcess>(child: T): T {
  if (children.size === 0 && process.listeners('exit').every((listener) => listener !== killAll)) {
    process.on('exit', killAll);
    for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const)
      process.once(signal, () => {
        killAll();
        process.kill(process.pid, signal);
      });
  }
  children.add(child);
  child.once('exit', () => children.delete(child));
  return child;
}
