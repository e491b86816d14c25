import { leaveJoint, type ConfChange, type ConfChangeSet } from '../types.ts';

/**
 * Parses a configuration change from a test: "addVoter 4", "auto addVoter 4 remove 2", or an empty string to leave the
 * joint configuration.
 */
export function changeOf(text: string): ConfChange | ConfChangeSet {
  if (text === '') return leaveJoint;
  const words = text.split(' ');
  const transition = words.length % 2 === 0 ? undefined : words.shift();
  const changes = words
    .filter((_, i) => i % 2 === 0)
    .map((kind, i) => ({ kind, member: BigInt(words[2 * i + 1] ?? 0) }) as ConfChange);
  return transition === undefined ? (changes[0] as ConfChange) : ({ changes, transition } as ConfChangeSet);
}
