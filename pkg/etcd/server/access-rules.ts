import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import type { Key } from '../mvcc/types.ts';
import type { CapturedAuth } from '../snapshot/member-state.ts';

/** The authenticated caller. `revision` is that of the rules at authentication; 0 for an anonymous caller. */
export interface Caller {
  readonly username: string;
  readonly revision: number;
}

export const anonymous: Caller = { username: '', revision: 0 };

/** The user with all permissions. The member's own requests use this name. */
export const rootUser = 'root';

export type AuthErrorCode =
  | 'rootUserNotExist'
  | 'rootRoleNotExist'
  | 'userExists'
  | 'userEmpty'
  | 'userNotFound'
  | 'roleExists'
  | 'roleNotFound'
  | 'roleEmpty'
  | 'permissionNotGiven'
  | 'permissionDenied'
  | 'roleNotGranted'
  | 'permissionNotGranted'
  | 'authNotEnabled'
  | 'invalidAuthManagement'
  | 'authOldRevision';

export class AuthError extends Error {
  override readonly name = 'AuthError';
  readonly code: AuthErrorCode;
  constructor(code: AuthErrorCode) {
    super(code);
    this.code = code;
  }
}

/** Key access permissions. All checks pass while auth is disabled. */
export interface AccessRules {
  readonly enabled: boolean;
  /** Incremented by every change of the rules; 1 in a new cluster. */
  readonly revision: number;
  /** Throws userEmpty, authOldRevision or permissionDenied. `end` is as clients write it: '' for the single key. */
  checkAccess(caller: Caller, kind: 'READ' | 'WRITE', key: Key, end: Key): void;
  /** Checks that the caller is an authenticated user. Throws userEmpty, authOldRevision or permissionDenied. */
  checkKnown(caller: Caller): void;
  /** Checks that the caller may do everything. Throws userEmpty, authOldRevision, userNotFound or permissionDenied. */
  checkAdmin(caller: Caller): void;
}

/** The rules as a part of the replicated state: changes come from the log, so all members have the same. */
export interface ReplicatedRules extends AccessRules {
  /**
   * Applies a request that changes the rules, or a login, which has a token then; undefined for other requests. Throws
   * AuthError before any change. `index` is that of the log entry.
   */
  apply(
    request: InternalRaftRequest,
    index: number,
    sessions: Sessions | undefined,
  ): { readonly token?: string } | undefined;
  capture(): CapturedAuth;
  /** Undefined: the state of a new cluster. */
  restore(captured: CapturedAuth | undefined): void;
}

/** The tokens that this member stores. They are not replicated; the log reports logins and changes of users to it. */
export interface Sessions {
  opened(token: string, username: string): void;
  /** The user was deleted or has a new password, which invalidates its tokens. */
  closed(username: string): void;
  closedAll(): void;
}
