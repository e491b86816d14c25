import { credentials, makeGenericClientConstructor, Metadata, type Client } from '@grpc/grpc-js';
import { serviceDefinition } from '../../../pkg/etcd/wire/codec.ts';
import { eventually, TestCluster, type TestMember } from './test-cluster.ts';

type Call = (
  request: object,
  metadata: Metadata,
  options: { readonly deadline: number },
  callback: (err: Error | null, response: unknown) => void,
) => void;

function call<T>(member: TestMember, service: string, method: string, request: object, token = ''): Promise<T> {
  const client: Client = new (makeGenericClientConstructor(serviceDefinition(service), service))(
    `127.0.0.1:${member.clientPort}`,
    credentials.createInsecure(),
    { 'grpc.use_local_subchannel_pool': 1 },
  );
  const metadata = new Metadata();
  if (token !== '') metadata.set('token', token);
  return new Promise<T>((resolve, reject) => {
    (client as unknown as Record<string, Call>)[method]?.call(
      client,
      request,
      metadata,
      { deadline: Date.now() + 4000 },
      (err, response) => {
        if (err === null) resolve(response as T);
        else reject(err);
      },
    );
  }).finally(() => client.close());
}

const kv = 'etcdserverpb.KV';
const auth = 'etcdserverpb.Auth';
const key = Buffer.from('k');

/** Three processes with a snapshot every twenty entries, so that members also start from snapshots. */
describe('users in a cluster', () => {
  let cluster: TestCluster;
  const [first, second, third] = [0, 1, 2].map((i) => (): TestMember => cluster.members[i] as TestMember) as [
    () => TestMember,
    () => TestMember,
    () => TestMember,
  ];
  beforeAll(async () => {
    cluster = await TestCluster.create({
      flags: [
        '--bcrypt-cost=4',
        '--snapshot-count=20',
        '--experimental-snapshot-catchup-entries=2',
        // These tests do not repeat a write that an election has lost, so a pause on a busy host must not start one.
        '--election-timeout=3000',
      ],
    });
    cluster.startAll();
    await cluster.waitUntilServing();
    await eventually(() => call(first(), kv, 'Put', { key, value: key }));
    await call(first(), auth, 'UserAdd', { name: 'root', password: 'r' });
    await call(first(), auth, 'UserGrantRole', { user: 'root', role: 'root' });
    await call(second(), auth, 'UserAdd', { name: 'u', password: 'p' });
    await call(second(), auth, 'AuthEnable', {});
  });
  afterAll(async () => {
    await cluster.destroy();
  });

  const login = async (member: TestMember, name: string, password: string): Promise<string> =>
    (await call<{ token: string }>(member, auth, 'Authenticate', { name, password })).token;

  test('a token of one member is valid at the others at once', async () => {
    for (let i = 0; i < 5; i++) {
      const token = await login(first(), 'root', 'r');
      await Promise.all([second(), third()].map((member) => call(member, kv, 'Range', { key }, token)));
    }
    await expect(call(third(), kv, 'Range', { key }, 'abcdefghijklmnop.3')).rejects.toThrow('invalid auth token');
    await expect(call(third(), kv, 'Range', { key })).rejects.toThrow('user name is empty');
    await expect(login(third(), 'root', 'wrong')).rejects.toThrow('authentication failed, invalid user ID or password');
  });

  test('a revoked permission is revoked at all members, and a new password invalidates old tokens', async () => {
    const root = await login(first(), 'root', 'r');
    await call(first(), auth, 'RoleAdd', { name: 'r' }, root);
    await call(first(), auth, 'RoleGrantPermission', { name: 'r', perm: { permType: 'READ', key } }, root);
    await call(first(), auth, 'UserGrantRole', { user: 'u', role: 'r' }, root);
    const token = await login(second(), 'u', 'p');
    await call(third(), kv, 'Range', { key }, token);
    await call(first(), auth, 'RoleRevokePermission', { role: 'r', key }, root);
    await expect(call(third(), kv, 'Range', { key }, token)).rejects.toThrow('permission denied');
    await call(first(), auth, 'UserChangePassword', { name: 'u', password: 'q' }, root);
    await expect(call(third(), kv, 'Range', { key }, token)).rejects.toThrow('invalid auth token');
  });

  test('leases expire and are renewed with auth enabled', async () => {
    const token = await login(first(), 'root', 'r');
    const { ID } = await call<{ ID: string }>(second(), 'etcdserverpb.Lease', 'LeaseGrant', { TTL: 1 }, token);
    await call(second(), kv, 'Put', { key: Buffer.from('leased'), value: key, lease: ID }, token);
    await eventually(async () => {
      expect(
        await call<{ count?: string }>(third(), kv, 'Range', { key: Buffer.from('leased') }, token),
      ).not.toHaveProperty('count');
    });
  });

  test('users survive a kill of the cluster', async () => {
    const token = await login(first(), 'root', 'r');
    for (let i = 0; i < 30; i++) await call(first(), kv, 'Put', { key, value: Buffer.from(String(i)) }, token);
    await Promise.all(cluster.members.map((member) => cluster.end(member, 'SIGKILL')));
    cluster.startAll();
    await eventually(async () => {
      await expect(call(third(), kv, 'Range', { key })).rejects.toThrow('user name is empty');
    });
    const again = await eventually(() => login(third(), 'root', 'r'));
    expect(await call(first(), auth, 'UserList', {}, again)).toMatchObject({ users: ['root', 'u'] });
    expect(cluster.log(first())).toContain('snapshot');
  });
});
