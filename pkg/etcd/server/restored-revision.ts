import { errorMessage } from '../../base/errors.ts';
import { sleep } from '../../base/clock.ts';
import { bootstrapTerm } from './bootstrap.ts';
import type { OpenedDisk } from './disk.ts';
import { EtcdError } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';

/**
 * The revision after a restore grows with wall time, faster than any cluster can write:
 *
 *   2026-03-01 10:00 restored    -> revision 3 666 960 000 000
 *              10:05 the same snapshot restored again: 30 million higher, more than 5 minutes of writes
 *
 * So a restore exceeds every revision that clients have seen, however often the same snapshot is restored.
 */
const revisionsPerMs = 100;
const epochMs = Date.UTC(2025, 0, 1);
/** Keeps a clock that is centuries ahead from exhausting the range that clients and codecs support. */
const revisionMax = 2 ** 48;

const retryMs = 100;

/** Returns the revision at which a store continues after being restored at revision `from`. */
export function revisionAfterRestore(from: number, bump: number, nowMs: number): number {
  const byTime = Math.floor((nowMs - epochMs) * revisionsPerMs);
  return Math.max(from + bump, byTime <= revisionMax ? byTime : 0);
}

/** Returns true when nothing is known to have been written since the data was restored from a snapshot. */
export function isFreshlyRestored({ state, restored: { snapshot, entries, hardState } }: OpenedDisk): boolean {
  return (
    state !== undefined &&
    snapshot.term <= bootstrapTerm &&
    !entries.some(({ index, type, data }) => index <= hardState.commit && type === 'normal' && data.length > 0)
  );
}

/**
 * Bumps the revision of a restored store before any client is served. Members can start minutes apart, so they agree
 * through the log: each proposes a revision, and the first one wins. Resolves when the bump is applied on this member.
 */
export async function raiseRestored(
  server: EtcdServer,
  bump: number,
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  const { disk, clock, logger } = server.options;
  if (bump === 0 || !isFreshlyRestored(disk)) return;
  const from = disk.state?.store.revision ?? 0;
  const { store } = server.state;
  let isReported = false;
  while (!signal.aborted && store.revision === from) {
    const to = revisionAfterRestore(from, bump, clock.nowMs());
    try {
      await server.propose({ raise_revision: { from, to } });
    } catch (cause) {
      if (!(cause instanceof EtcdError)) throw cause;
      if (!isReported && !signal.aborted)
        logger.warn(
          { err: errorMessage(cause) },
          'a majority of the members must run before the restored data is served; waiting for them',
        );
      isReported = true;
      await sleep(clock, retryMs, { signal }).catch(() => undefined);
    }
  }
  if (!signal.aborted) logger.info({ from, revision: store.revision }, 'raised the revision of the restored data');
}
