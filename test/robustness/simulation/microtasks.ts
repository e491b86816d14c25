import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--allow-natives-syntax');
/**
 * Synchronously runs all pending microtasks. This makes a whole run one synchronous call, which is ten times faster
 * than one event-loop turn per step. It works only outside of a microtask: see `outsideMicrotasks`.
 */
export const drainMicrotasks = new Function('%PerformMicrotaskCheckpoint()') as () => void;

const setImmediateOfNode = globalThis.setImmediate;

/** Calls `work` from the event loop itself. */
export function outsideMicrotasks<T>(work: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    setImmediateOfNode(() => {
      try {
        resolve(work());
      } catch (cause) {
        reject(cause as Error);
      }
    });
  });
}
