import { usersOf } from '../users/replicated-users.ts';
import { captureAuth, releaseAuth } from '../users/stored-users.ts';
import { ClusterChanges } from './cluster-changes.ts';
import type { EtcdServer } from './etcd-server.ts';
import type { Member } from '../snapshot/membership.ts';
import { requestCodec } from './proposals.ts';
import { memberOf, put, Servers } from './testing/servers.ts';
import { until } from '../../base/testing/until.ts';

const idsOf = (server: EtcdServer): bigint[] => server.state.membership.list().map((member) => member.id);

describe('membership of complete servers', () => {
  let servers: Servers;
  let first: EtcdServer;
  beforeEach(async () => {
    servers = new Servers([1n, 2n, 3n]);
    first = await servers.start(1n);
    await servers.start(2n);
    await servers.start(3n);
    await put(first, 'a');
  });
  afterEach(() => servers.destroy());
  const leader = (): EtcdServer => [...servers.running.values()].find((server) => server.isLeader) as EtcdServer;

  test('the log contains the initial members: restarting and joining members learn them from it', async () => {
    const added = await new ClusterChanges(first).add(['http://10.0.0.4:2380'], true);
    await servers.stop(2n);
    const again = await servers.start(2n);
    const joined = await servers.start(added.id);
    await until('both know four members', () => idsOf(again).length === 4 && idsOf(joined).length === 4);
    expect(idsOf(joined)).toEqual(idsOf(first));
    await until('the joiner has the data', () => joined.state.store.get('a') !== undefined);
    expect(joined.isLearner).toBe(true);
    expect(servers.peersOf.get(added.id)).toEqual([1n, 2n, 3n]);
    await until('it can be promoted', () => leader() !== undefined);
    await new ClusterChanges(leader()).promote(added.id);
    expect(joined.options.learnersMax).toBe(1);
    await until('it votes', () => leader().node.raft.configuration().voters.length === 4);
  });

  test('several changes at once use a joint configuration and leave it', async () => {
    await until('a leader', () => leader() !== undefined);
    const learner = (id: bigint): Member => ({ ...memberOf(id), name: '' });
    expect(
      leader().proposeMemberChanges([
        { kind: 'add', member: learner(4n), learnersMax: 1 },
        { kind: 'add', member: learner(5n), learnersMax: 1 },
        { kind: 'remove', id: 3n },
      ]),
    ).toBe('accepted');
    await servers.start(4n);
    await servers.start(5n);
    await until('the new set is in force', () => {
      const conf = leader()?.node.raft.configuration();
      return conf?.voters.join() === '1,2,4,5' && conf.votersOutgoing.length === 0;
    });
    await until('all know it', () =>
      [1n, 2n, 4n, 5n].every((id) => idsOf(servers.running.get(id) as EtcdServer).join() === '1,2,4,5'),
    );
    await put(servers.running.get(5n) as EtcdServer, 'b');
  });

  test('an entry with one invalid change has no effect', async () => {
    await until('a leader', () => leader() !== undefined);
    const applied = first.appliedIndex;
    leader().proposeMemberChanges([
      { kind: 'remove', id: 3n },
      { kind: 'remove', id: 77n },
    ]);
    await put(first, 'c');
    await until('it is applied', () => first.appliedIndex >= applied + 2);
    expect(idsOf(first)).toEqual([1n, 2n, 3n]);
    expect(leader().node.raft.configuration()).toMatchObject({ voters: [1n, 2n, 3n], votersOutgoing: [] });
    await new ClusterChanges(first).update(2n, ['http://10.0.0.22:2380']);
    expect(first.state.membership.get(2n)?.peerUrls).toEqual(['http://10.0.0.22:2380']);
  });

  test('the file of a snapshot that Raft ignores is removed', async () => {
    const { snapshots } = first.options;
    const { mark } = first.captureState();
    const late = { ...mark, index: mark.index + 1000 };
    await snapshots.receive(late, snapshots.format.encode({ ...first.captureState(), mark: late }));
    expect(snapshots.isEmpty).toBe(false);
    first.receive({
      type: 'snapshot',
      from: 2n,
      to: 1n,
      term: 1,
      logTerm: 0,
      index: 0,
      commit: 0,
      entries: [],
      reject: false,
      rejectHint: 0,
      context: '',
      snapshot: late,
    });
    expect(snapshots.isEmpty).toBe(true);
  });

  test('a snapshot from the leader ends the sessions when users have changed', async () => {
    const { snapshots } = first.options;
    const restore = async (): Promise<void> => {
      const state = first.captureState();
      await snapshots.save(state);
      first.restore(state.mark);
    };
    await restore();
    expect(servers.sessionsEnded).toEqual(new Set());
    await first.propose({ auth_user_add: { name: 'u', hashedPassword: 'old' } });
    const state = first.captureState();
    await snapshots.save(state);
    await first.propose({ auth_user_change_password: { name: 'u', hashedPassword: 'new' } });
    first.restore(state.mark);
    expect(servers.sessionsEnded).toEqual(new Set([1n]));
  });

  test('a removed member is notified and stops', async () => {
    const third = servers.running.get(3n) as EtcdServer;
    await new ClusterChanges(first).remove(3n);
    third.removal.reportedBy(1n);
    await expect(third.removal.done).rejects.toThrow('permanently removed from the cluster');
    expect(servers.peersOf.get(1n)).toEqual([2n]);
    await expect(new ClusterChanges(first).update(3n, ['http://10.0.0.9:2380'])).rejects.toThrow('member not found');
  });

  test('the others continue after the removal of the leader', async () => {
    await until('a leader', () => leader() !== undefined);
    const old = leader();
    await new ClusterChanges(old).remove(old.memberId);
    await expect(old.removal.done).rejects.toThrow('permanently removed');
    await servers.stop(old.memberId);
    await until('another leads', () => leader() !== undefined);
    await put(leader(), 'after');
    expect(idsOf(leader())).toHaveLength(2);
  });

  test('the strict check counts started and connected members', async () => {
    await servers.stop(3n);
    await expect(new ClusterChanges(first).add(['http://10.0.0.4:2380'], false)).rejects.toThrow(
      'etcdserver: unhealthy cluster',
    );
    await expect(new ClusterChanges(first).remove(2n)).rejects.toThrow('etcdserver: unhealthy cluster');
    await new ClusterChanges(first).remove(3n);
    await expect(new ClusterChanges(first).add(['10.0.0.4:2380'], false)).rejects.toThrow(
      'given member URLs are invalid',
    );
  });

  test('a single survivor creates a new cluster with all acknowledged writes', async () => {
    for (let i = 0; i < 20; i++) await put(first, `k${i}`);
    for (const id of [1n, 2n, 3n]) await servers.stop(id);
    const alone = await servers.start(1n, { alone: true });
    await put(alone, 'after');
    expect(alone.state.store.get('k19')).toBeDefined();
    expect(idsOf(alone)).toEqual([1n]);
    expect(alone.state.membership.isRemoved(2n)).toBe(true);
  });
});

test('a log with a lone surrogate, which earlier versions wrote, is applied by all members and at each start', async () => {
  const servers = new Servers([1n, 2n, 3n]);
  try {
    const first = await servers.start(1n);
    const second = await servers.start(2n);
    await put(first, 'a');
    const leader = [first, second].find((server) => server.isLeader) as EtcdServer;
    leader.node.propose(requestCodec.encode({ auth_role_add: { name: 'r\ud800' } }));
    await put(first, 'b');
    const names = (server: EtcdServer): string[] => usersOf(server).roleNames();
    await until('both have applied it', () => names(first).length === 1 && names(second).length === 1);
    await servers.stop(2n);
    const [again, late] = [await servers.start(2n), await servers.start(3n)];
    await until(
      'it is applied from the disk and by a late member',
      () => names(again).length + names(late).length === 2,
    );
    // A snapshot of the member that wrote it contains the same text.
    const written = releaseAuth(
      captureAuth({ ...usersOf(first).capture(), roles: [{ name: 'r\ud800', permissions: [] }] }),
    );
    for (const server of [first, again, late]) expect(names(server)).toEqual([written.roles[0]?.name]);
  } finally {
    await servers.destroy();
  }
});
