import { setTimeout as delay } from 'node:timers/promises';
import type {
  LeaseGrantResponse,
  LeaseTimeToLiveResponse,
  PutResponse,
  StatusResponse,
} from '../../../pkg/generated/grpc/etcd.ts';
import { eventually, TestClient, TestCluster, type TestMember } from './test-cluster.ts';

/**
 * Simulates CPU starvation with SIGSTOP for longer than any timeout. Members must not count this time as silence from
 * the others.
 */
const stoppedMs = 7000;
/** Longer than normal scheduling delays, and shorter than the pause. */
const patient = ['--heartbeat-interval', '100', '--election-timeout', '3000'];

interface View {
  readonly leader: string;
  readonly term: string;
}

describe('members that are paused and resumed', () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.create({ flags: patient });
    cluster.startAll();
    await eventually(agreed, 100_000);
  });
  afterAll(() => cluster.destroy());

  async function query<T>(
    member: TestMember,
    service: string,
    method: string,
    request: object,
    timeoutMs = 3000,
  ): Promise<T> {
    const client = new TestClient(member.clientPort, `etcdserverpb.${service}`);
    try {
      return await client.call<T>(method, request, timeoutMs);
    } finally {
      client.close();
    }
  }
  /** Returns the leader and the term on which all members agree. */
  async function agreed(): Promise<View> {
    const views = await Promise.all(
      cluster.members.map(async (member): Promise<View> => {
        const { leader, raftTerm: term } = await query<StatusResponse>(member, 'Maintenance', 'Status', {});
        return { leader: String(leader ?? 0), term: String(term) };
      }),
    );
    const [first] = views as [View];
    if (first.leader === '0' || views.some(({ leader, term }) => leader !== first.leader || term !== first.term))
      throw new Error(`no agreement: ${JSON.stringify(views)}`);
    return first;
  }
  const signal = (members: readonly TestMember[], name: NodeJS.Signals): void => {
    for (const member of members) member.process?.kill(name);
  };
  async function memberOf(id: string): Promise<TestMember> {
    for (const member of cluster.members)
      if (String((await query<StatusResponse>(member, 'Maintenance', 'Status', {})).header?.member_id) === id)
        return member;
    throw new Error(`no member has the ID ${id}`);
  }
  function losses(): number {
    return cluster.members.reduce((sum, member) => sum + cluster.log(member).split('lost peer').length - 1, 0);
  }

  test('all: the leader and connections persist, a lease keeps its ttl, and a request gets a response', async () => {
    const before = await agreed();
    const [member] = cluster.members as [TestMember];
    (await query(member, 'Lease', 'LeaseGrant', { ID: '77', TTL: '5' })) satisfies LeaseGrantResponse;
    signal(cluster.members, 'SIGSTOP');
    const pending = query<PutResponse>(member, 'KV', 'Put', { key: Buffer.from('a'), value: Buffer.from('b') }, 30_000);
    await delay(stoppedMs);
    signal(cluster.members, 'SIGCONT');
    expect(Number((await pending).header?.revision)).toBe(2);
    expect(
      Number((await query<LeaseTimeToLiveResponse>(member, 'Lease', 'LeaseTimeToLive', { ID: '77' })).TTL),
    ).toBeGreaterThan(0);
    await delay(1000);
    expect(await eventually(agreed)).toEqual(before);
    expect(losses()).toBe(0);
    await eventually(async () =>
      expect((await query<LeaseTimeToLiveResponse>(member, 'Lease', 'LeaseTimeToLive', { ID: '77' })).TTL).toBe('-1'),
    );
  });

  test('a follower: the leader is the same, and the others have kept their connections to it', async () => {
    const before = await agreed();
    const leader = await memberOf(before.leader);
    const [follower] = cluster.members.filter((member) => member !== leader) as [TestMember];
    signal([follower], 'SIGSTOP');
    const began = Date.now();
    while (Date.now() - began < stoppedMs)
      await query(leader, 'KV', 'Put', { key: Buffer.from('a'), value: Buffer.from('c') });
    signal([follower], 'SIGCONT');
    await query(follower, 'KV', 'Put', { key: Buffer.from('a'), value: Buffer.from('d') }, 10_000);
    await delay(1000);
    expect(await eventually(agreed)).toEqual(before);
    expect(losses()).toBe(0);
  });

  test('the leader: another member takes over, and the former leader follows without a further election', async () => {
    const before = await agreed();
    const leader = await memberOf(before.leader);
    const [other] = cluster.members.filter((member) => member !== leader) as [TestMember];
    signal([leader], 'SIGSTOP');
    const after = await eventually(async () => {
      const { leader: id, raftTerm: term } = await query<StatusResponse>(other, 'Maintenance', 'Status', {});
      if (id === undefined || id === before.leader || id === '0') throw new Error('no new leader');
      return { leader: String(id), term: String(term) };
    });
    signal([leader], 'SIGCONT');
    await delay(1000);
    expect(await eventually(agreed)).toEqual(after);
  });
});
