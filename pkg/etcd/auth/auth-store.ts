import { covers, intervalOf, isPermissionRange, mergeIntervals, type Interval } from './key-ranges.ts';
import { rootRole, type AuthState, type Key, type Permission, type Role, type User } from './types.ts';
import { AuthError, rootUser, type Caller, type AccessRules } from '../server/access-rules.ts';

interface Grants {
  readonly read: readonly Interval[];
  readonly write: readonly Interval[];
}

const rootPermission: Permission = { kind: 'READWRITE', key: '', end: '\u0000' };

/**
 * Users, roles and permissions. They are part of the replicated state: changes come from the log, so all members agree,
 * and each change increments `revision`. A caller that was authenticated at an older revision gets authOldRevision and
 * authenticates again.
 *
 *   user --has--> roles --grant--> READ / WRITE on ranges of keys;   role `root` may do everything
 */
export class AuthStore implements AccessRules {
  #enabled = false;
  #revision = 1;
  #users = new Map<string, User>();
  #roles = new Map<string, Role>();
  /** The merged grants of each user, computed on first use and cleared by every change. */
  readonly #grants = new Map<string, Grants>();

  get enabled(): boolean {
    return this.#enabled;
  }
  get revision(): number {
    return this.#revision;
  }

  // --- enabling and disabling

