import type { MemberId } from './types.ts';

export type VoteResult = 'won' | 'lost' | 'pending';

export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/**
 * Returns the highest index that a majority has reached. Infinity without voters, so that the absent half of a simple
 * configuration imposes no limit.
 */
export function majorityIndex(voters: readonly MemberId[], indexOf: (member: MemberId) => number): number {
  if (voters.length === 0) return Infinity;
  const indexes = voters.map(indexOf).sort((a, b) => b - a);
  return indexes[majorityOf(voters.length) - 1] as number;
}

/**
 * Returns the result of an election. `voteOf` returns undefined for a missing vote. Without voters the result is 'won'.
 */
export function majorityVote(
  voters: readonly MemberId[],
  voteOf: (member: MemberId) => boolean | undefined,
): VoteResult {
  const needed = voters.length === 0 ? 0 : majorityOf(voters.length);
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = voteOf(voter);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  if (granted >= needed) return 'won';
  return granted + missing >= needed ? 'pending' : 'lost';
}
