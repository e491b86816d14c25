import type { ApiObject } from '../../../client/resource.ts';
import type { WatchEvent } from '../../../client/watch-stream.ts';
import { idOf, type ObjectId } from '../../history/change.ts';
import type { NewChange } from '../../history/history.ts';
import { oldestRevision, oldestWatchable } from '../../recording/oldest-revision.ts';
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

/** A server can list older revisions from etcd than it can watch from its cache, for example after a restart. */
interface TooOld {
  readonly oldestWatchable: number;
}

/** A cache can drop more revisions between two attempts. */
const attemptsMax = 3;

/** Returns the changes that lead from one listing to a later one, or undefined if some are missing. */
async function replay(
  transport: BrowserTransport,
  from: Listing,
  to: Listing,
  signal: AbortSignal,
): Promise<readonly NewChange[] | TooOld | undefined> {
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
  } catch (err) {
    const floor = oldestWatchable(err);
    if (floor === undefined) throw err;
    // A collection that has not changed must not shorten the history of the others.
    if (pending.size > 0) return { oldestWatchable: floor };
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
  let oldest = await oldestRevision(transport, latest, signal, pathOf(smallest.collection, { limit: '1' }));
  for (let attempt = 0; attempt < attemptsMax && oldest <= latest; attempt++) {
    const result = await backfillFrom(transport, listings, oldest, signal);
    if (result === undefined || 'changes' in result) return result;
    oldest = result.oldestWatchable;
  }
  return undefined;
}

async function backfillFrom(
  transport: BrowserTransport,
  listings: readonly Listing[],
  oldest: number,
  signal: AbortSignal,
): Promise<Backfill | TooOld | undefined> {
  const parts = await Promise.all(
    listings.map(async (listing): Promise<Omit<Backfill, 'isCompacted'> | TooOld | undefined> => {
      if (listing.revision === oldest) return { initial: listing.objects, changes: [] };
      const old = await listCollection(transport, listing.collection, signal, oldest);
      if (typeof old !== 'object') return undefined;
      const changes = await replay(transport, old, listing, signal);
      return changes === undefined || 'oldestWatchable' in changes ? changes : { initial: old.objects, changes };
    }),
  );
  const floors = parts.flatMap((part) => (part && 'oldestWatchable' in part ? part.oldestWatchable : []));
  if (floors.length > 0) return { oldestWatchable: Math.max(...floors) };
  const complete = parts.filter((part) => part !== undefined && 'changes' in part);
  if (complete.length < parts.length) return undefined;
  return {
    initial: complete.flatMap(({ initial }) => initial),
    changes: complete.flatMap(({ changes }) => changes),
    // Revision 1 is that of an empty etcd.
    isCompacted: oldest > 1,
  };
}
