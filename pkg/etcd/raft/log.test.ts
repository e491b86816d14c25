import * as fc from 'fast-check';
import { RaftLog } from './log.ts';
import type { Entry } from './types.ts';

function entry(index: number, term: number, bytes = 1): Entry {
  return { index, term, type: 'normal', data: Buffer.alloc(bytes) };
}
function logOf(...terms: readonly number[]): RaftLog {
  const log = new RaftLog({ index: 0, term: 0 }, []);
  terms.forEach((term, i) => log.append(entry(i + 1, term)));
  return log;
}
function termsOf(log: RaftLog): number[] {
  return log.slice(log.firstIndex, log.lastIndex + 1).map((one) => one.term);
}

describe('tryAppend', () => {
  test.each([
    ['the base is beyond the end', [1, 1], 3, 1, [], undefined, [1, 1]],
    ['the base has another term', [1, 1], 2, 2, [2], undefined, [1, 1]],
    ['all is new', [1], 1, 1, [1, 2], 3, [1, 1, 2]],
    ['all is known: nothing is cut off, the message may be old', [1, 1, 1], 0, 0, [1], 1, [1, 1, 1]],
    ['a tail conflicts', [1, 1, 1, 1], 1, 1, [1, 2], 3, [1, 1, 2]],
    ['everything conflicts', [1, 1], 0, 0, [3], 1, [3]],
  ])('%s', (_, own, index, term, terms, matched, expected) => {
    const log = logOf(...own);
    expect(
      log.tryAppend(
        index,
        term,
        terms.map((one, i) => entry(index + 1 + i, one)),
      ),
    ).toBe(matched);
    expect(termsOf(log)).toEqual(expected);
  });

  test('a committed entry never changes', () => {
    const log = logOf(1, 1, 1);
    log.commitTo(2);
    expect(() => log.tryAppend(1, 1, [entry(2, 2)])).toThrow('a committed entry would change');
  });

  test('an entry that replaces a stable one is not stable', () => {
    const log = logOf(1, 1, 1);
    log.stableTo(3, 1);
    log.tryAppend(1, 1, [entry(2, 2)]);
    expect(log.stable).toBe(1);
    // The write of the replaced entry completes only now.
    log.stableTo(3, 1);
    log.stableTo(2, 1);
    expect(log.stable).toBe(1);
    expect(log.unstable()).toEqual([entry(2, 2)]);
  });
});

test('findConflict skips whole terms', () => {
  const log = logOf(1, 1, 3, 3, 5);
  expect([log.findConflict(5, 4), log.findConflict(9, 9), log.findConflict(4, 2), log.findConflict(2, 0)]).toEqual([
    { index: 4, term: 3 },
    { index: 5, term: 5 },
    { index: 2, term: 1 },
    { index: 0, term: 0 },
  ]);
});

test('slice gives at least one entry, then as many as fit', () => {
  const log = new RaftLog({ index: 0, term: 0 }, [entry(1, 1, 10), entry(2, 1, 5), entry(3, 1, 5)]);
  expect(log.slice(1, 4, 1).map((one) => one.index)).toEqual([1]);
  expect(log.slice(1, 4, 15).map((one) => one.index)).toEqual([1, 2]);
  expect(log.slice(1, 4, 20).map((one) => one.index)).toEqual([1, 2, 3]);
  expect(() => log.slice(1, 5)).toThrow('slice outside the log');
  log.commitTo(3);
  log.appliedTo(2);
  log.compact(2);
  expect(() => log.slice(2, 4)).toThrow('slice outside the log');
});

describe('a restored log', () => {
  test('must not have gaps or decreasing terms', () => {
    expect(() => new RaftLog({ index: 3, term: 1 }, [entry(5, 1)])).toThrow('gap');
    expect(() => new RaftLog({ index: 3, term: 1 }, [entry(4, 2), entry(5, 1)])).toThrow('decrease');
  });
  test('drops the tail that a snapshot has replaced', () => {
    const log = new RaftLog({ index: 3, term: 5 }, [entry(4, 2), entry(5, 4)]);
    expect([log.lastIndex, log.lastTerm, log.stable]).toEqual([3, 5, 3]);
  });
});

test('any sequence of appends, conflicts, commits and compactions behaves like a plain list', async () => {
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ kind: fc.constant('append' as const), count: fc.integer({ min: 1, max: 40 }) }),
    },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('conflict' as const), back: fc.nat(30) }) },
    {
      weight: 4,
      arbitrary: fc.record({ kind: fc.constant('commit' as const), share: fc.double({ min: 0, max: 1, noNaN: true }) }),
    },
    {
      weight: 3,
      arbitrary: fc.record({
        kind: fc.constant('compact' as const),
        share: fc.double({ min: 0, max: 1, noNaN: true }),
      }),
    },
    {
      weight: 4,
      arbitrary: fc.record({
        kind: fc.constant('read' as const),
        low: fc.double({ min: 0, max: 1, noNaN: true }),
        bytesMax: fc.nat(50),
      }),
    },
  );
  await fc.assert(
    fc.property(fc.array(step, { minLength: 20, maxLength: 150 }), (steps) => {
      const log = new RaftLog({ index: 0, term: 0 }, []);
      let model: Entry[] = [];
      let [mark, term] = [0, 1];
      for (const one of steps) {
        const last = mark + model.length;
        if (one.kind === 'append')
          for (let i = 1; i <= one.count; i++) {
            log.append(entry(last + i, term));
            model.push(entry(last + i, term));
          }
        else if (one.kind === 'conflict') {
          const at = Math.max(log.committed, last - one.back);
          term++;
          log.tryAppend(at, log.term(at) as number, [entry(at + 1, term)]);
          model = [...model.filter((held) => held.index <= at), entry(at + 1, term)];
        } else if (one.kind === 'commit') {
          log.commitTo(Math.max(log.committed, Math.round(last * one.share)));
          log.stableTo(log.lastIndex, log.lastTerm);
          log.appliedTo(log.committed);
        } else if (one.kind === 'compact') {
          mark = Math.max(mark, Math.round(log.applied * one.share));
          log.compact(mark);
          model = model.filter((held) => held.index > mark);
        } else if (model.length > 0) {
          const low = mark + 1 + Math.floor(one.low * (model.length - 1));
          const rest = model.filter((held) => held.index >= low);
          expect(log.slice(low, mark + model.length + 1, one.bytesMax)).toEqual(
            rest.slice(0, Math.max(1, one.bytesMax)),
          );
        }
        expect([log.firstIndex, log.lastIndex, log.lastTerm]).toEqual([
          mark + 1,
          mark + model.length,
          model.at(-1)?.term ?? log.mark.term,
        ]);
      }
    }),
    { numRuns: 60 },
  );
});

test('compaction after every entry does not copy the array every time', () => {
  const log = new RaftLog({ index: 0, term: 0 }, []);
  const kept = 1000;
  for (let index = 1; index <= 20_000; index++) {
    log.append(entry(index, 1));
    log.commitTo(index);
    log.stableTo(index, 1);
    log.appliedTo(index);
    log.compact(Math.max(0, index - kept));
  }
  expect([log.firstIndex, log.lastIndex]).toEqual([20_001 - kept, 20_000]);
  expect(log.slice(20_000, 20_001)).toEqual([entry(20_000, 1)]);
});
