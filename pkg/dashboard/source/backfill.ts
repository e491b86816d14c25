import type { ApiObject } from '../../client/resource.ts';
import type { WatchEvent } from '../../client/watch-stream.ts';
import { idOf, type ObjectId } from '../../history/change.ts';
import type { NewChange } from '../../history/history.ts';
import { oldestRevision } from '../../recording/oldest-revision.ts';
import type { BrowserTransport } from './browser-transport.ts';
import { listCollection, pathOf, type Listing } from './collection.ts';
import { watchBySocket } from './watch-socket.ts';

/**
 * A watch that has caught up may still deliver objects that were both created and deleted. It ends after two idle
 * periods of this length, because on a busy host one timer can fire before pending messages are read.
 */
const idleMs = 250;

/** A replay that has not caught up is abandoned after two idle periods of this length. */
const stalledMs = 10_000;

export interface Backfill {
  readonly initial: Listing['objects'];
  readonly changes: readonly NewChange[];
  readonly isCompacted: boolean;
}

/** Returns the changes that lead from one listing to a later one, or undefined if some are missing. */
async function replay(
  transport: BrowserTransport,
  from: Listing,
  to: Listing,
  signal: AbortSignal,
): Promise<readonly NewChange[] | undefined> {
  const versionsOf = ({ objects }: Listing): Map<ObjectId, string | undefined> =>
    new Map(objects.map(([id, { metadata }]) => [id, metadata.resourceVersion]));
  const [old, wanted] = [versionsOf(from), versionsOf(to)];
  const pending = new Set([...old.keys(), ...wanted.keys()].filter((id) => old.get(id) !== wanted.get(id)));
  const { plural, group } = to.collection.resource;
  const changes: NewChange[] = [];
  const done = new AbortController();
  const finish = (): void => done.abort();
  let timer: ReturnType<typeof setTimeout> | undefined;
  const waitForIdle = (periods = 2): void => {
    clearTimeout(timer);
    timer = setTimeout(() => (periods > 1 ? waitForIdle(1) : finish()), pending.size === 0 ? idleMs : stalledMs);
  };
  const onEvent = ({ type, object }: WatchEvent<ApiObject>): void => {
    const revision = Number(object.metadata.resourceVersion);
    if (revision > to.revision) return finish();
    const id = idOf(plural, group, object);
    const after = type === 'DELETED' ? undefined : object;
    changes.push({ revision, id, ...(after && { after }) });
    if (after?.metadata.resourceVersion === wanted.get(id)) pending.delete(id);
    else pending.add(id);
    return waitForIdle();
  };
  signal.addEventListener('abort', finish);
  try {
    const path = pathOf(to.collection, { watch: '1', resourceVersion: String(from.revision) });
    await watchBySocket(transport, path, onEvent, done.signal, () => waitForIdle());
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', finish);
  }
  return pending.size === 0 ? changes : undefined;
}

/**
 * Loads the changes that led to the given listings, from the oldest revision that the server has not compacted.
 * Returns undefined, or rejects, unless the history of every listing is complete.
 */
export async function backfill(
  transport: BrowserTransport,
  listings: readonly Listing[],
  signal: AbortSignal,
): Promise<Backfill | undefined> {
  const [smallest] = listings.toSorted((a, b) => a.objects.length - b.objects.length);
  if (smallest === undefined) return undefined;
  const latest = Math.min(...listings.map(({ revision }) => revision));
  const oldest = await oldestRevision(transport, latest, signal, pathOf(smallest.collection, { limit: '1' }));
  const parts = await Promise.all(
    listings.map(async (listing) => {
      if (listing.revision === oldest) return { initial: listing.objects, changes: [] };
      const old = await listCollection(transport, listing.collection, signal, oldest);
      if (typeof old !== 'object') return undefined;
      const changes = await replay(transport, old, listing, signal);
      return changes && { initial: old.objects, changes };
    }),
  );
  const complete = parts.filter((part) => part !== undefined);
  if (complete.length < parts.length) return undefined;
  return {
    initial: complete.flatMap(({ initial }) => initial),
    changes: complete.flatMap(({ changes }) => changes),
    // Revision 1 is that of an empty etcd.
    isCompacted: oldest > 1,
  };
}
