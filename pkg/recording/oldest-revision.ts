import { getJson } from './get-json.ts';
import type { Transport } from '../client/transport.ts';

/** Enough to halve the distance between any two revisions down to some hundred. */
const questionsMax = 24;

/** Revisions closer than this are not worth a question. */
const closeEnough = 200;

/**
 * The oldest revision that the server can still answer from, found by halving: `latest` is known to be there. Servers
 * forget what is older than five to ten minutes.
 */
export async function oldestRevision(transport: Transport, latest: number, signal: AbortSignal): Promise<number> {
  const isThere = async (revision: number): Promise<boolean> => {
    const path = `/api/v1/namespaces?limit=1&resourceVersion=${revision}&resourceVersionMatch=Exact`;
    return (await getJson(transport, path, signal)).status === 200;
  };
  // Nothing is forgotten in the first minutes of a cluster.
  if (await isThere(1)) return 1;
  let [gone, there] = [1, latest];
  for (let i = 0; i < questionsMax && there - gone > closeEnough; i++) {
    const middle = Math.floor((gone + there) / 2);
    if (await isThere(middle)) there = middle;
    else gone = middle;
  }
  return there;
}
