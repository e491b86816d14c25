import { sleep, type Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { linkSignal, type LinkedSignal } from '../../base/signals.ts';
import type { TraceEvent } from '../../base/step.ts';
import type { ReadyEndpoint } from '../services/ready-endpoints.ts';
import { requestedStep, peerName } from './query-peers.ts';
import type { Journal } from './journal.ts';
import type { Peers, PeerQuery } from './peers.ts';

/** As often as API servers renew their place in the list. */
const lookMs = 10_000;

/** What is known of a peer, also while nobody is connected to it. */
interface Followed {
  /** The last revision heard from it: a new connection begins there. */
  since: number;
  /** What was last told about it: '' for an answer, else why there is none. */
  told?: string;
  connection?: LinkedSignal;
}

interface Follower {
  readonly peers: Peers;
  readonly journal: Pick<Journal, 'nowMs'>;
  readonly clock: Clock;
  /** Peers are read on when it has resolved, so that a slow client slows them down, too. */
  readonly hear: (news: readonly TraceEvent[]) => Promise<void>;
}

/**
 * Hears the news of all other API servers until the signal aborts: of those that join later too, and again of those that come
 * back. Whenever one begins or ceases to answer, a step says so.
 */
export async function followPeers(
  question: Omit<PeerQuery, 'watch'>,
  { peers, journal, clock, hear }: Follower,
): Promise<void> {
  const { signal } = question;
  const followed = new Map<string, Followed>();
  const tell = async (state: Followed, name: string, tookMs: number, says = ''): Promise<void> => {
    if (state.told === says || signal.aborted) return;
    state.told = says;
    await hear([{ step: requestedStep([{ name, tookMs, ...(says !== '' && { says }) }], journal) }]);
  };
  const follow = async (peer: ReadyEndpoint, state: Followed, connection: LinkedSignal): Promise<void> => {
    const [name, began] = [peerName(peer), journal.nowMs()];
    const tookMs = (): number => journal.nowMs() - began;
    try {
      await peers.hear(
        peer,
        { ...question, since: state.since, watch: true, signal: connection.signal },
        async (news) => {
          for (const one of news) if ('write' in one) state.since = Math.max(state.since, one.write.revision);
          await hear(news);
        },
        () => void tell(state, name, tookMs()),
      );
      await tell(state, name, tookMs(), 'it has ended its answer');
    } catch (err) {
      if (!connection.signal.aborted) await tell(state, name, tookMs(), errorMessage(err));
    } finally {
      connection.unlink();
      delete state.connection;
    }
  };
  while (!signal.aborted) {
    // While the store cannot tell, those that are connected stay so.
    const listed = await peers.list().catch(() => undefined);
    const present = new Map(listed?.map((peer) => [peerName(peer), peer]));
    for (const [name, { connection }] of followed) if (listed !== undefined && !present.has(name)) connection?.abort();
    for (const [name, peer] of present) {
      const state = followed.get(name) ?? { since: question.since };
      followed.set(name, state);
      if (state.connection !== undefined) continue;
      state.connection = linkSignal(signal);
      void follow(peer, state, state.connection);
    }
    await sleep(clock, lookMs, { signal }).catch(() => undefined);
  }
}
