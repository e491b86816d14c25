import { sleep, type Clock } from '../../base/clock.ts';

const pollMs = 5;
/** Fails a test whose condition never holds. It is generous for the sake of slow hosts. */
const deadlineMs = 60_000;

/** Polls until `condition` is true. Throws with `what` after a minute. */
export async function until(clock: Clock, what: string, condition: () => boolean | Promise<boolean>): Promise<void> {
  const startMs = clock.monotonicMs();
  while (!(await condition())) {
    if (clock.monotonicMs() - startMs > deadlineMs) throw new Error(`timed out waiting for: ${what}`);
    await sleep(clock, pollMs);
  }
}
