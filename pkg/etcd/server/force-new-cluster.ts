import { assert } from '../../base/assert.ts';
import type { Entry, HardState } from '../raft/types.ts';
import { bootstrapTerm } from './bootstrap.ts';
import type { OpenedDisk } from './disk.ts';
import { encodeMemberChange, replayMemberChanges } from './member-change.ts';
import { Membership, type Member, type MemberChange } from '../snapshot/membership.ts';

/** Returns the membership after the whole log is applied. */
function membersAtEnd(disk: OpenedDisk, clusterId: bigint): Membership {
  const membership = new Membership(clusterId);
  membership.restore(disk.state?.members ?? [], disk.state?.removed ?? []);
  replayMemberChanges(
    membership,
    disk.restored.entries.flatMap((entry) => (entry.type === 'confChange' ? entry.data : [])),
  );
  return membership;
}

/**
 * Creates a single-member cluster from this member's data, after the others are permanently lost. Everything in its log
 * becomes committed, and additional entries make this member a voter and remove the others. Entries that only the
 * others had are lost. The others must never start again.
 */
export async function forceNewCluster(
  disk: OpenedDisk,
  self: Pick<Member, 'id' | 'name' | 'peerUrls'>,
  clusterId: bigint,
): Promise<OpenedDisk> {
  const { restored, wal } = disk;
  const membership = membersAtEnd(disk, clusterId);
  const own = membership.get(self.id);
  assert(!membership.isRemoved(self.id), 'this member was removed from its cluster; use the data of another member');
  const changes: MemberChange[] = [];
  if (own === undefined)
    changes.push({ kind: 'add', member: { ...self, clientUrls: [], isLearner: false }, learnersMax: Infinity });
  else if (own.isLearner) changes.push({ kind: 'promote', id: self.id });
  for (const { id } of membership.list()) if (id !== self.id) changes.push({ kind: 'remove', id });
  const last = restored.entries.at(-1)?.index ?? restored.snapshot.index;
  const term = Math.max(
    restored.hardState.term,
    restored.entries.at(-1)?.term ?? restored.snapshot.term,
    bootstrapTerm,
  );
  const added = changes.map(
    (change, i): Entry => ({ term, index: last + 1 + i, type: 'confChange', data: encodeMemberChange(change, 0n) }),
  );
  const hardState: HardState = {
    term,
    vote: term === restored.hardState.term ? restored.hardState.vote : 0n,
    commit: last + added.length,
  };
  await wal.append(hardState, added, true);
  return { ...disk, restored: { ...restored, hardState, entries: [...restored.entries, ...added] } };
}
