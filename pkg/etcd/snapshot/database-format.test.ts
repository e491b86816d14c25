import * as fc from 'fast-check';
import { checkDatabase } from '../bbolt/check.ts';
import { Store } from '../mvcc/store.ts';
import { plainConf } from '../raft/types.ts';
import { DatabaseFormat, openDatabase } from './database-format.ts';
import { encodeRecord, revisionKey } from '../mvcc/record.ts';
import type { Version } from '../mvcc/types.ts';
import { ValueArena } from '../mvcc/value-arena.ts';
import { decodeKeyValue, decodeRevision } from './key-value.ts';
import type { MemberState, SnapshotSource } from './member-state.ts';

const format = new DatabaseFormat(() => Promise.resolve());

function stateOf(store: Store): MemberState {
  return {
    mark: {
      index: 4711,
      term: 3,
      conf: {
        voters: [1n, 0xfedcba9876543210n],
        learners: [5n],
        votersOutgoing: [1n, 6n],
        learnersNext: [6n],
        autoLeave: true,
      },
    },
    store: store.capture(),
    leases: [
      { id: 7587872347432435n, ttl: 9_000_000_000, remainingTtl: 4711 },
      { id: -5n, ttl: 60 },
    ],
    alarms: ['1/CORRUPT', '18364758544493064720/NOSPACE'],
    members: [
      { id: 1n, name: '', peerUrls: ['http://b:1', 'https://c:2'], clientUrls: [], isLearner: true },
      {
        id: 0xfedcba9876543210n,
        name: 'e "1"',
        peerUrls: ['http://a:1'],
        clientUrls: ['http://1234567890123456789:2'],
        isLearner: false,
      },
    ],
    removed: [0xabcn, 0xffffffffffffffffn],
    clusterVersion: '3.6.0',
    auth: {
      enabled: true,
      revision: 12,
      users: new Map([['root', Buffer.from([10, 4])]]),
      roles: new Map([
        ['r', Buffer.from([10, 1])],
        ['s', Buffer.alloc(0)],
      ]),
    },
  };
}
function sample(): MemberState {
  const store = new Store(() => undefined);
  for (let i = 0; i < 300; i++)
    store.write((txn) => txn.put(`k\xff${i % 100}`, Buffer.alloc(3000, i), i % 2 === 0 ? -5n : 0n));
  store.write((txn) => {
    txn.put('a', Buffer.alloc(0), 0n);
    txn.deleteRange({ key: 'k\xff7', end: undefined });
    txn.put('a', Buffer.from('2'), 7587872347432435n);
  });
  store.compact(200);
  return stateOf(store);
}
async function encode(state: MemberState): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of format.encode(state)) chunks.push(chunk);
  return Buffer.concat(chunks);
}
function source(bytes: Buffer): SnapshotSource {
  return { name: 'x.db', size: bytes.length, read: (position, length) => bytes.subarray(position, position + length) };
}
/** Reads the lazily loaded value of a stored version. */
function fieldsOf({ key, value, createRevision, modRevision, sub, version, lease }: Version): Version {
  return { key, value: Buffer.from(value), createRevision, modRevision, sub, version, lease };
}
function plain(state: MemberState): unknown {
  return { ...state, store: { ...state.store, versions: [...state.store.versions].map(fieldsOf) } };
}

