import type { MemberChange } from '../../../pkg/etcd/snapshot/membership.ts';
import type { Cluster } from './cluster.ts';
import type { SimMember } from './member.ts';

/** The part of the fault injector that membership changes need. */
export interface Changing {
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
/** Removes any member. The server itself refuses to remove the last voter. */
export function removeMember(cluster: Cluster): void {
  const members = cluster.leader?.process?.server.state.membership.list() ?? [];
  if (members.length > 0) propose(cluster, { kind: 'remove', id: cluster.world.pick(members).id });
}
/** Replaces a member in one step, through a joint configuration. */
export function replaceMember(cluster: Cluster): void {
  const leader = cluster.leader?.process;
  if (leader === undefined || leader.life.paused || cluster.members.length >= cluster.initialMembers + 2) return;
  const voters = leader.server.state.membership.voters();
  // The replaced member stops during the joint configuration, which still needs a majority of the previous voters.
  if (voters.length < 3) return;
  const added = cluster.prepareMember();
  const { id } = cluster.world.pick(voters);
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
