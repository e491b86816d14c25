import type { MemberChange } from '../../../pkg/etcd/snapshot/membership.ts';
import type { Cluster } from './cluster.ts';
import type { SimMember } from './member.ts';

/** The part of the fault injector that membership changes need. */
export interface Changing {
  /** Members whose removal was proposed, whether it was applied or not. */
  readonly leaving: Set<bigint>;
  until(lowMs: number, highMs: number, work: () => void): void;
}

/** Adds a member, mostly as a learner, or promotes the present learner. */
export function addMember(cluster: Cluster, faults: Changing): void {
  const learner = cluster.members.find(
    (member) => member.joined && !member.removed && memberOf(cluster, member)?.isLearner === true,
  );
  if (learner !== undefined) {
    propose(cluster, { kind: 'promote', id: learner.id });
    return;
  }
  if (cluster.members.length >= cluster.initialMembers + 2) return;
  const added = cluster.prepareMember();
  const asLearner = cluster.world.chance(0.7);
  propose(
    cluster,
    {
      kind: 'add',
      member: {
        id: added.id,
        name: '',
        peerUrls: [cluster.peerUrl(added)],
        clientUrls: [],
        isLearner: asLearner,
      },
      learnersMax: 1,
    },
    () => {
      added.joined = true;
      faults.until(10, 1000, () => added.start());
    },
  );
}
/** A member with corrupt files may be lost, so no other member may be removed while it is down. */
function mayLack(cluster: Cluster): boolean {
  return cluster.members.some((one) => one.disk.isDamaged && !one.removed && one.process === undefined);
}
/**
 * Removes a member, but never one of two voters: the remaining one might never learn that the removal is committed.
 * Pending removals count as done.
 */
export function removeMember(cluster: Cluster, { leaving }: Changing): void {
  if (mayLack(cluster)) return;
  const known = cluster.leader?.process?.server.state.membership.list() ?? [];
  const here = cluster.members.filter(
    (member) => member.joined && !member.removed && known.some((one) => one.id === member.id),
  );
  const staying = known.filter((one) => !one.isLearner && !leaving.has(one.id)).length;
  const target = here.find((member) => leaving.has(member.id)) ?? (staying > 2 ? cluster.world.pick(here) : undefined);
  if (target === undefined) return;
  leaving.add(target.id);
  propose(cluster, { kind: 'remove', id: target.id });
}
/** Replaces a member in one step, through a joint configuration. */
export function replaceMember(cluster: Cluster, faults: Changing): void {
  const leader = cluster.leader?.process;
  const known = leader?.server.state.membership.list() ?? [];
  const leaving = cluster.members.filter((member) =>
    known.some((one) => one.id === member.id && !one.isLearner && !faults.leaving.has(one.id)),
  );
  if (
    leader === undefined ||
    leader.life.paused ||
    mayLack(cluster) ||
    leaving.length < 3 ||
    cluster.members.length >= cluster.initialMembers + 2
  )
    return;
  const added = cluster.prepareMember();
  const { id } = cluster.world.pick(leaving);
  faults.leaving.add(id);
  cluster.world.enter(leader.life, 'member replace', () => {
    leader.server.proposeMemberChanges([
      {
        kind: 'add',
        member: { id: added.id, name: '', peerUrls: [cluster.peerUrl(added)], clientUrls: [], isLearner: false },
        learnersMax: 1,
      },
      { kind: 'remove', id },
    ]);
  });
  startWhenKnown(cluster, added, 20);
}
/** Starts a new member once it is in the member list, because such a proposal has no response. */
function startWhenKnown(cluster: Cluster, added: SimMember, looks: number): void {
  added.joined = isKnown(cluster, added);
  if (added.joined) added.start();
  else if (looks > 0)
    cluster.world.after(250, cluster.world.root, 'look', () => startWhenKnown(cluster, added, looks - 1));
}
/** Reports whether any member lists it. */
export function isKnown(cluster: Cluster, added: SimMember): boolean {
  return cluster.members.some((member) => member.process?.server.state.membership.get(added.id) !== undefined);
}
function memberOf(cluster: Cluster, member: SimMember): { readonly isLearner: boolean } | undefined {
  return cluster.leader?.process?.server.state.membership.get(member.id);
}
/** Makes the leader propose a membership change. */
export function propose(cluster: Cluster, change: MemberChange, done: () => void = () => undefined): void {
  const leader = cluster.leader?.process;
  if (leader === undefined || leader.life.paused) return;
  cluster.world.enter(leader.life, `member ${change.kind}`, () => {
    leader.server.proposeMemberChange(change).then(done, () => undefined);
  });
}