describe('DatabaseFormat', () => {
  test('restores the complete state', async () => {
    const state = sample();
    const bytes = await encode(state);
    expect(bytes.length % 4096).toBe(32);
    expect(checkDatabase(openDatabase(source(bytes)))).toEqual([]);
    expect(plain(format.decode(source(bytes)))).toEqual(plain(state));
  });

  test('an empty state, and one without optional parts', async () => {
    const store = new Store(() => undefined);
    const state: MemberState = {
      mark: { index: 0, term: 0, conf: plainConf([1n]) },
      store: store.capture(),
      leases: [],
      alarms: [],
      members: [],
      removed: [],
    };
    expect(plain(format.decode(source(await encode(state))))).toEqual(plain(state));
  });

  test('a revision without a change or compaction', async () => {
    const state = sample();
    const raised = { ...state, store: { ...state.store, revision: 1_000_000_000_000 } };
    expect(format.decode(source(await encode(raised))).store.revision).toBe(1_000_000_000_000);
    const compacted = { ...state, store: { ...state.store, revision: 2_000_000, compactRevision: 2_000_000 } };
    const back = format.decode(source(await encode(compacted))).store;
    expect([back.revision, back.compactRevision, [...back.versions].length]).toEqual([2_000_000, 2_000_000, 100]);
  });

  test('a compaction at revision 0, which deletes nothing and is rejected the second time', async () => {
    const store = new Store(() => undefined);
    store.compact(0);
    const state = { ...sample(), store: store.capture() };
    expect(format.decode(source(await encode(state))).store.compactRevision).toBe(0);
  });

  test('any sequence of puts, deletes and compactions', async () => {
    const step = fc.oneof(
      fc.record({
        kind: fc.constant('write' as const),
        keys: fc.uniqueArray(fc.constantFrom('a', 'b', 'c', 'd'), { minLength: 1 }),
        deletes: fc.boolean(),
      }),
      fc.record({ kind: fc.constant('compact' as const), back: fc.nat(5) }),
    );
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 40 }), async (steps) => {
        const store = new Store(() => undefined);
        for (const one of steps) {
          if (one.kind === 'compact') {
            if (store.revision - one.back > Math.max(0, store.compactRevision))
              store.compact(store.revision - one.back);
          } else {
            store.write((txn) => {
              for (const key of one.keys)
                if (one.deletes) txn.deleteRange({ key, end: undefined });
                else txn.put(key, Buffer.from(key), 0n);
            });
          }
        }
        const state = stateOf(store);
        const back = format.decode(source(await encode(state)));
        expect(plain(back)).toEqual(plain(state));
        const again = new Store(() => undefined);
        again.restore(back.store);
        expect([...again.log.from(0)].map(fieldsOf)).toEqual([...store.log.from(store.compactRevision)].map(fieldsOf));
      }),
      { numRuns: 100 },
    );
  });

  test('rejects a file with a flipped bit, a missing end or a wrong header', async () => {
    const bytes = await encode(sample());
    for (let at = 0; at < bytes.length; at += 40_009) {
      const hit = Buffer.from(bytes);
      hit[at] = (hit[at] as number) ^ 4;
      expect(() => format.decode(source(hit))).toThrow('x.db is damaged: its SHA-256');
    }
    expect(() => format.decode(source(bytes.subarray(0, bytes.length - 1)))).toThrow('does not end with a digest');
    expect(() => format.decode(source(bytes.subarray(0, bytes.length - 4096)))).toThrow('x.db is damaged');
    expect(() => openDatabase(source(Buffer.alloc(8192)))).toThrow('not a bbolt database');
  });
});

describe('stored changes', () => {
  test('any version is restored', async () => {
    const number = fc.integer({ min: 1, max: Number.MAX_SAFE_INTEGER });
    await fc.assert(
      fc.property(
        fc.uint8Array({ minLength: 1, maxLength: 300 }),
        fc.uint8Array({ maxLength: 300 }),
        number,
        number,
        number,
        fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
        (key, value, one, two, count, lease) => {
          const version = {
            key: Buffer.from(key).toString('latin1'),
            value: Buffer.from(value),
            createRevision: Math.min(one, two),
            modRevision: Math.max(one, two),
            sub: 3,
            version: count,
            lease,
          };
          expect(
            fieldsOf(decodeKeyValue(encodeRecord(version), decodeRevision(revisionKey(version)), new ValueArena())),
          ).toEqual(version);
          const tombstone = { ...version, value: Buffer.alloc(0), createRevision: 0, version: 0, lease: 0n };
          expect(
            fieldsOf(decodeKeyValue(encodeRecord(tombstone), decodeRevision(revisionKey(tombstone)), new ValueArena())),
          ).toEqual(tombstone);
        },
      ),
    );
  });
});
