import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--allow-natives-syntax');
/**
 * Runs all promise reactions that are due, and those that they cause, before it returns: a whole run then is one
 * synchronous call, ten times as fast as a turn of the event loop for each step. Works only outside of a microtask; see
 * `outsideMicrotasks`.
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
