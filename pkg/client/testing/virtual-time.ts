import { setImmediate as nextTurn } from 'node:timers/promises';
import type { VirtualClock } from '../../base/clock.ts';
import { isAccessingFiles } from './file-access.ts';

/** After this many turns of the event loop without file access, all pending work is considered done. */
const quietTurns = 5;

/**
 * Resolves when all work that does not need time to pass is done: promises and file access. Pending socket I/O is not
 * detected; tests with virtual time use `MemoryTransport`.
 */
export async function settled(): Promise<void> {
  for (let quiet = 0; quiet < quietTurns;) {
    await nextTurn();
    quiet = isAccessingFiles() ? 0 : quiet + 1;
  }
}

/** Advances the clock by `seconds`, one timer at a time, and waits until the work that each timer starts is done. */
export async function advanceSeconds(clock: VirtualClock, seconds: number): Promise<void> {
  await clock.advanceAsync(seconds * 1000, settled);
}
