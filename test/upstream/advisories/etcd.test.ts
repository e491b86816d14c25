import { AuthStore } from '../../../pkg/etcd/auth/auth-store.ts';
import { anonymous } from '../../../pkg/etcd/server/access-rules.ts';
import type { RpcMember } from '../../../pkg/etcd/rpc/member.ts';
import { storeMethods } from '../../../pkg/etcd/rpc/methods.ts';
import { checkLeaseKeys, checkRangeAccess } from '../../../pkg/etcd/server/permissions.ts';

/** User `u` may read and write key `a`. */
function guarded(): AuthStore {
  const auth = new AuthStore();
  auth.addUser('root', '', true);
  auth.grantRole('root', 'root');
  auth.addRole('r');
  auth.grantPermission('r', { kind: 'READWRITE', key: 'a', end: '' });
  auth.addUser('u', '', true);
  auth.grantRole('u', 'r');
  auth.enable();
  return auth;
}

test('a user with access to one key cannot watch or read the keys after it', () => {
  const auth = guarded();
  const caller = { username: 'u', revision: auth.revision };
  const key = Buffer.from('a');
  expect(() => checkRangeAccess(auth, caller, { key })).not.toThrow();
  for (const end of ['\0', 'b'])
    expect(() => checkRangeAccess(auth, caller, { key, range_end: Buffer.from(end) })).toThrow('permissionDenied');
});

test('the keys of a lease are returned only to users who may read them', () => {
  const auth = guarded();
  const state = { auth, lessor: { get: () => ({ keys: ['a', 'secret'] }) } } as unknown as Parameters<
    typeof checkLeaseKeys
  >[0];
  expect(() => checkLeaseKeys(state, { username: 'u', revision: auth.revision }, 'READ', 1n)).toThrow(
    'permissionDenied',
  );
});

test('with auth enabled, anonymous clients cannot list members, alarms or leases, or compact', async () => {
  const server = { state: { auth: guarded() }, linearize: async () => Promise.resolve() };
  const member = { server } as unknown as RpcMember;
  for (const [service, method] of [
    ['Cluster', 'MemberList'],
    ['Cluster', 'MemberAdd'],
    ['Maintenance', 'Alarm'],
    ['Maintenance', 'Status'],
    ['Maintenance', 'HashKV'],
    ['Maintenance', 'Defragment'],
    ['Lease', 'LeaseGrant'],
    ['Lease', 'LeaseLeases'],
    ['KV', 'Compact'],
  ] as const) {
    const rpc = storeMethods[`etcdserverpb.${service}`]?.[method];
    await expect(rpc?.(member, {} as never, anonymous, {} as never)).rejects.toMatchObject({ code: 'userEmpty' });
  }
});
