import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import { ReplicatedUsers } from '../users/replicated-users.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import { EtcdError } from '../wire/errors.ts';
import { Membership } from '../snapshot/membership.ts';
import { applyRequest, type Applied, type ReplicatedState } from './state-machine.ts';

const bytes = (text: string): Buffer => Buffer.from(text);

/** u may read and write a, and read b. */
function guarded(): ReplicatedState {
  const users = new ReplicatedUsers();
  const state: ReplicatedState = {
    store: new Store(() => undefined),
    lessor: new Lessor(2),
    membership: new Membership(1n),
    alarms: new Set(),
    auth: users,
  };
  const auth = users.store;
  auth.addUser('root', '', true);
  auth.grantRole('root', 'root');
  auth.addRole('r');
  auth.grantPermission('r', { kind: 'READWRITE', key: 'a', end: '' });
  auth.grantPermission('r', { kind: 'READ', key: 'b', end: '' });
  auth.addUser('u', '', true);
  auth.grantRole('u', 'r');
  auth.enable();
  return state;
}

function apply(state: ReplicatedState, username: string, request: InternalRaftRequest): Applied | EtcdError {
  return applyRequest(state, { ...request, header: { username, auth_revision: state.auth.revision } }, 0);
}
function codeOf(result: Applied | EtcdError): string {
  return result instanceof EtcdError ? result.code : 'ok';
}

describe('an entry of the log', () => {
  test('is checked with the permissions at its position in the log', () => {
    const state = guarded();
    const put = (username: string, key: string, rest: object = {}): string =>
      codeOf(apply(state, username, { put: { key: bytes(key), value: bytes('v'), ...rest } }));
    expect([put('u', 'a'), put('u', 'b'), put('u', 'a', { prev_kv: true }), put('root', 'z'), put('', 'a')]).toEqual([
      'ok',
      'permissionDenied',
      'ok',
      'ok',
      'userEmpty',
    ]);
    expect(codeOf(apply(state, 'u', { delete_range: { key: bytes('a'), range_end: bytes('c') } }))).toBe(
      'permissionDenied',
    );
    expect(codeOf(apply(state, 'u', { auth_user_add: { name: 'x' } }))).toBe('permissionDenied');
    expect(codeOf(apply(state, 'u', { compaction: { revision: 2 } }))).toBe('permissionDenied');
    expect(codeOf(apply(state, '', { lease_grant: { ID: '5', TTL: 10 } }))).toBe('userEmpty');
  });
  test('of a transaction needs permissions for all its parts, in both branches and when nested', () => {
    const state = guarded();
    const txn = (request: NonNullable<InternalRaftRequest['txn']>): string =>
      codeOf(apply(state, 'u', { txn: request }));
    const allowed = { request_put: { key: bytes('a'), value: bytes('1') } };
    const forbidden = { request_put: { key: bytes('b'), value: bytes('1') } };
    expect(txn({ compare: [{ key: bytes('b'), target: 'CREATE', create_revision: 0 }], success: [allowed] })).toBe(
      'ok',
    );
    expect(txn({ compare: [{ key: bytes('z'), target: 'CREATE', create_revision: 0 }], success: [allowed] })).toBe(
      'permissionDenied',
    );
    expect(txn({ success: [allowed], failure: [forbidden] })).toBe('permissionDenied');
    expect(txn({ success: [{ request_txn: { success: [forbidden] } }] })).toBe('permissionDenied');
    expect(txn({ success: [{ request_range: { key: bytes('a'), range_end: bytes('c') } }] })).toBe('permissionDenied');
    expect(state.store.get('b')).toBeUndefined();
  });
  test('may not use or revoke a lease with keys of others', () => {
    const state = guarded();
    expect(codeOf(apply(state, 'root', { lease_grant: { ID: '9', TTL: 60 } }))).toBe('ok');
    expect(codeOf(apply(state, 'root', { put: { key: bytes('secret'), value: bytes(''), lease: '9' } }))).toBe('ok');
    expect(codeOf(apply(state, 'u', { put: { key: bytes('a'), value: bytes(''), lease: '9' } }))).toBe(
      'permissionDenied',
    );
    expect(codeOf(apply(state, 'u', { lease_revoke: { ID: '9' } }))).toBe('permissionDenied');
    expect(codeOf(apply(state, 'root', { lease_revoke: { ID: '9' } }))).toBe('ok');
  });
});

test("no RPC except login proposes changes with the member's own permissions", () => {
  const etcd = path.join(__dirname, '..');
  const calls = ['rpc', 'users', 'locks', 'gateway'].flatMap((directory) =>
    readdirSync(path.join(etcd, directory)).map((file) => `${directory}/${file}`),
  );
  const asItself = calls.filter(
    (file) => file.endsWith('.ts') && /server\.propose\(/.test(readFileSync(path.join(etcd, file), 'utf8')),
  );
  expect(asItself).toEqual(['users/authenticate.ts']);
});
