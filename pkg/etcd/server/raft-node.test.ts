import { VirtualClock, type Timer } from '../../base/clock.ts';
import { Raft } from '../raft/raft.ts';
import { plainConf, type Entry, type Message } from '../raft/types.ts';
import type { Wal } from '../wal/wal.ts';
import { RaftNode } from './raft-node.ts';

const nextTurn = (): Promise<void> =>
  new Promise((resolve) => {
    setImmediate(resolve);
  });

/** Member 1 in term 1, with a log that is committed. */
function memberOf(voters: readonly bigint[], entries: readonly Entry[]): Raft {
  return new Raft(
    {
      id: 1n,
      electionTicks: 10,
      heartbeatTicks: 1,
      messageBytesMax: 1 << 20,
      inflightMessagesMax: 16,
      inflightBytesMax: 1 << 20,
      uncommittedBytesMax: 1 << 20,
      preVote: true,
      checkQuorum: true,
      randomInt: (low) => low,
    },
    {
      hardState: { term: 1, vote: 0n, commit: entries.length },
      snapshot: { index: 0, term: 0, conf: plainConf(voters) },
      entries,
    },
  );
}

const fromLeader: Message = {
  type: 'heartbeat',
  from: 2n,
  to: 1n,
  term: 1,
  logTerm: 0,
  index: 0,
  commit: 0,
  entries: [],
  reject: false,
  rejectHint: 0,
  context: '',
};

