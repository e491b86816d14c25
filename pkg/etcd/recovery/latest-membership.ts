/** The data can go back to before the damage. The membership cannot, because the members that joined still exist. */
import type { Entry } from '../raft/types.ts';
import { decodeMemberChange, replayMemberChanges } from '../server/member-change.ts';
import type { MembershipAt } from '../server/membership-file.ts';
import { requestCodec } from '../server/proposals.ts';
import { bigintOf } from '../server/wire-values.ts';
import { Membership } from '../snapshot/membership.ts';
import type { InspectedMember } from './inspect-member.ts';

export interface LatestMembership {
  readonly membership: Membership;
  /** The membership is the same from this entry on. */
  readonly index: number;
  /** The members that have left a trace and were not removed, even if the entries that added them are lost. */
  readonly activeIds: ReadonlySet<bigint>;
  /** A change may be hidden in unreadable entries, because no member has the membership file. */
  readonly isInDoubt: boolean;
}

/** Takes the newest copy of the membership, and applies all readable changes after it, also those beyond the damage. */
export function latestMembership(clusterId: bigint, members: readonly InspectedMember[]): LatestMembership {
  const copy = newestCopy(members);
  const membership = new Membership(clusterId);
  membership.restore(copy.members, copy.removed);
  const commit = Math.max(...members.map((member) => member.commit));
  const entries = newestEntriesAfter(copy.index, members);
  const activeIds = new Set(members.flatMap(({ votes }) => [...votes]));
  let { index } = copy;
  for (const entry of entries) {
    if (entry.type === 'confChange') {
      applyChange(membership, entry, commit);
      index = entry.index;
    } else if (entry.data.length > 0) {
      const published = requestCodec.decode(entry.data).cluster_member_attr_set;
      if (published === undefined) continue;
      const { name = '', client_urls: clientUrls = [] } = published.member_attributes ?? {};
      membership.publish(bigintOf(published.member_ID), name, clientUrls);
      activeIds.add(bigintOf(published.member_ID));
    }
  }
  const hasGap = copy.index + entries.length < Math.max(commit, entries.at(-1)?.index ?? 0);
  const hasUnreadableEntries = hasGap || members.every(({ isEndUnreadable }) => isEndUnreadable);
  const isInDoubt = hasUnreadableEntries && members.every(({ savedMembership }) => savedMembership === undefined);
  // A member without a name was added, but has never started.
  for (const { id, name } of membership.list()) {
    if (name !== '' || isInDoubt) activeIds.add(id);
  }
  for (const id of members.flatMap(({ snapshotMembers }) => [...snapshotMembers])) {
    if (membership.get(id) === undefined) activeIds.add(id);
  }
  for (const id of membership.removed) activeIds.delete(id);
  return { membership, index, activeIds, isInDoubt };
}

function newestCopy(members: readonly InspectedMember[]): MembershipAt {
  const copies: MembershipAt[] = [{ index: 0, members: [], removed: [] }];
  for (const { snapshot, savedMembership } of members) {
    if (savedMembership !== undefined) copies.push(savedMembership);
    if (snapshot !== undefined) copies.push({ ...snapshot, index: snapshot.mark.index });
  }
  const newest = copies.reduce((a, b) => (b.index > a.index ? b : a));
  // After --force-new-cluster, a removed member can have a higher index than the member that removed it.
  return { index: newest.index, members: newest.members, removed: copies.flatMap(({ removed }) => removed) };
}

/** Returns at most one entry for each index, without those that a later leader has replaced. */
function newestEntriesAfter(index: number, members: readonly InspectedMember[]): Entry[] {
  const candidates = members.flatMap(({ entries }) => entries.filter((entry) => entry.index > index));
  const entries: Entry[] = [];
  for (const entry of candidates.sort((a, b) => a.index - b.index || b.term - a.term)) {
    const last = entries.at(-1);
    if (last === undefined || (entry.index > last.index && entry.term >= last.term)) entries.push(entry);
  }
  return entries;
}

function applyChange(membership: Membership, { index, data }: Entry, commit: number): void {
  const removals = decodeMemberChange(data).changes.filter((change) => change.kind === 'remove');
  // The others may have discarded an uncommitted removal.
  if (removals.length > 0 && index > commit) return;
  replayMemberChanges(membership, [data]);
  // The entry that added the member may be lost.
  for (const removal of removals) {
    if (membership.get(removal.id) === undefined) membership.apply(removal);
  }
}
