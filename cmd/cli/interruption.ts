import { constants } from 'node:os';
import { repeatedSignalMs } from '../../pkg/cluster/modes/shutdown/shut-down.ts';

const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** Gets the exit code that the signal calls for. */
type Listener = (exitCode: number) => void;

const listeners: Listener[] = [];
const dispatch = (signal: NodeJS.Signals): void => listeners.at(-1)?.(128 + constants.signals[signal]);

/**
 * Calls `listener` instead of exiting on a termination signal. Only the latest listener is called. Returns a function
 * that removes it.
 */
export function onInterruption(listener: Listener): () => void {
  if (listeners.push(listener) === 1) for (const signal of signals) process.on(signal, dispatch);
  return () => {
    listeners.splice(listeners.indexOf(listener), 1);
    if (listeners.length === 0) for (const signal of signals) process.off(signal, dispatch);
  };
}

/** Aborts `controller` on a termination signal, and exits when `work` has cleaned up, or at a second signal. */
export async function interruptibly<T>(controller: AbortController, work: () => Promise<T>): Promise<T> {
  let first: { readonly exitCode: number; readonly atMs: number } | undefined;
  const release = onInterruption((exitCode) => {
    if (first === undefined) process.stderr.write('\nInterrupted; cleaning up. To exit now, press Ctrl+C again.\n');
    first ??= { exitCode, atMs: performance.now() };
    if (performance.now() - first.atMs > repeatedSignalMs) process.exit(exitCode);
    controller.abort(new Error('interrupted'));
  });
  try {
    return await work();
  } catch (err) {
    if (first !== undefined) process.exit(first.exitCode);
    throw err;
  } finally {
    release();
  }
}
