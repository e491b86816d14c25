import { execFile } from 'node:child_process';
import type {
  MemberAddResponse,
  MemberListResponse,
  PutResponse,
  RangeResponse,
  StatusResponse,
} from '../../../pkg/generated/grpc/etcd.ts';
import { eventually, TestClient, TestCluster, type TestMember } from '../../integration/etcd/test-cluster.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

/** Makes a call on a separate connection. */
async function call<T>(
  member: TestMember,
  service: string,
  method: string,
  request: object,
  timeoutMs = 5000,
): Promise<T> {
  const client = new TestClient(member.clientPort, `etcdserverpb.${service}`);
  try {
    return await client.call<T>(method, request, timeoutMs);
  } finally {
    client.close();
  }
}

const list = async (member: TestMember): Promise<NonNullable<MemberListResponse['members']>> =>
  (await call<MemberListResponse>(member, 'Cluster', 'MemberList', { linearizable: true })).members ?? [];
const put = (member: TestMember, key: string, value: string): Promise<PutResponse> =>
  call(member, 'KV', 'Put', { key: bytes(key), value: bytes(value) });
const get = async (member: TestMember, key: string, serializable = false): Promise<string | undefined> => {
  const found = (await call<RangeResponse>(member, 'KV', 'Range', { key: bytes(key), serializable })).kvs?.[0];
  return found === undefined ? undefined : Buffer.from(found.value ?? []).toString();
};
const idOf = async (member: TestMember): Promise<string> =>
  String((await call<StatusResponse>(member, 'Maintenance', 'Status', {})).header?.member_id);

