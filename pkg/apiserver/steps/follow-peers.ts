import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { TraceEvent } from '../../base/tracing/step.ts';
import type { ReadyEndpoint } from '../endpoints/ready-endpoints.ts';
import { requestedStep, peerName } from './query-peers.ts';
import type { Journal } from './journal.ts';
import type { Peers, PeerQuery } from './peers.ts';

/** Matches the interval at which API servers renew their endpoint leases. */
const lookMs = 10_000;

/** The state of a peer, which is kept while disconnected. */
interface Followed {
  /** The last revision received from the peer. A new connection resumes from it. */
  since: number;
  /** The last reported status: '' if the peer responded, otherwise the error. */
  told?: string;
  connection?: LinkedSignal;
}

interface Follower {
  readonly peers: Peers;
  readonly journal: Pick<Journal, 'nowMs'>;
  readonly clock: Clock;
  /** Reading from peers continues after this resolves, so a slow client applies backpressure. */
  readonly hear: (entries: readonly TraceEvent[]) => Promise<void>;
}

/**
 * Streams entries from all other API servers until the signal aborts, including servers that join or come back later.
 * Emits a step whenever a peer starts or stops responding.
 */
export async function followPeers(
  query: Omit<PeerQuery, 'watch'>,
  { peers, journal, clock, hear }: Follower,
): Promise<void> {
  const { signal } = query;
  const followed = new Map<string, Followed>();
  const tell = async (state: Followed, name: string, tookMs: number, detail = ''): Promise<void> => {
    if (state.told === detail || signal.aborted) return;
    state.told = detail;
    await hear([{ step: requestedStep([{ name, tookMs, ...(detail !== '' && { says: detail }) }], journal) }]);
  };
  const follow = async (peer: ReadyEndpoint, state: Followed, connection: LinkedSignal): Promise<void> => {
    const [name, began] = [peerName(peer), journal.nowMs()];
    const tookMs = (): number => journal.nowMs() - began;
    try {
      await peers.hear(
        peer,
        { ...query, since: state.since, watch: true, signal: connection.signal },
        async (entries) => {
          for (const one of entries) if ('write' in one) state.since = Math.max(state.since, one.write.revision);
          await hear(entries);
        },
        () => void tell(state, name, tookMs()),
      );
      await tell(state, name, tookMs(), 'the peer closed the stream');
    } catch (err) {
      if (!connection.signal.aborted) await tell(state, name, tookMs(), errorMessage(err));
    } finally {
      connection.unlink();
      delete state.connection;
    }
  };
  while (!signal.aborted) {
    // If storage is unavailable, keep the current connections.
    const listed = await peers.list().catch(() => undefined);
    const present = new Map(listed?.map((peer) => [peerName(peer), peer]));
    for (const [name, { connection }] of followed) if (listed !== undefined && !present.has(name)) connection?.abort();
    for (const [name, peer] of present) {
      const state = followed.get(name) ?? { since: query.since };
      followed.set(name, state);
      if (state.connection !== undefined) continue;
      state.connection = linkSignal(signal);
      void follow(peer, state, state.connection);
    }
    await sleep(clock, lookMs, { signal }).catch(() => undefined);
  }
}
