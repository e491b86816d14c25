import * as fc from 'fast-check';
import {
  checkLinearizable,
  compareAndSwap,
  get,
  put,
  remove,
  type HistoryEntry,
  type Operation,
  type Outcome,
  type Step,
  type Value,
} from './linearizability.ts';

const wrote: Outcome = { succeeded: true, seen: ['unseen'] };
function saw(value: Value): Outcome {
  return { succeeded: true, seen: [{ value }] };
}
/** client, start, end, operation, result; undefined for an unknown outcome. */
function entry(
  client: string,
  invokedAt: number,
  completedAt: number,
  operation: Operation,
  outcome: Outcome | undefined,
): HistoryEntry {
  return { client, operation, outcome, invokedAt, completedAt };
}
function kindOf(...history: HistoryEntry[]): string {
  return checkLinearizable(history).kind;
}

describe('checkLinearizable accepts', () => {
  test('no operations, and a single client', () => {
    expect(kindOf()).toBe('linearizable');
    expect(
      kindOf(
        entry('a', 0, 1, put('x', '1'), wrote),
        entry('a', 2, 3, get('x'), saw('1')),
        entry('a', 4, 5, remove('x'), saw('1')),
        entry('a', 6, 7, get('x'), saw(null)),
      ),
    ).toBe('linearizable');
  });
  test('a read during a write with either value', () => {
    for (const value of [null, '1'])
      expect(kindOf(entry('a', 0, 10, put('x', '1'), wrote), entry('b', 1, 2, get('x'), saw(value)))).toBe(
        'linearizable',
      );
  });
  test('a write of unknown outcome that takes effect late or never', () => {
    const lost = entry('a', 0, Infinity, put('x', '1'), undefined);
    expect(kindOf(lost, entry('b', 5, 6, get('x'), saw(null)), entry('b', 7, 8, get('x'), saw('1')))).toBe(
      'linearizable',
    );
    expect(kindOf(lost, entry('b', 5, 6, get('x'), saw(null)))).toBe('linearizable');
  });
  test('a swap that fails because of a concurrent one', () => {
    expect(
      kindOf(
        entry('a', 0, 9, compareAndSwap('x', null, '1'), wrote),
        entry('b', 0, 9, compareAndSwap('x', null, '2'), { succeeded: false, seen: [{ value: '1' }] }),
      ),
    ).toBe('linearizable');
  });
  test('many writes of unknown outcome', () => {
    const lost = Array.from({ length: 60 }, (_, i) => entry('a', i, Infinity, put('x', `l${i}`), undefined));
    expect(kindOf(...lost, entry('b', 100, 101, get('x'), saw('l7')), entry('b', 102, 103, get('x'), saw('l3')))).toBe(
      'linearizable',
    );
  });
});

describe('checkLinearizable rejects', () => {
  test('a stale read', () => {
    expect(
      kindOf(
        entry('a', 0, 1, put('x', '1'), wrote),
        entry('a', 2, 3, put('x', '2'), wrote),
        entry('b', 4, 5, get('x'), saw('1')),
      ),
    ).toBe('violated');
  });
  test('a lost write', () => {
    expect(kindOf(entry('a', 0, 1, put('x', '1'), wrote), entry('b', 2, 3, get('x'), saw(null)))).toBe('violated');
  });
  test('a value that was never written', () => {
    expect(kindOf(entry('b', 2, 3, get('x'), saw('7')))).toBe('violated');
  });
  test('two reads of which only the first sees a write', () => {
    expect(
      kindOf(
        entry('a', 0, 10, put('x', '1'), wrote),
        entry('b', 1, 2, get('x'), saw('1')),
        entry('c', 3, 4, get('x'), saw(null)),
      ),
    ).toBe('violated');
  });
  test('two swaps from the same value that both succeed', () => {
    expect(
      kindOf(
        entry('a', 0, 9, compareAndSwap('x', null, '1'), wrote),
        entry('b', 0, 9, compareAndSwap('x', null, '2'), wrote),
      ),
    ).toBe('violated');
  });
  test('a write of unknown outcome that takes effect twice', () => {
    expect(
      kindOf(
        entry('a', 0, Infinity, put('x', '1'), undefined),
        entry('b', 1, 2, get('x'), saw('1')),
        entry('b', 3, 4, put('x', '2'), wrote),
        entry('b', 5, 6, get('x'), saw('1')),
      ),
    ).toBe('violated');
  });
  test('half of a transaction', () => {
    const both: Operation = {
      when: [],
      then: [
        { kind: 'put', key: 'x', value: '1' },
        { kind: 'put', key: 'y', value: '1' },
      ],
      otherwise: [],
    };
    const range: Operation = { when: [], then: [{ kind: 'range', from: 'x', to: 'z' }], otherwise: [] };
    const write = entry('a', 0, 10, both, { succeeded: true, seen: ['unseen', 'unseen'] });
    const shows = (found: readonly (readonly [string, string])[]): HistoryEntry =>
      entry('b', 1, 2, range, { succeeded: true, seen: [{ found }] });
    expect(
      kindOf(
        write,
        shows([
          ['x', '1'],
          ['y', '1'],
        ]),
      ),
    ).toBe('linearizable');
    expect(kindOf(write, shows([['x', '1']]))).toBe('violated');
  });
  test('and reports the result and the possible states', () => {
    const verdict = checkLinearizable([entry('a', 0, 1, put('x', '1'), wrote), entry('b', 2, 3, get('x'), saw('9'))]);
    expect(verdict).toMatchObject({
      kind: 'violated',
      keys: ['x'],
      explanation: expect.stringMatching(/client b.*"9".*\{x=1\}/) as string,
    });
  });
});

/** Runs calls in sequence on a map and then extends the duration of each: such a history is always linearizable. */
const steps = fc.array(
  fc.record({
    client: fc.integer({ min: 0, max: 3 }),
    key: fc.constantFrom('x', 'y'),
    write: fc.boolean(),
    before: fc.integer({ min: 0, max: 15 }),
    after: fc.integer({ min: 0, max: 15 }),
    unknown: fc.boolean(),
  }),
  { maxLength: 40 },
);

function historyOf(calls: typeof steps extends fc.Arbitrary<infer T> ? T : never): HistoryEntry[] {
  const state = new Map<string, string>();
  return calls.map(({ client, key, write, before, after, unknown }, i) => {
    const step: Step = write ? { kind: 'put', key, value: `v${i}` } : { kind: 'get', key };
    const outcome = write ? wrote : saw(state.get(key) ?? null);
    if (write) state.set(key, `v${i}`);
    return entry(
      String(client),
      10 * i - before,
      10 * i + after,
      { when: [], then: [step], otherwise: [] },
      unknown && write ? undefined : outcome,
    );
  });
}

test('any history of a map is linearizable, whatever the durations of the calls', async () => {
  await fc.assert(fc.property(steps, (calls) => checkLinearizable(historyOf(calls)).kind === 'linearizable'));
});

test('a late read of an overwritten value is never linearizable', async () => {
  await fc.assert(
    fc.property(steps, (calls) => {
      const end = 10 * calls.length + 100;
      const history = [
        ...historyOf(calls),
        entry('w', end, end + 1, put('x', 'old'), wrote),
        entry('w', end + 2, end + 3, put('x', 'new'), wrote),
        entry('r', end + 4, end + 5, get('x'), saw('old')),
      ];
      return checkLinearizable(history).kind === 'violated';
    }),
  );
});