describe('membership changes', () => {
  let cluster: TestCluster;
  let e1: TestMember;
  let e2: TestMember;
  let e3: TestMember;
  beforeAll(async () => {
    cluster = await TestCluster.create({
      flags: ['--snapshot-count', '200', '--experimental-snapshot-catchup-entries', '20'],
    });
    [e1, e2, e3] = cluster.members as [TestMember, TestMember, TestMember];
    cluster.startAll();
    await cluster.waitUntilServing();
    await eventually(() => put(e1, 'first', '1'));
  });
  afterAll(() => cluster.destroy());

  test('rejects a new member while another is down', async () => {
    await cluster.end(e3, 'SIGKILL');
    await expect(call(e1, 'Cluster', 'MemberAdd', { peerURLs: ['http://127.0.0.1:1'] })).rejects.toThrow(
      '14 UNAVAILABLE: etcdserver: unhealthy cluster',
    );
    await expect(call(e1, 'Cluster', 'MemberAdd', { peerURLs: ['127.0.0.1:1'] })).rejects.toThrow(
      '3 INVALID_ARGUMENT: etcdserver: given member URLs are invalid',
    );
    await expect(call(e1, 'Cluster', 'MemberRemove', { ID: '77' })).rejects.toThrow(
      '5 NOT_FOUND: etcdserver: member not found',
    );
    await expect(call(e1, 'Cluster', 'MemberPromote', { ID: await idOf(e2) })).rejects.toThrow(
      '9 FAILED_PRECONDITION: etcdserver: can only promote a learner member',
    );
    cluster.start(e3);
  });

  test('a learner joins, serves only serializable reads, and is promoted to a voter', async () => {
    for (let i = 0; i < 500; i++) await put(e2, `k${i}`, String(i));
    const e4 = await cluster.newMember('e4');
    const peerURLs = [cluster.url(e4.peerPort)];
    const added = await eventually(() =>
      call<MemberAddResponse>(e1, 'Cluster', 'MemberAdd', { peerURLs, isLearner: true }),
    );
    expect(added.member).toMatchObject({ peerURLs, isLearner: true });
    await expect(
      call(e1, 'Cluster', 'MemberAdd', { peerURLs: [cluster.url(e1.peerPort)], isLearner: true }),
    ).rejects.toThrow('9 FAILED_PRECONDITION: etcdserver: Peer URLs already exists');
    await expect(
      call(e1, 'Cluster', 'MemberAdd', { peerURLs: ['http://127.0.0.1:1'], isLearner: true }),
    ).rejects.toThrow('9 FAILED_PRECONDITION: etcdserver: too many learner members in cluster');
    const id = String(added.member?.ID);
    await expect(call(e2, 'Cluster', 'MemberPromote', { ID: id })).rejects.toThrow(
      '9 FAILED_PRECONDITION: etcdserver: can only promote a learner member which is in sync with leader',
    );
    cluster.start(e4, '--initial-cluster-state', 'existing');
    await eventually(async () => expect(await get(e4, 'k499', true)).toBe('499'));
    await expect(get(e4, 'k499')).rejects.toThrow('9 FAILED_PRECONDITION: etcdserver: rpc not supported for learner');
    await eventually(() => call(e2, 'Cluster', 'MemberPromote', { ID: id }));
    await eventually(async () => expect(await get(e4, 'k499')).toBe('499'));
    // A member publishes its name with a proposal of its own.
    await cluster.waitUntilPublished();
    expect((await list(e4)).map((member) => `${member.name} ${member.isLearner === true}`).sort()).toEqual([
      'e1 false',
      'e2 false',
      'e3 false',
      'e4 false',
    ]);
  });

  test('four members tolerate one failure, the joined one included', async () => {
    await cluster.end(e3, 'SIGKILL');
    const e4 = cluster.members[3] as TestMember;
    await eventually(() => put(e4, 'three of four', 'yes'));
    cluster.start(e3);
    await eventually(async () => expect(await get(e3, 'three of four')).toBe('yes'));
  });

  test('a removed member stops, does not start again, and its id is not reused', async () => {
    const id = await idOf(e3);
    await eventually(() => call(e1, 'Cluster', 'MemberRemove', { ID: id }));
    expect(await cluster.exitCode(e3)).toBe(1);
    expect(cluster.log(e3)).toContain('the member has been permanently removed from the cluster');
    cluster.start(e3);
    expect(await cluster.exitCode(e3)).toBe(1);
    await expect(call(e1, 'Cluster', 'MemberUpdate', { ID: id, peerURLs: ['http://127.0.0.1:1'] })).rejects.toThrow(
      'etcdserver: member not found',
    );
    expect((await list(e2)).map((member) => member.name).sort()).toEqual(['e1', 'e2', 'e4']);
    cluster.members.splice(2, 1);
  });

  test('a member that lost its data does not bootstrap again, and a wrong list of members is reported', async () => {
    const stranger = await cluster.newMember('e5');
    cluster.start(stranger, '--initial-cluster-state', 'existing');
    expect(await cluster.exitCode(stranger)).toBe(1);
    expect(cluster.log(stranger)).toContain('member count is unequal: --initial-cluster has 4 ');
    cluster.members.pop();
    cluster.start(
      stranger,
      '--initial-cluster-state',
      'existing',
      '--initial-cluster',
      `e5=${cluster.url(stranger.peerPort)},e1=${cluster.url(e1.peerPort)},e2=${cluster.url(e2.peerPort)}`,
    );
    expect(await cluster.exitCode(stranger)).toBe(1);
    expect(cluster.log(stranger)).toContain('does not have member');
    await cluster.end(e2, 'SIGKILL');
    await new Promise((resolve) => {
      execFile('rm', ['-rf', `${cluster.directory}/e2`], resolve);
    });
    const initialMembers = ['e1', 'e2', 'e3']
      .map(
        (name) =>
          `${name}=${cluster.url(cluster.members.find((member) => member.name === name)?.peerPort ?? e3.peerPort)}`,
      )
      .join();
    cluster.start(e2, '--initial-cluster', initialMembers);
    expect(await cluster.exitCode(e2)).toBe(1);
    expect(cluster.log(e2)).toContain('has already been bootstrapped');
  });

  test('the remaining member creates a new cluster from its data', async () => {
    const e4 = cluster.members.find((member) => member.name === 'e4') as TestMember;
    await eventually(() => put(e4, 'last', 'words'));
    await cluster.end(e1, 'SIGKILL');
    await cluster.end(e4, 'SIGKILL');
    cluster.start(e4, '--force-new-cluster');
    await eventually(async () => expect(await get(e4, 'last')).toBe('words'));
    expect(await get(e4, 'k123')).toBe('123');
    expect((await list(e4)).map((member) => member.name)).toEqual(['e4']);
    await cluster.end(e4, 'SIGTERM');
    cluster.start(e4);
    await eventually(() => put(e4, 'new', 'life'));
    const moved = [cluster.url(e1.peerPort)];
    await call(e4, 'Cluster', 'MemberUpdate', { ID: await idOf(e4), peerURLs: moved });
    expect((await list(e4))[0]?.peerURLs).toEqual(moved);
  });
});

describe('flags that the data directory contradicts', () => {
  test.each([
    [['--force-new-cluster'], '--force-new-cluster requires existing data'],
    [['--initial-cluster', 'other=http://127.0.0.1:1'], '--initial-cluster has no member "e1"'],
    [['--initial-cluster', 'e1=http://127.0.0.1:1'], '--initial-cluster gives http://127.0.0.1:1 for "e1"'],
    [['--peer-cert-allowed-cn', 'm'], '--peer-cert-allowed-cn needs --peer-trusted-ca-file'],
  ])('%j exits with code 2 and the reason', async (flags, reason) => {
    const cluster = await TestCluster.create();
    const [e1] = cluster.members as [TestMember];
    cluster.start(e1, ...flags);
    expect(await cluster.exitCode(e1)).toBe(2);
    await eventually(async () => {
      expect(cluster.log(e1)).toContain(reason);
    });
    await cluster.destroy();
  });
});
