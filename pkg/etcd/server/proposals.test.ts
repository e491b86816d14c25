import * as fc from 'fast-check';
import { VirtualClock } from '../../base/clock.ts';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import { codec } from '../wire/codec.ts';
import { Proposals } from './proposals.ts';
import { RequestIds } from './request-id.ts';

interface Made {
  readonly proposals: Proposals;
  readonly taken: Buffer[];
  readonly clock: VirtualClock;
  /** The present leader; undefined when there is none. */
  term: number | undefined;
}

function setUp(term?: number): Made {
  const taken: Buffer[] = [];
  const clock = new VirtualClock();
  const made: Made = {
    taken,
    clock,
    term,
    proposals: new Proposals({
      clock,
      ids: new RequestIds(1n, 1),
      timeoutMs: 1000,
      requestBytesMax: 1000,
      propose: (bytes) => {
        if (made.term !== undefined) taken.push(bytes);
        return made.term;
      },
    }),
  };
  return made;
}

describe('Proposals', () => {
  test('a request waits for a leader and is proposed once', () => {
    const made = setUp();
    made.proposals.propose({ put: { key: Buffer.from('a') } }).catch(() => undefined);
    made.term = 2;
    made.proposals.offerAgain();
    made.proposals.offerAgain();
    expect(made.taken).toHaveLength(1);
  });
  test('a proposal that only this leader may make is never sent to the next', async () => {
    const made = setUp();
    const requested = made.proposals.propose({ lease_revoke: { ID: '7' } }, 'once');
    await expect(requested).rejects.toMatchObject({ code: 'leaderChanged' });
    made.term = 2;
    made.proposals.offerAgain();
    expect(made.taken).toHaveLength(0);
    expect(made.proposals.count).toBe(0);
  });
  test('each request has its own timeout', async () => {
    const made = setUp();
    made.term = 2;
    const late: string[] = [];
    const query = (name: string): void => {
      made.proposals
        .propose({ put: { key: Buffer.from(name) } })
        .catch((err: { code: string }) => late.push(`${name} ${err.code}`));
    };
    const pass = async (ms: number): Promise<void> => {
      made.clock.advance(ms);
      await Promise.resolve();
    };
    query('a');
    await pass(400);
    query('b');
    await pass(599);
    expect(late).toEqual([]);
    await pass(1);
    expect(late).toEqual(['a timeout']);
    await pass(399);
    expect(made.proposals.count).toBe(1);
    await pass(1);
    expect(late).toEqual(['a timeout', 'b timeout']);
    query('c');
    await pass(1000);
    expect(late).toHaveLength(3);
  });
  test('the proposer applies the same request that other members decode', async () => {
    const text = fc.constantFrom('', 'root', 'é', '\0', '\ud800', 'a\udc00b', '__proto__', 'x'.repeat(300));
    const number = fc.constantFrom('0', '1', '-1', '9007199254740993', '9223372036854775807');
    const op = fc.oneof(
      fc.record({ request_put: fc.record({ lease: number }) }),
      fc.record({ request_range: fc.record({ limit: number, sort_order: fc.constantFrom('NONE', 'ASCEND', 7) }) }),
    );
    const received = (type: string, message: fc.Arbitrary<object>): fc.Arbitrary<unknown> =>
      message.map((one) => codec(`etcdserverpb.${type}`).decode(codec(`etcdserverpb.${type}`).encode(one)));
    const request = fc.oneof(
      fc.record({ put: received('PutRequest', fc.record({ key: fc.uint8Array({ maxLength: 3 }), lease: number })) }),
      fc.record({ put: fc.constant({}), header: fc.record({ username: text, auth_revision: number }) }),
      fc.record({ txn: received('TxnRequest', fc.record({ success: fc.array(op, { maxLength: 2 }) })) }),
      fc.record({ auth_user_add: fc.record({ name: text, hashedPassword: text }) }),
      fc.record({ alarm: fc.record({ memberID: number, alarm: fc.constantFrom('NOSPACE', 7, -1, 'NONE') }) }),
    );
    let proposed = 0;
    await fc.assert(
      fc.property(request, (one) => {
        const { proposals, taken } = setUp(2);
        let pending: Promise<unknown> = Promise.resolve();
        try {
          pending = proposals.propose(one as InternalRaftRequest);
        } catch {
          // The request was rejected, so the log must be empty.
          expect(taken).toEqual([]);
        }
        pending.catch(() => undefined);
        for (const bytes of taken) {
          proposed++;
          expect(proposals.requestIn(bytes)).toEqual(proposals.requestIn(Buffer.from(bytes)));
        }
      }),
      { numRuns: 500 },
    );
    expect(proposed).toBeGreaterThan(100);
  });
  test('an entry that no member could read is not proposed', () => {
    const { proposals, taken } = setUp(2);
    expect(() => proposals.propose({ auth_role_add: { name: '\ud800' } })).toThrow('not valid');
    expect(taken).toEqual([]);
    expect(proposals.count).toBe(0);
  });
});
