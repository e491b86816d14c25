import { type Clock, sleep } from '../base/clock.ts';
import { hasCode } from '../client/client-error.ts';

const attemptsMax = 5;
const pauseMs = 100;

/**
 * Retries a request a few times after transient errors, such as a restarting or overloaded server. Rejects with the
 * last error.
 */
export async function withRetries<T>(
  clock: Clock,
  send: () => Promise<T>,
  { signal, onConflict = false }: { readonly signal?: AbortSignal; readonly onConflict?: boolean } = {},
): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await send();
    } catch (err) {
      const isFinal = hasCode(err, 'notFound', 'forbidden', 'invalid') || (!onConflict && hasCode(err, 'conflict'));
      if (isFinal || attempt >= attemptsMax || signal?.aborted === true) throw err;
      await sleep(clock, pauseMs * attempt, signal === undefined ? {} : { signal });
    }
  }
}
