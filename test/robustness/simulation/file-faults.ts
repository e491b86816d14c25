import type { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import type { Cluster } from './cluster.ts';
import { propose, type Changing } from './member-changes.ts';
import type { SimMember } from './member.ts';

/**
 * Corrupts or removes a member's files before it restarts. It must either start with everything that it acknowledged,
 * or refuse to start.
 */
export function damageFiles(cluster: Cluster, member: SimMember | undefined): SimMember | undefined {
  const { world } = cluster;
  if (member === undefined) return undefined;
  // A second lost member usually ends the cluster, and the rest of the run then tests little.
  const mayLackMember = cluster.members.some(
    (other) => other.disk.isDamaged && !other.removed && other.process === undefined,
  );
  if (mayLackMember && world.chance(0.9)) return undefined;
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
export function replaceLost(cluster: Cluster): void {
  for (const lost of cluster.members.filter((one) => one.isLost && !one.removed)) {
    if (cluster.leader?.process === undefined) return;
    if (!cluster.leader.process.server.state.membership.isRemoved(lost.id)) {
      propose(cluster, { kind: 'remove', id: lost.id });
      continue;
    }
    lost.removed = true;
    const added = cluster.prepareMember();
    const member = { id: added.id, name: '', peerUrls: [cluster.peerUrl(added)], clientUrls: [], isLearner: false };
    propose(cluster, { kind: 'add', member, learnersMax: 1 });
  }
}

/**
 * Reports whether destroyed disks have cost the cluster its quorum, after which Raft promises safety but no progress.
 * Progress is promised if a member with the most recent log is a voter, and a majority of the voters that it knows runs.
 */
export function hasLostQuorum(cluster: Cluster): boolean {
  if (!cluster.members.some((member) => member.isLost)) return false;
  const servers = cluster.members.flatMap((member) => member.process?.server ?? []);
  const running = new Set(servers.map((server) => server.memberId));
  const hasMajority = (voters: readonly bigint[]): boolean =>
    voters.length === 0 || voters.filter((id) => running.has(id)).length > voters.length / 2;
  // A member that has not learned of the newest configuration can be elected, but then applies it.
  const newest = servers.toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]?.node.raft.configuration();
  if (newest === undefined || !hasMajority(newest.voters) || !hasMajority(newest.votersOutgoing)) return true;
  return !servers.some((candidate) => {
    const { voters, votersOutgoing } = candidate.node.raft.configuration();
    const electors = servers.filter(({ memberId }) => voters.includes(memberId) || votersOutgoing.includes(memberId));
    const isElectable = electors.includes(candidate) && electors.every((other) => isUpToDate(candidate, other));
    return isElectable && hasMajority(voters) && hasMajority(votersOutgoing);
  });
}

function isUpToDate(candidate: EtcdServer, voter: EtcdServer): boolean {
  const lastTerm = ({ node, status }: EtcdServer): number => node.raft.termOf(status.lastIndex) ?? 0;
  if (lastTerm(candidate) !== lastTerm(voter)) return lastTerm(candidate) > lastTerm(voter);
  return candidate.status.lastIndex >= voter.status.lastIndex;
}
