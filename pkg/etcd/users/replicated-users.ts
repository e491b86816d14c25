import { assert } from '../../base/assert.ts';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import { AuthStore } from '../auth/auth-store.ts';
import type { Caller, ReplicatedRules, Sessions } from '../server/access-rules.ts';
import type { CapturedAuth } from '../snapshot/member-state.ts';
import { applyAuth, simpleToken } from './apply-request.ts';
import { captureAuth, releaseAuth } from './stored-users.ts';

/** Implements a member's access rules with users and roles. */
export class ReplicatedUsers implements ReplicatedRules {
  readonly store = new AuthStore();

  get enabled(): boolean {
    return this.store.enabled;
  }
  get revision(): number {
    return this.store.revision;
  }
  checkAccess(caller: Caller, kind: 'READ' | 'WRITE', key: string, end: string): void {
    this.store.checkAccess(caller, kind, key, end);
  }
  checkKnown(caller: Caller): void {
    this.store.checkKnown(caller);
  }
  checkAdmin(caller: Caller): void {
    this.store.checkAdmin(caller);
  }

  apply(
    request: InternalRaftRequest,
    index: number,
    sessions: Sessions | undefined,
  ): ReturnType<ReplicatedRules['apply']> {
    if (!applyAuth(this.store, sessions, request, index)) return undefined;
    const { authenticate } = request;
    return authenticate === undefined ? {} : { token: simpleToken(authenticate.simple_token ?? '', index) };
  }
  capture(): CapturedAuth {
    return captureAuth(this.store.capture());
  }
  restore(captured: CapturedAuth | undefined): void {
    this.store.restore(releaseAuth(captured));
  }
}

/** Returns the user state of a member that was built with auth support. */
export function usersOf({ state: { auth } }: { readonly state: { readonly auth: ReplicatedRules } }): AuthStore {
  assert(auth instanceof ReplicatedUsers, 'the member has users');
  return auth.store;
}
