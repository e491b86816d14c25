import { backoffMs } from '../../base/backoff.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import type { Informer } from '../../client/informer.ts';
import { type ApiObject, keyOf } from '../../client/resource.ts';

const catchUpMsMax = 30_000;
const retryBackoff = { baseMs: 5, factor: 2, maxMs: 500, jitter: 0 };

/**
 * Resolves when an informer has seen every write that preceded the call. `list` reads its objects from the API server.
 * The informer's own resource version cannot tell this, because it advances only with the changes of its objects.
 */
export async function catchUp<T extends ApiObject>(
  informer: Informer<T>,
  list: () => Promise<{ readonly items: readonly T[] }>,
  clock: Clock,
): Promise<void> {
  const deadlineMs = clock.monotonicMs() + catchUpMsMax;
  const isKnown = (object: T): boolean =>
    Number(informer.get(keyOf(object))?.metadata.resourceVersion) >= Number(object.metadata.resourceVersion);
  for (let attempt = 1; ; attempt++) {
    const { items } = await list();
    if (items.length === informer.list().length && items.every(isKnown)) return;
    if (clock.monotonicMs() > deadlineMs) throw new Error('its watch receives no changes');
    await sleep(clock, backoffMs(retryBackoff, attempt));
  }
}
