import { setFlagsFromString } from 'node:v8';

/**
 * Clears V8's heap flags, and returns a function that restores the heap growth flag.
 *
 * V8 rejects a code cache that was written under different flags, including that of Node's own modules, which adds 50
 * ms to every start. The heap keeps its limits and its layout, because V8 reads them only when it creates the heap. It
 * reads the growth flag at each collection.
 */
export function suspendHeapFlags(): () => void {
  const given = process.execArgv.filter((flag) =>
    /^--(max-semi-space-size|initial-old-space-size|max-old-space-size|heap-growing-percent)=/.test(flag),
  );
  for (const flag of given) setFlagsFromString(flag.replace(/=.*/, '=0'));
  return () => {
    for (const flag of given) if (flag.startsWith('--heap-growing-percent')) setFlagsFromString(flag);
  };
}
