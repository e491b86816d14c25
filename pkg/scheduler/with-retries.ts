import { type Clock, sleep } from '../base/clock.ts';
import { hasCode } from '../client/client-error.ts';

const attemptsMax = 5;
const pauseMs = 100;

/**
 * Sends a request again, a few times, when it failed for a reason that may pass: a server that restarts, or that has too
 * much to do. Rejects with the last failure.
 */
export async function withRetries<T>(
  clock: Clock,
  send: () => Promise<T>,
  { signal }: { readonly signal?: AbortSignal } = {},
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await send();
    } catch (err) {
      const isFinal = hasCode(err, 'notFound', 'conflict', 'forbidden', 'invalid');
      if (isFinal || attempt >= attemptsMax || signal?.aborted === true) throw err;
      await sleep(clock, pauseMs * attempt, signal === undefined ? {} : { signal });
    }
  }
}
