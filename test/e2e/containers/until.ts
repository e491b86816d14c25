import { setTimeout as sleep } from 'node:timers/promises';

/** Returns the first result that is not undefined. Rejects after two minutes with the last error. */
export async function until<T>(probe: () => Promise<T | undefined>): Promise<T> {
  const deadline = Date.now() + 120_000;
  let last: unknown = 'the condition was never met';
  while (Date.now() < deadline) {
    try {
      const answer = await probe();
      if (answer !== undefined) return answer;
    } catch (err) {
      last = err;
    }
    await sleep(50);
  }
  throw new Error('timed out after two minutes', { cause: last });
}
