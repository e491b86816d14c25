import type {
  AlarmRequest,
  DeleteRangeRequest,
  InternalRaftRequest,
  PutRequest,
  RangeRequest,
  RequestHeader,
  RequestOp,
  TxnRequest,
} from '../../generated/grpc/etcd.ts';
import { type AccessRules, AuthError, rootUser, type Caller } from './access-rules.ts';
import type { Lessor } from '../lease/lessor.ts';
import { keyOfBytes } from '../mvcc/types.ts';
import { bigintOf, bytesOf, clampedNumberOf } from './wire-values.ts';

/** The state that the checks use. All checks pass while auth is disabled; otherwise they throw AuthError. */
export interface Guarded {
  readonly auth: AccessRules;
  readonly lessor: Lessor;
}

/** Returns the caller for requests of the member itself: lease expiry, alarms, automatic compaction. */
export function systemCaller(auth: AccessRules): Caller {
  return { username: rootUser, revision: auth.revision };
}

export function callerOf(header: RequestHeader | undefined): Caller {
  return { username: header?.username ?? '', revision: clampedNumberOf(header?.auth_revision) };
}

export function checkRangeAccess(auth: AccessRules, caller: Caller, request: RangeRequest): void {
  auth.checkAccess(caller, 'READ', keyOfBytes(bytesOf(request.key)), keyOfBytes(bytesOf(request.range_end)));
}

export function checkTxnAccess(guarded: Guarded, caller: Caller, request: TxnRequest): void {
  if (!guarded.auth.enabled) return;
  for (const compare of request.compare ?? [])
    guarded.auth.checkAccess(caller, 'READ', keyOfBytes(bytesOf(compare.key)), keyOfBytes(bytesOf(compare.range_end)));
  for (const op of [...(request.success ?? []), ...(request.failure ?? [])]) checkOpAccess(guarded, caller, op);
}

function checkOpAccess(guarded: Guarded, caller: Caller, op: RequestOp): void {
  if (op.request_range !== undefined) checkRangeAccess(guarded.auth, caller, op.request_range);
  if (op.request_put !== undefined) checkPutAccess(guarded, caller, op.request_put);
  if (op.request_delete_range !== undefined) checkDeleteAccess(guarded.auth, caller, op.request_delete_range);
  if (op.request_txn !== undefined) checkTxnAccess(guarded, caller, op.request_txn);
}

/**
 * A caller that attaches a key to a lease can affect the lease's other keys, so it needs write permission for those
 * too.
 */
function checkPutAccess(guarded: Guarded, caller: Caller, request: PutRequest): void {
  const key = keyOfBytes(bytesOf(request.key));
  guarded.auth.checkAccess(caller, 'WRITE', key, '');
  if (request.prev_kv === true) guarded.auth.checkAccess(caller, 'READ', key, '');
  checkLeaseKeys(guarded, caller, 'WRITE', bigintOf(request.lease));
}

function checkDeleteAccess(auth: AccessRules, caller: Caller, request: DeleteRangeRequest): void {
  const key = keyOfBytes(bytesOf(request.key));
  const end = keyOfBytes(bytesOf(request.range_end));
  auth.checkAccess(caller, 'WRITE', key, end);
  if (request.prev_kv === true) auth.checkAccess(caller, 'READ', key, end);
}

export function checkLeaseKeys({ auth, lessor }: Guarded, caller: Caller, kind: 'READ' | 'WRITE', id: bigint): void {
  if (!auth.enabled) return;
  for (const key of lessor.get(id)?.keys ?? []) auth.checkAccess(caller, kind, key, '');
}

/** Revoking or renewing a lease affects the lifetime of its keys, so the caller needs write permission for them. */
export function checkLeaseChange(guarded: Guarded, caller: Caller, id: bigint): void {
  guarded.auth.checkKnown(caller);
  checkLeaseKeys(guarded, caller, 'WRITE', id);
}

/**
 * Runs a check outside the log. This member may not have the latest permissions yet, so a denial is final only after it
 * has caught up.
 */
export async function checkNow(server: CatchingUp, check: (guarded: Guarded) => void): Promise<void> {
  if (!server.state.auth.enabled) return;
  try {
    check(server.state);
  } catch (cause) {
    if (!(cause instanceof AuthError)) throw cause;
    await server.linearize();
    check(server.state);
  }
}
interface CatchingUp {
  readonly state: Guarded;
  linearize(): Promise<void>;
}

/** Checks the permissions of a request: before it is proposed, and again when its entry is applied. */
export function checkRequestAccess(guarded: Guarded, request: InternalRaftRequest): void {
  const { auth } = guarded;
  if (!auth.enabled) return;
  const caller = callerOf(request.header);
  if (request.put !== undefined) checkPutAccess(guarded, caller, request.put);
  else if (request.delete_range !== undefined) checkDeleteAccess(auth, caller, request.delete_range);
  else if (request.txn !== undefined) checkTxnAccess(guarded, caller, request.txn);
  else if (request.lease_grant !== undefined || request.lease_checkpoint !== undefined) auth.checkKnown(caller);
  else if (request.lease_revoke !== undefined) checkLeaseChange(guarded, caller, bigintOf(request.lease_revoke.ID));
  else if (request.compaction !== undefined || changesUsers(request) || changesAlarms(request.alarm))
    auth.checkAdmin(caller);
}

function changesAlarms(alarm: AlarmRequest | undefined): boolean {
  return alarm !== undefined && (alarm.action ?? 'GET') !== 'GET';
}

function changesUsers(request: InternalRaftRequest): boolean {
  return [
    request.auth_enable,
    request.auth_disable,
    request.auth_user_add,
    request.auth_user_delete,
    request.auth_user_change_password,
    request.auth_user_grant_role,
    request.auth_user_revoke_role,
    request.auth_role_add,
    request.auth_role_delete,
    request.auth_role_grant_permission,
    request.auth_role_revoke_permission,
  ].some((one) => one !== undefined);
}
