/**
 * The build makes the package's libraries use these instead of the globals of the same names, which a test can replace
 * with fake timers. Jest gives a test its own global object, and Vitest replaces them after the import.
 */
import { runInThisContext } from 'node:vm';

const real = runInThisContext('globalThis') as typeof globalThis;

export const { setTimeout, clearTimeout, setInterval, clearInterval, setImmediate, clearImmediate } = real;
export const { queueMicrotask, performance, Date } = real;

const nextTick = real.process.nextTick.bind(real.process);
export { nextTick as 'process.nextTick' };
