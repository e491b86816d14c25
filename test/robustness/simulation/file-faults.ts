import type { Cluster } from './cluster.ts';
import { isKnown, propose, type Changing } from './member-changes.ts';
import type { SimMember } from './member.ts';

/**
 * Corrupts or removes a member's files before it restarts. It must either start with everything that it acknowledged,
 * or refuse to start. Only one member is affected at a time.
 */
export function damageFiles(cluster: Cluster, member: SimMember | undefined): SimMember | undefined {
  const { world } = cluster;
  const leader = cluster.leader?.process?.server;
  const known = leader?.state.membership.list() ?? [];
  // During a replacement both configurations need a quorum, and the old one already lacks a member.
  const isChanging = leader?.node.raft.configuration().votersOutgoing.length !== 0;
  const voters = known.filter((one) => !one.isLearner).length;
  const here = cluster.members.filter((one) => one.joined && !one.removed);
  // A member that does not know of a removal still counts the removed member, so it needs all the others.
  const isMembershipKnown = here.every((one) => cluster.observer.hasSyncedMembership(one));
  if (
    member === undefined ||
    isChanging ||
    !isMembershipKnown ||
    here.some((one) => one.process === undefined) ||
    here.length !== known.length ||
    voters < 3
  )
    return undefined;
  member.crash('process');
  const { paths } = member.disk;
  const folder = '/data/member';
  const log = paths.filter((path) => path.startsWith(`${folder}/wal/`));
  const what = world.int(0, 10);
  const done =
    what < 5 && log.length > 0
      ? member.disk.damage(world.pick(log))
      : what < 7
        ? member.disk.damage(world.pick(paths))
        : world.pick([`${folder}/wal`, `${folder}/wal`, `${folder}/snap`, world.pick(paths)]);
  if (what >= 7) member.disk.lose(done);
  world.trace.note(world.now, 'damaged', member.number, 0, 0, done);
  return member;
}

/**
 * Deposes a leader while it sends snapshots to a slow member. They arrive after that member has received the log from
 * the next leader. The member is then killed.
 */
export function lateSnapshots(cluster: Cluster, later: Changing['until']): void {
  const { world, leader } = cluster;
  const others = cluster.members.filter((one) => one !== leader && one.process !== undefined);
  const target = others.sort((a, b) => a.snapshotCount - b.snapshotCount)[0];
  const next = others.find((one) => one !== target);
  if (leader === undefined || target === undefined || next === undefined) return;
  const undo = cluster.members.map((other) => cluster.network.block(other.number, target.number));
  cluster.burst();
  const arrivals: (() => void)[] = [];
  const capture = (): void => {
    if (leader.process !== undefined) arrivals.push(leader.snapshotFor(target));
  };
  later(250, 300, capture);
  later(350, 400, () => cluster.burst());
  later(700, 800, () => {
    capture();
    const { process } = leader;
    if (process?.life.paused === false)
      world.enter(process.life, 'transfer', () => process.server.node.transferLeader(next.id));
  });
  later(1000, 1200, () => {
    target.applyMs = 10;
    for (const one of undo) one();
  });
  later(1250, 1600, () => {
    for (const arrive of arrivals) arrive();
  });
  later(1700, 2500, () => {
    target.applyMs = cluster.applyMs;
    if (target.life === undefined) return;
    target.crash('process');
    later(20, 500, () => target.start());
  });
}

/** Replaces a member that does not start, as its error message advises: remove it, then add a new one. */
export function replaceLost(cluster: Cluster, leaving: Set<bigint>): void {
  for (const lost of cluster.members.filter((one) => one.isLost && !one.removed)) {
    if (cluster.leader?.process === undefined) return;
    leaving.add(lost.id);
    if (isKnown(cluster, lost)) {
      propose(cluster, { kind: 'remove', id: lost.id });
      continue;
    }
    lost.removed = true;
    const added = cluster.prepareMember();
    const member = { id: added.id, name: '', peerUrls: [cluster.peerUrl(added)], clientUrls: [], isLearner: false };
    propose(cluster, { kind: 'add', member, learnersMax: 1 });
  }
}
