import { TransientMap } from '../../base/collections/transient-map.ts';
import { sleep, type Clock } from '../../base/clock.ts';

/** How long a stopping member waits for pending calls to complete. */
const drainMaxMs = 1000;
/** How long it then waits for their responses to be sent. */
const flushMaxMs = 200;
const pollMs = 5;

/** The functions that reject a pending call, keyed by an object that belongs to the call. */
export type RejectCall = TransientMap<object, () => void>;

/** Tracks the unary calls that are in progress. */
export class PendingCalls {
  /** Calls that complete without waiting for other clients. */
  readonly independent: RejectCall = new TransientMap();
  /** Calls that wait for another client, possibly forever. */
  readonly waiting: RejectCall = new TransientMap();

  /** Returns the map that calls of `method` belong to. */
  kindOf(method: string): RejectCall {
    return method === 'Lock' || method === 'Campaign' ? this.waiting : this.independent;
  }

  /**
   * Resolves when all calls have completed, and rejects those that take too long. `unsent` returns the number of
   * response bytes that are not sent yet.
   */
  async drain(clock: Clock, unsent: () => number): Promise<void> {
    await until(clock, drainMaxMs, () => this.independent.size === 0);
    for (const calls of [this.independent, this.waiting]) {
      for (const rejectCall of calls.values()) rejectCall();
    }
    await sleep(clock, pollMs);
    await until(clock, flushMaxMs, () => unsent() === 0);
  }
}

async function until(clock: Clock, maxMs: number, done: () => boolean): Promise<void> {
  const deadline = clock.monotonicMs() + maxMs;
  while (!done() && clock.monotonicMs() < deadline) await sleep(clock, pollMs);
}
