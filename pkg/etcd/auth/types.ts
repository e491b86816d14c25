/** Keys are one-byte-per-char strings, as in mvcc. */
export type Key = string;

export type PermissionKind = 'READ' | 'WRITE' | 'READWRITE';

/**
 * A range as clients write it: end '' means the single key, one zero byte all keys from `key` on, otherwise [key, end).
 */
export interface Permission {
  readonly kind: PermissionKind;
  readonly key: Key;
  readonly end: Key;
}

export interface User {
  readonly name: string;
  /** A bcrypt hash; '' for a user without a password, who authenticates with a certificate. */
  readonly passwordHash: string;
  readonly noPassword: boolean;
  /** Sorted. */
  readonly roles: readonly string[];
}

export interface Role {
  readonly name: string;
  /** Sorted by key. */
  readonly permissions: readonly Permission[];
}

export interface AuthState {
  readonly enabled: boolean;
  /** Incremented by every change of users, roles and permissions; 1 in a new cluster. */
  readonly revision: number;
  readonly users: readonly User[];
  readonly roles: readonly Role[];
}

/** Users with this role have all permissions. */
export const rootRole = 'root';