  /** Throws rootUserNotExist or rootRoleNotExist. Enabling it again has no effect. */
  enable(): void {
    if (this.#enabled) return;
    const root = this.#users.get(rootUser);
    if (root === undefined) throw new AuthError('rootUserNotExist');
    if (!root.roles.includes(rootRole)) throw new AuthError('rootRoleNotExist');
    this.#enabled = true;
  }
  disable(): void {
    if (!this.#enabled) return;
    this.#enabled = false;
    this.#changed();
  }

  // --- users

  user(name: string): User | undefined {
    return this.#users.get(name);
  }
  /** Throws userNotFound. */
  requireUser(name: string): User {
    const user = this.#users.get(name);
    if (user === undefined) throw new AuthError('userNotFound');
    return user;
  }
  userNames(): string[] {
    return [...this.#users.keys()].sort(byText);
  }
  addUser(name: string, passwordHash: string, noPassword: boolean): void {
    if (name === '') throw new AuthError('userEmpty');
    if (this.#users.has(name)) throw new AuthError('userExists');
    this.#users.set(name, { name, passwordHash: noPassword ? '' : passwordHash, noPassword, roles: [] });
    this.#changed();
  }
  deleteUser(name: string): void {
    if (this.#enabled && name === rootUser) throw new AuthError('invalidAuthManagement');
    this.requireUser(name);
    this.#users.delete(name);
    this.#changed();
  }
  changePassword(name: string, passwordHash: string): void {
    const user = this.requireUser(name);
    this.#users.set(name, { ...user, passwordHash: user.noPassword ? '' : passwordHash });
    this.#changed();
  }
  grantRole(name: string, role: string): void {
    const user = this.requireUser(name);
    if (role !== rootRole && !this.#roles.has(role)) throw new AuthError('roleNotFound');
    // The role is already granted. Leave the revision unchanged, so that tokens stay valid.
    if (user.roles.includes(role)) return;
    this.#users.set(name, { ...user, roles: [...user.roles, role].sort(byText) });
    this.#changed();
  }
  revokeRole(name: string, role: string): void {
    if (this.#enabled && name === rootUser && role === rootRole) throw new AuthError('invalidAuthManagement');
    const user = this.requireUser(name);
    if (!user.roles.includes(role)) throw new AuthError('roleNotGranted');
    this.#users.set(name, { ...user, roles: user.roles.filter((one) => one !== role) });
    this.#changed();
  }

  // --- roles

  /** Throws roleNotFound. */
  permissionsOf(role: string): readonly Permission[] {
    const found = this.#requireRole(role);
    return role === rootRole ? [rootPermission] : found.permissions;
  }
  roleNames(): string[] {
    return [...this.#roles.keys()].sort(byText);
  }
  addRole(name: string): void {
    if (name === '') throw new AuthError('roleEmpty');
    if (this.#roles.has(name)) throw new AuthError('roleExists');
    this.#roles.set(name, { name, permissions: [] });
    this.#changed();
  }
  /** Deletes the role and revokes it from all users. */
  deleteRole(name: string): void {
    if (this.#enabled && name === rootRole) throw new AuthError('invalidAuthManagement');
    this.#requireRole(name);
    this.#roles.delete(name);
    for (const user of this.#users.values()) {
      if (user.roles.includes(name))
        this.#users.set(user.name, { ...user, roles: user.roles.filter((role) => role !== name) });
    }
    this.#changed();
  }
  /** Replaces a permission for the same range. */
  grantPermission(name: string, permission: Permission | undefined): void {
    if (permission === undefined) throw new AuthError('permissionNotGiven');
    if (!isPermissionRange(permission.key, permission.end)) throw new AuthError('invalidAuthManagement');
    const role = this.#requireRole(name);
    const others = role.permissions.filter(({ key, end }) => key !== permission.key || end !== permission.end);
    const permissions = [...others, permission].sort((a, b) => byText(a.key, b.key) || byText(a.end, b.end));
    this.#roles.set(name, { name, permissions });
    this.#changed();
  }
  revokePermission(name: string, key: Key, end: Key): void {
    const role = this.#requireRole(name);
    const permissions = role.permissions.filter((one) => one.key !== key || one.end !== end);
    if (permissions.length === role.permissions.length) throw new AuthError('permissionNotGranted');
    this.#roles.set(name, { name, permissions });
    this.#changed();
  }

  // --- checks; all of them pass while auth is disabled

  /** Throws userEmpty, authOldRevision or permissionDenied. */
  checkAccess(caller: Caller, kind: 'READ' | 'WRITE', key: Key, end: Key): void {
    if (!this.#enabled) return;
    const user = this.#callingUser(caller);
    if (user.roles.includes(rootRole)) return;
    const grants = this.#grantsOf(user);
    if (!covers(kind === 'READ' ? grants.read : grants.write, intervalOf(key, end)))
      throw new AuthError('permissionDenied');
  }
  /** Checks that the caller is an authenticated user. Throws userEmpty, authOldRevision or permissionDenied. */
  checkKnown(caller: Caller): void {
    if (this.#enabled) this.#callingUser(caller);
  }
  /** Checks that the caller has the role root. Throws userEmpty, authOldRevision, userNotFound or permissionDenied. */
  checkAdmin(caller: Caller): void {
    if (!this.#enabled) return;
    if (caller.username !== '' && caller.revision >= this.#revision) this.requireUser(caller.username);
    if (!this.#callingUser(caller).roles.includes(rootRole)) throw new AuthError('permissionDenied');
  }

  // --- snapshot

  capture(): AuthState {
    return {
      enabled: this.#enabled,
      revision: this.#revision,
      users: this.userNames().map((name) => this.requireUser(name)),
      roles: this.roleNames().map((name) => this.#requireRole(name)),
    };
  }
  restore(state: AuthState): void {
    this.#enabled = state.enabled;
    this.#revision = Math.max(1, state.revision);
    this.#users = new Map(state.users.map((user) => [user.name, user]));
    this.#roles = new Map(state.roles.map((role) => [role.name, role]));
    this.#grants.clear();
  }

  #requireRole(name: string): Role {
    const role = this.#roles.get(name);
    if (role === undefined) throw new AuthError('roleNotFound');
    return role;
  }
  #callingUser(caller: Caller): User {
    if (caller.username === '' || caller.revision === 0) throw new AuthError('userEmpty');
    if (caller.revision < this.#revision) throw new AuthError('authOldRevision');
    const user = this.#users.get(caller.username);
    if (user === undefined) throw new AuthError('permissionDenied');
    return user;
  }
  #grantsOf(user: User): Grants {
    return this.#grants.getOrInsertComputed(user.name, () => {
      const permissions = user.roles.flatMap((role) => this.#roles.get(role)?.permissions ?? []);
      return {
        read: mergeIntervals(permissions.filter(({ kind }) => kind !== 'WRITE')),
        write: mergeIntervals(permissions.filter(({ kind }) => kind !== 'READ')),
      };
    });
  }
  #changed(): void {
    this.#revision++;
    this.#grants.clear();
  }
}

function byText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}
