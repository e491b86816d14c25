import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { StoreContext } from './store-context.ts';

/**
 * A key that all API servers of a cluster share, including upstream's. Its version counts the rounds; its value is the
 * revision of the last compaction.
 */
const roundKey = 'compact_rev_key';

export interface CompactorRound {
  readonly round: number;
  readonly revision: number;
}

/**
 * Runs one round of upstream's protocol. Every server tries to advance the key from the round it last saw; the one that
 * succeeds compacts to the revision of the previous round, the others learn the new round and wait. So one to two
 * intervals of history are always kept, however many API servers there are.
 */
export async function compactRound(
  { client }: StoreContext,
  known: CompactorRound,
): Promise<CompactorRound & { readonly compacted?: number }> {
  const result = await client.txn({
    compare: [{ key: roundKey, target: 'version', equals: known.round }],
    success: [{ kind: 'put', key: roundKey, value: Buffer.from(String(known.revision)) }],
    failure: [{ kind: 'get', key: roundKey }],
  });
  if (!result.succeeded) {
    const [other] = result.found;
    const compacted = Number(other?.value.toString() ?? 0);
    return { round: other?.version ?? 0, revision: result.revision, ...(compacted > 0 ? { compacted } : {}) };
  }
  if (known.revision === 0) return { round: known.round + 1, revision: result.revision };
  await client.compact(known.revision);
  return { round: known.round + 1, revision: result.revision, compacted: known.revision };
}

/** Runs a round every `intervalMs` until the signal aborts. A failed round is skipped; the next one compacts as far. */
export async function runCompactor(
  context: StoreContext,
  intervalMs: number,
  onCompacted: (revision: number) => void,
  signal: AbortSignal,
): Promise<void> {
  let known: CompactorRound = { round: 0, revision: 0 };
  while (!signal.aborted) {
    await sleep(context.clock, intervalMs, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    try {
      const next = await compactRound(context, known);
      known = next;
      if (next.compacted !== undefined) onCompacted(next.compacted);
    } catch (err) {
      context.logger.warn({ cause: errorMessage(err) }, 'etcd compaction failed');
    }
  }
}
