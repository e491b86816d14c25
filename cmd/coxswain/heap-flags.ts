import { setFlagsFromString } from 'node:v8';

/**
 * Takes the sizes of the heap out of V8's flags, and returns what puts the growth of the heap back. V8 refuses code that
 * was compiled under other flags, that of node's own modules too, which then costs each start 50 ms more. The heap keeps
 * its sizes: V8 reads them when it makes the heap, and the growth at each collection.
 */
export function suspendHeapFlags(): () => void {
  const given = process.execArgv.filter((flag) =>
    /^--(max-semi-space-size|max-old-space-size|heap-growing-percent)=/.test(flag),
  );
  for (const flag of given) setFlagsFromString(flag.replace(/=.*/, '=0'));
  return () => {
    for (const flag of given) if (flag.startsWith('--heap-growing-percent')) setFlagsFromString(flag);
  };
}