describe('RaftNode', () => {
  test('applies a long backlog in slices, without blocking other work', async () => {
    const clock = new VirtualClock();
    const entries = Array.from(
      { length: 1000 },
      (_, i): Entry => ({ term: 1, index: i + 1, type: 'normal', data: Buffer.from('x') }),
    );
    const raft = memberOf([1n, 2n], entries);
    const applied: number[] = [];
    let turns = 0;
    let longestMs = 0;
    const node = new RaftNode({
      raft,
      clock,
      tickMs: 100,
      wal: { append: () => undefined, appendCommit: () => undefined } as unknown as Wal,
      transport: { send: () => undefined, setPeers: () => undefined, connectedSinceMs: () => undefined },
      listener: {
        // Applying an entry takes a millisecond here.
        apply: (entry) => {
          applied.push(entry.index);
          clock.advance(1);
        },
        restore: () => undefined,
        respondToRead: () => undefined,
        stateChanged: () => undefined,
      },
    });
    node.start();
    while (applied.length < 1000) {
      const beforeMs = clock.monotonicMs();
      await nextTurn();
      turns++;
      longestMs = Math.max(longestMs, clock.monotonicMs() - beforeMs);
    }
    await node.stop();
    expect(applied).toEqual(entries.map((entry) => entry.index));
    expect(turns).toBeGreaterThan(20);
    expect(longestMs).toBeLessThan(50);
  });

  test('drops its backlog when a snapshot from the leader arrives', async () => {
    const clock = new VirtualClock();
    const entries = Array.from(
      { length: 1000 },
      (_, i): Entry => ({ term: 1, index: i + 1, type: 'normal', data: Buffer.from('x') }),
    );
    const done: string[] = [];
    const node = new RaftNode({
      raft: memberOf([1n, 2n, 3n], entries),
      clock,
      tickMs: 100,
      wal: {
        append: () => undefined,
        appendCommit: () => undefined,
        appendSnapshot: () => nextTurn().then(nextTurn),
      } as unknown as Wal,
      transport: { send: () => undefined, setPeers: () => undefined, connectedSinceMs: () => undefined },
      listener: {
        apply: (entry) => {
          done.push(`apply ${entry.index}`);
          clock.advance(1);
        },
        restore: ({ index }) => done.push(`restore ${index}`),
        respondToRead: () => undefined,
        stateChanged: () => undefined,
      },
    });
    const failed = jest.fn();
    node.failure.catch(failed);
    node.start();
    await nextTurn();
    const before = done.length;
    expect(before).toBeLessThan(1000);
    const snapshot = { index: 5000, term: 1, conf: plainConf([1n, 2n, 3n]) };
    node.receive({ ...fromLeader, type: 'snapshot', snapshot });
    for (let i = 0; i < 10; i++) await nextTurn();
    expect(failed).not.toHaveBeenCalled();
    expect(done.slice(before)).toEqual(['restore 5000']);
    await node.stop();
  });

  describe('as a follower', () => {
    const tickMs = 100;
    let clock: CountingClock;
    let sent: string[];
    let node: RaftNode;
    const heartbeat = (): void => node.receive(fromLeader);
    beforeEach(() => {
      clock = new CountingClock();
      sent = [];
      node = new RaftNode({
        raft: memberOf([1n, 2n, 3n], []),
        clock,
        tickMs,
        wal: { append: () => undefined, appendCommit: () => undefined } as unknown as Wal,
        transport: {
          send: (messages) => {
            for (const { type, to } of messages) sent.push(`${clock.monotonicMs()} ${type} ${to}`);
          },
          setPeers: () => undefined,
          connectedSinceMs: () => undefined,
        },
        listener: {
          apply: () => undefined,
          restore: () => undefined,
          respondToRead: () => undefined,
          stateChanged: () => undefined,
        },
      });
      node.start();
    });
    afterEach(async () => {
      await node.stop();
      expect(clock.pendingTimers).toBe(0);
    });
    const campaigns = (): string[] => sent.filter((line) => line.includes('preVote '));

    test('sleeps while the leader is active, and campaigns after exactly its election timeout', async () => {
      for (let i = 0; i < 100; i++) {
        heartbeat();
        await clock.advanceAsync(300);
      }
      expect(campaigns()).toEqual([]);
      expect(clock.timers).toBeLessThan(50);
      // The last heartbeat arrived at 29700.
      await clock.advanceAsync(1000);
      expect(campaigns()).toEqual(['30700 preVote 2', '30700 preVote 3']);
    });

    test('stops with its state in the error when an assertion fails', async () => {
      node.receive({ ...fromLeader, commit: 5 });
      await expect(node.failure).rejects.toThrow(
        /^commit beyond the log; was the log truncated or lost\? \(index 5, last 0, id 1, role follower, term 1,/,
      );
      node.receive(fromLeader);
      await clock.advanceAsync(5000);
      expect(sent).toEqual([]);
    });

    test('loses no tick when it is woken for something else', async () => {
      await clock.advanceAsync(250);
      heartbeat();
      for (let i = 0; i < 18; i++) {
        await clock.advanceAsync(50);
        node.readIndex(`read ${i}`);
      }
      expect(campaigns()).toEqual([]);
      await clock.advanceAsync(50);
      // The tenth tick after the heartbeat, which arrived between two ticks.
      expect(campaigns()).toEqual(['1200 preVote 2', '1200 preVote 3']);
    });

    test('knows how long the leader has been silent when its process ends', async () => {
      heartbeat();
      await clock.advanceAsync(tickMs);
      expect(node.reportGone(2n)).toBe(false);
      await clock.advanceAsync(tickMs);
      expect(node.reportGone(2n)).toBe(true);
      node.hastenElection(1);
      await clock.advanceAsync(tickMs);
      expect(campaigns()).toEqual(['300 preVote 2', '300 preVote 3']);
    });

    test('handles a message that arrived before a late election timeout, then waits for a full timeout', async () => {
      heartbeat();
      await clock.advanceAsync(900);
      clock.late(500, heartbeat);
      await clock.advanceAsync(800);
      expect(campaigns()).toEqual([]);
      await clock.advanceAsync(200);
      expect(campaigns()).toHaveLength(2);
    });
  });
});

class CountingClock extends VirtualClock {
  timers = 0;
  #lateMs = 0;
  override monotonicMs(): number {
    return super.monotonicMs() + this.#lateMs;
  }
  override after(delayMs: number, callback: () => void): Timer {
    this.timers++;
    return super.after(delayMs, callback);
  }
  /** Lets time pass without timers, as while the event loop is busy, and runs `then` before they fire. */
  late(ms: number, then: () => void): void {
    this.#lateMs += ms;
    then();
  }
}
