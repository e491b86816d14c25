import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { Store } from '../mvcc/store.ts';
import { CorruptionCheck, type CheckedServer, type PeerHash } from './corruption.ts';
import { hashUpTo } from './hash-kv.ts';
import { Membership } from '../snapshot/membership.ts';

function storeWith(...pairs: readonly (readonly [string, string])[]): Store {
  const store = new Store(() => undefined);
  for (const [key, value] of pairs) store.write((txn) => txn.put(key, Buffer.from(value), 0n));
  return store;
}

/** Member 1 is the leader; the other members are stores that are queried as over the network. */
function cluster(
  own: Store,
  others: ReadonlyMap<bigint, Store>,
): { readonly check: CorruptionCheck; readonly raised: string[] } {
  const raised: string[] = [];
  const membership = new Membership(1n);
  membership.restore(
    [1n, ...others.keys()].map((id) => ({
      id,
      name: `e${id}`,
      peerUrls: [`http://${id}`],
      clientUrls: [],
      isLearner: false,
    })),
  );
  const server: CheckedServer = {
    memberId: 1n,
    isLeader: true,
    appliedIndex: 5,
    linearize: () => Promise.resolve(),
    propose: ({ alarm }) => {
      raised.push(`${alarm.memberID} ${alarm.alarm}`);
      return Promise.resolve();
    },
    state: { store: own, membership, alarms: new Set() },
    options: {
      clock: new VirtualClock(),
      logger: silentLogger,
      disk: { restored: { hardState: { term: 1, vote: 0n, commit: 5 } } },
    },
  };
  const fetchHash = async ({ id }: { readonly id: bigint }, revision: number): Promise<PeerHash> => {
    const store = others.get(id);
    if (store === undefined) throw new Error('connection refused');
    return { ...(await hashUpTo(store, revision)), member: id, currentRevision: store.revision };
  };
  return { check: new CorruptionCheck({ server, fetchHash }), raised };
}
const good = (): Store => storeWith(['a', '1'], ['b', '2']);
const bad = (): Store => storeWith(['a', '1'], ['b', 'X']);
const signal = new AbortController().signal;

describe('CorruptionCheck', () => {
  test('equal members raise no alarm, also when one is ahead and one has compacted', async () => {
    const ahead = good();
    ahead.write((txn) => txn.put('c', Buffer.from('3'), 0n));
    const own = good();
    own.write((txn) => txn.put('c', Buffer.from('3'), 0n));
    const behindInCompaction = good();
    behindInCompaction.write((txn) => txn.put('c', Buffer.from('3'), 0n));
    own.compact(2);
    const { check, raised } = cluster(
      own,
      new Map([
        [2n, ahead],
        [3n, behindInCompaction],
      ]),
    );
    await check.compare('now');
    await check.compare('compacted');
    expect(raised).toEqual([]);
  });
  test('reports the member that differs from the majority, also when it is the leader', async () => {
    const one = cluster(
      good(),
      new Map([
        [2n, bad()],
        [3n, good()],
      ]),
    );
    await one.check.compare('now');
    expect(one.raised).toEqual(['2 CORRUPT']);
    const own = cluster(
      bad(),
      new Map([
        [2n, good()],
        [3n, good()],
      ]),
    );
    await own.check.compare('now');
    expect(own.raised).toEqual(['1 CORRUPT']);
  });
  test('detects a difference below the last compaction', async () => {
    const stores = [good(), bad(), good()] as const;
    for (const store of stores) store.compact(3);
    const { check, raised } = cluster(
      stores[0],
      new Map([
        [2n, stores[1]],
        [3n, stores[2]],
      ]),
    );
    await check.compare('compacted');
    expect(raised).toEqual(['2 CORRUPT']);
  });
  test('a member with revisions that the leader does not have is corrupt', async () => {
    const invented = good();
    invented.write((txn) => txn.put('z', Buffer.from('?'), 0n));
    const { check, raised } = cluster(
      good(),
      new Map([
        [2n, invented],
        [3n, good()],
      ]),
    );
    await check.compare('now');
    expect(raised).toEqual(['2 CORRUPT']);
  });
  test('at startup, a different hash prevents the start, but a missing response does not', async () => {
    await expect(cluster(good(), new Map([[2n, bad()]])).check.initial({ signal })).rejects.toThrow(
      /found data inconsistency with peers: at revision 3 its hash is \d+, but 2 has \d+/,
    );
    await cluster(good(), new Map([[2n, good()]])).check.initial({ signal });
    await cluster(good(), new Map([[2n, storeWith()]])).check.initial({ signal });
  });
});
