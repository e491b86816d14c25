/**
 * Calls `work` for each item, `width` at a time. After a failure, it starts no more calls and waits for running ones.
 */
export async function inParallel<T>(
  items: readonly T[],
  width: number,
  work: (item: T) => Promise<unknown>,
): Promise<void> {
  const waiting = [...items];
  const worker = async (): Promise<void> => {
    try {
      for (let item = waiting.shift(); item !== undefined; item = waiting.shift()) await work(item);
    } finally {
      waiting.length = 0;
    }
  };
  await finishAll(Array.from({ length: width }, worker));
}

/** Like Promise.all, but waits for all tasks before it throws, so that none writes to the cache afterwards. */
export async function finishAll(tasks: readonly Promise<unknown>[]): Promise<void> {
  for (const result of await Promise.allSettled(tasks)) if (result.status === 'rejected') throw result.reason;
}
