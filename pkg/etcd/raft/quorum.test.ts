import * as fc from 'fast-check';
import { Configuration } from './configuration.ts';
import { majorityIndex, majorityOf, majorityVote } from './quorum.ts';
import type { ConfState, MemberId } from './types.ts';

const someMembers = fc.uniqueArray(fc.bigInt({ min: 1n, max: 9n }), { maxLength: 7 });
const state = fc
  .record({ voters: someMembers.filter((members) => members.length > 0), votersOutgoing: someMembers })
  .map(
    ({ voters, votersOutgoing }): ConfState => ({
      voters,
      votersOutgoing,
      learners: [],
      learnersNext: [],
      autoLeave: false,
    }),
  );
const indexes = fc.array(fc.nat(12), { minLength: 10, maxLength: 10 });
const ballots = fc.array(fc.constantFrom(true, false, undefined), { minLength: 10, maxLength: 10 });

/** A direct definition of a majority, as reference for the optimised one. */
function isMajority(voters: readonly MemberId[], in_: (member: MemberId) => boolean): boolean {
  return voters.length === 0 || voters.filter(in_).length > voters.length / 2;
}
function halves(conf: ConfState): readonly (readonly MemberId[])[] {
  return [conf.voters, conf.votersOutgoing];
}

describe('quorum', () => {
  test('an empty set of voters imposes no limit', () => {
    expect(majorityIndex([], () => 0)).toBe(Infinity);
    expect(majorityVote([], () => undefined)).toBe('won');
    expect([1, 2, 3, 4, 5].map(majorityOf)).toEqual([1, 2, 2, 3, 3]);
  });

  test('the committed index is the highest that a majority of each half has', async () => {
    await fc.assert(
      fc.property(state, indexes, (conf, at) => {
        const indexOf = (member: MemberId): number => at[Number(member)] as number;
        const reached = (index: number): boolean =>
          halves(conf).every((half) => isMajority(half, (member) => indexOf(member) >= index));
        const highest = Array.from({ length: 14 }, (_, index) => index)
          .filter(reached)
          .at(-1);
        expect(new Configuration(conf).committedIndex(indexOf)).toBe(highest);
      }),
      { numRuns: 2000 },
    );
  });

  test('a vote is won when each half has a majority, lost when one cannot get it any more', async () => {
    await fc.assert(
      fc.property(state, ballots, (conf, votes) => {
        const voteOf = (member: MemberId): boolean | undefined => votes[Number(member)];
        const won = halves(conf).every((half) => isMajority(half, (member) => voteOf(member) === true));
        const winnable = halves(conf).every((half) => isMajority(half, (member) => voteOf(member) !== false));
        expect(new Configuration(conf).voteResult(voteOf)).toBe(won ? 'won' : winnable ? 'pending' : 'lost');
      }),
      { numRuns: 2000 },
    );
  });

  test('any two quorums of consecutive configurations overlap', async () => {
    const kinds = fc.constantFrom('addVoter', 'addLearner', 'remove', 'update');
    const change = fc.record({ kind: kinds, member: fc.bigInt({ min: 1n, max: 5n }) });
    const set = fc.record({
      changes: fc.array(change, { maxLength: 5 }),
      transition: fc.constantFrom('auto', 'implicit', 'explicit'),
    });
    const subset = fc.array(fc.boolean(), { minLength: 6, maxLength: 6 });
    await fc.assert(
      fc.property(fc.array(set, { maxLength: 4 }), subset, subset, (sets, one, other) => {
        let before = new Configuration({
          voters: [1n, 2n, 3n],
          learners: [],
          votersOutgoing: [],
          learnersNext: [],
          autoLeave: false,
        });
        for (const changes of sets as Parameters<Configuration['changed']>[0][]) {
          const after = before.changed(changes);
          if (typeof after === 'string') continue;
          const agree =
            before.hasQuorum((member) => one[Number(member)] === true) &&
            after.hasQuorum((member) => other[Number(member)] === true);
          if (agree) expect(one.some((in_, i) => in_ && other[i] === true)).toBe(true);
          before = after;
        }
      }),
      { numRuns: 3000 },
    );
  });
});
