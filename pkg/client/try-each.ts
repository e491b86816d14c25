/**
 * Runs `action` for one item after another, and rejects with the first failure after all have been tried. Use it for
 * independent objects: a write that a policy denies fails on every retry, and would otherwise block the rest forever.
 */
export async function tryEach<T>(items: Iterable<T>, action: (item: T) => Promise<unknown>): Promise<void> {
  const failures: unknown[] = [];
  for (const item of items)
    try {
      await action(item);
    } catch (err) {
      failures.push(err);
    }
  if (failures.length > 0) throw failures[0];
}

/** Like `tryEach`, for different steps. */
export function tryAll(...steps: readonly (() => Promise<unknown>)[]): Promise<void> {
  return tryEach(steps, (step) => step());
}
