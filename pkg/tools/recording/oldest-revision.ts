import { errorMessage } from '../../base/errors.ts';
import { getJson } from './get-json.ts';
import type { Transport } from '../../client/transport.ts';

/** How far the first step goes back. A restart can skip trillions of revisions, so halving alone would take long. */
const firstReach = 2 ** 16;

/** The search may miss one percent of the available revisions, and never more than this. */
const missedMax = 200;

/**
 * Finds the oldest revision that the server can still list at, by binary search below `latest`. API servers compact
 * revisions after five to ten minutes.
 */
export async function oldestRevision(
  transport: Transport,
  latest: number,
  signal: AbortSignal,
  probe = '/api/v1/namespaces?limit=1',
): Promise<number> {
  const isAvailable = async (revision: number): Promise<boolean> => {
    const path = `${probe}&resourceVersion=${revision}&resourceVersionMatch=Exact`;
    return (await getJson(transport, path, signal)).status === 200;
  };
  // A new cluster has not compacted anything yet.
  if (await isAvailable(1)) return 1;
  let gone = 1;
  let available = latest;
  const isCloseEnough = (): boolean => available - gone <= 1 + Math.min(missedMax, (latest - available) / 100);
  for (let reach = firstReach; !isCloseEnough(); reach *= 2) {
    const middle = Math.max(available - reach, Math.floor((gone + available) / 2));
    if (await isAvailable(middle)) available = middle;
    else gone = middle;
  }
  return available;
}

/**
 * Returns the revision from which a watch that failed with this error can start. A server can list older revisions
 * from etcd than it can watch from its cache, for example after a restart.
 */
export function oldestWatchable(err: unknown): number | undefined {
  const revision = /too old resource version: \d+ \((\d+)\)/.exec(errorMessage(err))?.[1];
  return revision === undefined ? undefined : Number(revision);
}
