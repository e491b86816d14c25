import type { Transport } from '../../../client/transport.ts';
import { listOtherObjects, type OtherObjects } from '../source/other-objects.ts';
import type { Connection } from '../source/connection.ts';

const pauseMinMs = 5000;

/** The pause is this multiple of the last round's duration, which limits the load on a cluster with many CRDs. */
const pauseFactor = 10;

const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Lists the resources without a history periodically, while the dashboard is visible. */
export async function followOtherObjects(
  transport: Transport,
  connection: () => Connection,
  onObjects: (objects: OtherObjects) => void,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const { isReady, namespace, lostSince } = connection();
    if (!isReady || lostSince !== undefined || document.hidden) {
      await sleep(200);
      continue;
    }
    const startMs = performance.now();
    const failed = { objects: [], unlisted: ['custom resources'] };
    onObjects(await listOtherObjects(transport, namespace, signal).catch(() => failed));
    await sleep(Math.max(pauseMinMs, pauseFactor * (performance.now() - startMs)));
  }
}
