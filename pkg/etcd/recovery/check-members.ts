import type { Membership } from '../snapshot/membership.ts';
import type { InspectedMember } from './inspect-member.ts';
import type { LatestMembership } from './latest-membership.ts';

/** Throws unless the directories are those of different members of one cluster. */
export function requireOneCluster(members: readonly InspectedMember[]): void {
  for (const [position, { dataDirectory, identity }] of members.entries()) {
    for (const other of members.slice(0, position)) {
      const both = `${other.dataDirectory} and ${dataDirectory}`;
      if (other.identity.clusterId !== identity.clusterId) throw new Error(`${both} belong to different clusters`);
      if (other.identity.memberId === identity.memberId) throw new Error(`${both} belong to the same member`);
    }
  }
}

export function requirePresentMembers(membership: Membership, members: readonly InspectedMember[]): void {
  for (const { dataDirectory, identity, hasRemovedMarker } of members) {
    if (hasRemovedMarker || membership.isRemoved(identity.memberId)) {
      throw new Error(`the member of ${dataDirectory} was removed from its cluster; name only the present members`);
    }
    if (membership.get(identity.memberId) === undefined) {
      throw new Error(
        `no readable record adds the member of ${dataDirectory} to its cluster; recover from the other members' ` +
          'directories, or restore a backup instead',
      );
    }
  }
}

/** Returns the names of the members whose directories are missing, by ID. */
export function missingMembers(
  { membership, activeIds }: LatestMembership,
  members: readonly InspectedMember[],
): Map<bigint, string> {
  const missingIds = [...activeIds].filter((id) => members.every(({ identity }) => identity.memberId !== id));
  return new Map(missingIds.map((id) => [id, membership.get(id)?.name || id.toString(16)]));
}

export function missingMembersError(names: readonly string[], isInDoubt: boolean): Error {
  const reservation = isInDoubt ? ', unless an unreadable entry has removed them' : '';
  return new Error(
    `the cluster also has the members ${names.join(', ')}${reservation}. If they have a quorum, replace the damaged ` +
      'member with "etcdctl member remove" and "etcdctl member add". Otherwise stop them, and name the data ' +
      'directories of all members in --data-dir. If they are gone for good, add --remove-missing-members',
  );
}

export function removeMembers(
  membership: Membership,
  ids: Iterable<bigint>,
  remaining: readonly InspectedMember[],
): void {
  for (const id of ids) membership.apply({ kind: 'remove', id });
  const remainingIds = remaining.map(({ identity }) => identity.memberId);
  // A member that has never started would count toward the quorum.
  for (const { id } of membership.list()) {
    if (!remainingIds.includes(id)) membership.apply({ kind: 'remove', id });
  }
  if (membership.voters().length > 0) return;
  for (const id of remainingIds) membership.apply({ kind: 'promote', id });
}
