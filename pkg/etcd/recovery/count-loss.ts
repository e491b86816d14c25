import type { LogMark } from '../raft/log.ts';
import { requestCodec } from '../server/proposals.ts';
import type { InspectedMember } from './inspect-member.ts';
import type { LatestMembership } from './latest-membership.ts';
import { isNewer } from './merge-history.ts';

export interface Loss {
  /** The entries that are known to have followed the recovered ones. */
  readonly lostEntries: number;
  /** Why an unknown number of further entries may be lost. */
  readonly unknownLoss: string | undefined;
  /** A lost entry concerns users, roles or whether authentication is on. */
  readonly losesAuthChanges: boolean;
}

export function hasHadPeers({ membership, activeIds }: LatestMembership): boolean {
  return membership.size > 1 || activeIds.size > 1 || membership.removed.size > 0;
}

/** Compares the recovered history, which ends at `last`, with all traces of later entries. */
export function countLoss(last: LogMark, members: readonly InspectedMember[], latest: LatestMembership): Loss {
  const logEnds: LogMark[] = members.flatMap(({ entries }) => entries.at(-1) ?? []);
  const newest = logEnds.reduce((a, b) => (isNewer(b, a) ? b : a), last);
  const lastKnownIndex = Math.max(last.index, newest.index, ...members.map(({ commit }) => commit));
  const laterEntries = members.flatMap(({ entries }) => entries.filter(({ index }) => index > last.index));
  const mayBeReplaced = newest.term > last.term && hasHadPeers(latest);
  const replacement = mayBeReplaced ? 'a later leader may have replaced the last recovered entries' : undefined;
  return {
    lostEntries: lastKnownIndex - last.index,
    unknownLoss: unreadableEnds(members, latest) ?? interruptedRecovery(members) ?? replacement,
    losesAuthChanges: laterEntries.some(({ type, data }) => type === 'normal' && changesAuth(data)),
  };
}

/** An acknowledged write is in the logs of a majority, so it leaves a trace if half of the logs have their end. */
function unreadableEnds(
  members: readonly InspectedMember[],
  { membership, index, activeIds }: LatestMembership,
): string | undefined {
  const unreadable = members.filter(({ isEndUnreadable }) => isEndUnreadable);
  const ids = members.map(({ identity }) => identity.memberId);
  if ([...activeIds].some((id) => !ids.includes(id))) return 'the missing members may have accepted more writes';
  if (unreadable.length === 0) return undefined;
  const voters = membership.voters().map(({ id }) => id);
  const witnesses = members.filter(
    ({ identity, isEndUnreadable, commit }) =>
      voters.includes(identity.memberId) && !isEndUnreadable && commit >= index,
  );
  if (2 * witnesses.length >= voters.length) return undefined;
  return `the end of the log is unreadable in ${unreadable.map(({ dataDirectory }) => dataDirectory).join(', ')}`;
}

/** A recovery leaves no entries, and a snapshot of a term that the old logs have not reached. */
function interruptedRecovery(members: readonly InspectedMember[]): string | undefined {
  const recovered = members.find(
    ({ entries, damage, snapshot }) =>
      entries.length === 0 &&
      damage === undefined &&
      members.some(({ highestTerm }) => highestTerm < (snapshot?.mark.term ?? 0)),
  );
  return recovered && `${recovered.dataDirectory} has only a snapshot, which may be from an interrupted recovery`;
}

function changesAuth(request: Buffer): boolean {
  return Object.entries(requestCodec.decode(request)).some(
    ([field, value]) => value !== undefined && field.startsWith('auth_') && !/_(get|list|status)$/.test(field),
  );
}
