import { getJson } from './get-json.ts';
import type { Transport } from '../client/transport.ts';

/** The maximum number of binary search steps. */
const requestsMax = 24;

/** The search stops when the range is this small. */
const closeEnough = 200;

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
  let [gone, there] = [1, latest];
  for (let i = 0; i < requestsMax && there - gone > closeEnough; i++) {
    const middle = Math.floor((gone + there) / 2);
    if (await isAvailable(middle)) there = middle;
    else gone = middle;
  }
  return there;
}
