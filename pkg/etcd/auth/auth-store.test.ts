import { AuthStore } from './auth-store.ts';
import { covers, intervalOf, mergeIntervals } from './key-ranges.ts';
import type { Permission, PermissionKind } from './types.ts';
import type { Caller } from '../server/access-rules.ts';

const zero = '\u0000';
const permission = (kind: PermissionKind, key: string, end = ''): Permission => ({ kind, key, end });

function withUser(...permissions: readonly Permission[]): { readonly auth: AuthStore; as(username: string): Caller } {
  const auth = new AuthStore();
  auth.addUser('root', 'hash', false);
  auth.grantRole('root', 'root');
  auth.addRole('r');
  for (const one of permissions) auth.grantPermission('r', one);
  auth.addUser('u', 'hash', false);
  auth.grantRole('u', 'r');
  auth.enable();
  return { auth, as: (username) => ({ username, revision: auth.revision }) };
}

describe('permissions', () => {
  test('adjacent permissions together cover a range without gaps', () => {
    const merged = mergeIntervals([
      permission('READ', 'c', 'e'),
      permission('READ', 'a', 'c'),
      permission('READ', 'g'),
    ]);
    expect(merged).toEqual([
      { from: 'a', to: 'e' },
      { from: 'g', to: `g${zero}` },
    ]);
    expect(covers(merged, intervalOf('b', 'd'))).toBe(true);
    expect(covers(merged, intervalOf('b', 'f'))).toBe(false);
    expect(covers(merged, intervalOf('g', ''))).toBe(true);
    expect(covers(merged, intervalOf('g', zero))).toBe(false);
    expect(covers(mergeIntervals([permission('READ', 'm', zero)]), intervalOf('x', zero))).toBe(true);
    // A single key, and a range that starts right after it.
    expect(mergeIntervals([permission('READ', 'k'), permission('READ', `k${zero}`, 'n')])).toEqual([
      { from: 'k', to: 'n' },
    ]);
  });
  test('read and write permissions are separate', () => {
    const { auth, as } = withUser(permission('READ', 'a'), permission('WRITE', 'b'), permission('READWRITE', 'c', 'd'));
    const may = (kind: 'READ' | 'WRITE', key: string, end = ''): boolean => {
      try {
        auth.checkAccess(as('u'), kind, key, end);
        return true;
      } catch {
        return false;
      }
    };
    expect([
      may('READ', 'a'),
      may('WRITE', 'a'),
      may('READ', 'b'),
      may('WRITE', 'b'),
      may('READ', 'c', 'd'),
      may('WRITE', 'c1'),
      may('READ', 'd'),
    ]).toEqual([true, false, false, true, true, true, false]);
  });
  test('the role root has all permissions, an unknown user none', () => {
    const { auth, as } = withUser();
    auth.checkAccess(as('root'), 'WRITE', '', zero);
    auth.checkAdmin(as('root'));
    expect(() => auth.checkAdmin(as('u'))).toThrow('permissionDenied');
    expect(() => auth.checkAccess({ username: '', revision: 0 }, 'READ', 'a', '')).toThrow('userEmpty');
    expect(() => auth.checkAccess(as('gone'), 'READ', 'a', '')).toThrow('permissionDenied');
    auth.disable();
    auth.checkAccess({ username: '', revision: 0 }, 'WRITE', 'a', zero);
  });
  test('a change invalidates earlier checks', () => {
    const { auth, as } = withUser(permission('READ', 'a'));
    const caller = as('u');
    auth.addUser('another', '', true);
    expect(() => auth.checkAccess(caller, 'READ', 'a', '')).toThrow('authOldRevision');
    auth.checkAccess(as('u'), 'READ', 'a', '');
  });
});

describe('users and roles', () => {
  test('enabling requires a user root with the role root', () => {
    const auth = new AuthStore();
    expect(() => auth.enable()).toThrow('rootUserNotExist');
    auth.addUser('root', '', true);
    expect(() => auth.enable()).toThrow('rootRoleNotExist');
    auth.grantRole('root', 'root');
    const { revision } = auth;
    auth.enable();
    expect([auth.enabled, auth.revision]).toEqual([true, revision]);
    expect(() => auth.deleteUser('root')).toThrow('invalidAuthManagement');
    expect(() => auth.revokeRole('root', 'root')).toThrow('invalidAuthManagement');
  });
  test('deleting a role revokes it from its users', () => {
    const { auth, as } = withUser(permission('READ', 'a'));
    auth.deleteRole('r');
    expect(auth.requireUser('u').roles).toEqual([]);
    expect(() => auth.checkAccess(as('u'), 'READ', 'a', '')).toThrow('permissionDenied');
  });
  test('a rejected change does not increment the revision', () => {
    const { auth } = withUser();
    const { revision } = auth;
    for (const change of [
      () => auth.addUser('u', '', true),
      () => auth.addRole('r'),
      () => auth.grantRole('u', 'none'),
      () => auth.revokePermission('r', 'a', ''),
      () => auth.deleteUser('none'),
      () => auth.grantPermission('r', undefined),
      () => auth.grantPermission('r', permission('READ', 'z', 'a')),
    ])
      expect(change).toThrow();
    expect(auth.revision).toBe(revision);
  });
  test('restores a captured state', () => {
    const { auth, as } = withUser(permission('READ', 'a', 'b'));
    const other = new AuthStore();
    other.restore(auth.capture());
    expect(other.capture()).toEqual(auth.capture());
    other.checkAccess(as('u'), 'READ', 'a1', '');
    expect(() => other.checkAccess(as('u'), 'WRITE', 'a1', '')).toThrow('permissionDenied');
  });
});
