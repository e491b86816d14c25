import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** Runs a full collection, or with the option one of the young generation. */
type GarbageCollector = (options?: { readonly type: 'minor' }) => void;

/** Returns V8's function `gc`. It keeps a context of its own alive. */
export function garbageCollector(): GarbageCollector {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as GarbageCollector;
  setFlagsFromString('--no-expose-gc');
  return collect;
}
