import * as fc from 'fast-check';
import { leaveJoint, type ConfChange, type ConfChangeSet, type Message } from '../raft/types.ts';
import {
  decodeAnyFrame,
  decodeConfChange,
  decodePeerFrame,
  decodeRaftMessage,
  encodeAnyFrame,
  encodeConfChange,
  encodePeerFrame,
  encodeRaftMessage,
  type PeerFrame,
} from './raft-codec.ts';

const large = 0xfedcba9876543210n;
const none = Buffer.alloc(0);

function message(fields: Partial<Message>): Message {
  return {
    type: 'append',
    from: 1n,
    to: large,
    term: 7,
    logTerm: 6,
    index: 2 ** 40,
    commit: 3,
    entries: [],
    reject: false,
    rejectHint: 0,
    context: '',
    ...fields,
  };
}

describe('messages', () => {
  test.each<[string, Message]>([
    [
      'an append',
      message({
        entries: [
          { term: 7, index: 2 ** 40 + 1, type: 'normal', data: Buffer.from('x') },
          { term: 7, index: 2 ** 40 + 2, type: 'normal', data: none },
        ],
      }),
    ],
    ['a rejection', message({ type: 'appendResponse', reject: true, rejectHint: 12 })],
    ['a read', message({ type: 'heartbeat', context: 'lease:12' })],
    [
      'a snapshot',
      message({
        type: 'snapshot',
        snapshot: {
          index: 9,
          term: 2,
          conf: { voters: [1n, large], learners: [3n], votersOutgoing: [1n, 4n], learnersNext: [4n], autoLeave: true },
        },
      }),
    ],
  ])('%s round-trips', (_, sent) => {
    expect(decodeRaftMessage(encodeRaftMessage(sent))).toEqual(sent);
    expect(decodePeerFrame(encodePeerFrame({ kind: 'batch', messages: [sent, sent] }))).toEqual({
      kind: 'batch',
      messages: [sent, sent],
    });
  });
});

describe('hand-written codecs for frequent messages', () => {
  const whole = fc.integer({ min: 0, max: 2 ** 48 });
  const daily = fc.record({
    term: whole,
    index: whole,
    type: fc.constant('normal' as const),
    data: fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes)),
  });
  const change = {
    term: 1,
    index: 1,
    type: 'confChange' as const,
    data: encodeConfChange({ kind: 'addLearner', member: large }, 5n, none),
  };
  const entry = fc.oneof({ weight: 5, arbitrary: daily }, { weight: 1, arbitrary: fc.constant(change) });
  const anyMessage: fc.Arbitrary<Message> = fc.record({
    type: fc.constantFrom(
      'append' as const,
      'appendResponse' as const,
      'heartbeat' as const,
      'readIndex' as const,
      'preVoteResponse' as const,
    ),
    from: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }),
    to: fc.constantFrom(1n, large),
    term: whole,
    logTerm: whole,
    index: whole,
    commit: whole,
    entries: fc.array(entry, { maxLength: 3 }),
    reject: fc.boolean(),
    rejectHint: whole,
    context: fc.constantFrom('', 'news', 'é'),
  });
  const anyBatch = fc
    .array(anyMessage, { minLength: 1, maxLength: 4 })
    .map((messages): PeerFrame => ({ kind: 'batch', messages }));

  test('encode and decode like the general codec', async () => {
    await fc.assert(
      fc.property(anyBatch, (frame) => {
        const bytes = encodePeerFrame(frame);
        expect(bytes.equals(encodeAnyFrame(frame))).toBe(true);
        expect(decodePeerFrame(bytes)).toEqual(decodeAnyFrame(bytes));
      }),
    );
  });
  test('treat truncated and damaged messages like the general codec', async () => {
    const outcome = (read: (bytes: Buffer) => PeerFrame, bytes: Buffer): unknown => {
      try {
        return read(bytes);
      } catch {
        return 'refused';
      }
    };
    await fc.assert(
      fc.property(anyBatch, fc.nat(), fc.nat(255), (frame, at, byte) => {
        const bytes = encodeAnyFrame(frame);
        const cut = bytes.subarray(0, at % bytes.length);
        expect(outcome(decodePeerFrame, cut)).toEqual(outcome(decodeAnyFrame, cut));
        const damaged = Buffer.from(bytes);
        damaged[at % bytes.length] = byte;
        expect(outcome(decodePeerFrame, damaged)).toEqual(outcome(decodeAnyFrame, damaged));
      }),
    );
  });
});

describe('configuration changes', () => {
  const single: ConfChange = { kind: 'addLearner', member: large };
  const set: ConfChangeSet = {
    changes: [
      { kind: 'addVoter', member: 2n },
      { kind: 'remove', member: large },
    ],
    transition: 'explicit',
  };

  test.each<[string, ConfChange | ConfChangeSet, bigint, Buffer]>([
    ['a single one', single, 5n, Buffer.from('{"id":1}')],
    ['a single change with type and ID 0', { kind: 'addVoter', member: 0n }, 0n, none],
    ['a set', set, 0n, Buffer.from('[{}]')],
    ['a set of one change', { changes: [single], transition: 'auto' }, 0n, none],
    ['an explicit empty set', { changes: [], transition: 'explicit' }, 0n, none],
    ['leaving the joint configuration', leaveJoint, 0n, none],
    ['leaving, with a context', leaveJoint, 0n, Buffer.from('x')],
  ])('%s round-trips through the log', (_, change, id, context) => {
    expect(decodeConfChange(encodeConfChange(change, id, context))).toEqual({ change, id, context });
  });

  test("have the same bytes as upstream's", () => {
    // ConfChange writes id, type and node_id always; ConfChangeV2 writes its transition always; leaving writes nothing.
    expect(encodeConfChange({ kind: 'remove', member: 3n }, 9n, none).toString('hex')).toMatch(/^080910011803(2200)?$/);
    expect(
      encodeConfChange({ changes: [{ kind: 'addLearner', member: 3n }], transition: 'implicit' }, 0n, none).toString(
        'hex',
      ),
    ).toMatch(/^0801120408031003(1a00)?$/);
    expect(encodeConfChange(leaveJoint, 0n, none)).toEqual(none);
  });

  test("have the same entry type as upstream's: 1 for a single one, 2 for a set and for leaving", () => {
    const typeOf = (data: Buffer): string => {
      const entries = [{ term: 1, index: 1, type: 'confChange' as const, data }];
      expect(decodeRaftMessage(encodeRaftMessage(message({ entries }))).entries).toEqual(entries);
      // The entry is field 7 of the message; its type is written first.
      const bytes = encodeRaftMessage(message({ index: 1, entries })).toString('hex');
      return /3a..08(0[012])/.exec(bytes)?.[1] ?? 'none';
    };
    expect(
      [encodeConfChange(single, 5n, none), encodeConfChange(set, 0n, none), encodeConfChange(leaveJoint, 0n, none)].map(
        typeOf,
      ),
    ).toEqual(['01', '02', '02']);
  });
});
