import type {
  AlarmMember,
  AlarmRequest,
  AlarmResponse,
  AuthenticateResponse,
  CompactionResponse,
  DeleteRangeResponse,
  InternalRaftRequest,
  LeaseGrantResponse,
  LeaseRevokeResponse,
  PutResponse,
  TxnResponse,
} from '../../generated/grpc/etcd.ts';
import { LeaseError, type Lessor } from '../lease/lessor.ts';
import type { Store } from '../mvcc/store.ts';
import { MvccError } from '../mvcc/types.ts';
import { AuthError, type ReplicatedRules, type Sessions } from './access-rules.ts';
import { checkPut, currentOf, deleteKeys, putKey } from './apply-kv.ts';
import { runTxn } from './apply-txn.ts';
import { EtcdError } from '../wire/errors.ts';
import type { Membership } from '../snapshot/membership.ts';
import { checkRequestAccess } from './permissions.ts';
import { bigintOf, clampedNumberOf } from './wire-values.ts';

export type Applied =
  | PutResponse
  | DeleteRangeResponse
  | TxnResponse
  | CompactionResponse
  | LeaseGrantResponse
  | LeaseRevokeResponse
  | AlarmResponse
  | AuthenticateResponse;

export type AlarmKind = 'NOSPACE' | 'CORRUPT';

/** The replicated state. Every member applies the same entries in the same order, and so has the same state. */
export interface ReplicatedState {
  readonly store: Store;
  readonly lessor: Lessor;
  readonly membership: Membership;
  /** `member id in decimal`/`kind`. */
  readonly alarms: Set<string>;
  readonly auth: ReplicatedRules;
}

/**
 * Applies a request and returns the response, whose header contains only the revision. Errors are returned, not thrown,
 * because they are the same on all members too.
 */
export function applyRequest(
  state: ReplicatedState,
  request: InternalRaftRequest,
  nowMs: number,
  index = 0,
  sessions?: Sessions,
): Applied | EtcdError {
  try {
    checkRequestAccess(state, request);
    const changed = state.auth.apply(request, index, sessions);
    if (changed !== undefined) return { header: { revision: state.store.revision }, ...changed };
    rejectWhenCorrupt(state, request);
    return apply(state, request, nowMs);
  } catch (cause) {
    return etcdErrorOf(cause);
  }
}

/** Converts the errors of auth, mvcc and lease to an EtcdError. Throws any other error, which is a bug. */
export function etcdErrorOf(cause: unknown): EtcdError {
  if (cause instanceof EtcdError) return cause;
  if (cause instanceof AuthError) return new EtcdError(cause.code);
  if (cause instanceof MvccError) return new EtcdError(cause.code);
  if (cause instanceof LeaseError)
    return new EtcdError(
      ({ notFound: 'leaseNotFound', exists: 'leaseExists', ttlTooLarge: 'leaseTtlTooLarge' } as const)[cause.code],
    );
  throw cause;
}

function apply(state: ReplicatedState, request: InternalRaftRequest, nowMs: number): Applied {
  const { store, lessor, membership } = state;
  if (request.put !== undefined) {
    const { put } = request;
    rejectWhenFull(state);
    checkPut(currentOf(store), lessor, put);
    return store.write((txn) => putKey(txn, lessor, put));
  }
  if (request.delete_range !== undefined) {
    const { delete_range: deletion } = request;
    return store.write((txn) => deleteKeys(txn, lessor, deletion));
  }
  if (request.txn !== undefined) {
    if (mayGrow(request.txn)) rejectWhenFull(state);
    return runTxn(store, lessor, request.txn);
  }
  if (request.compaction !== undefined) {
    store.compact(clampedNumberOf(request.compaction.revision));
    return { header: { revision: store.revision } };
  }
  if (request.lease_grant !== undefined) {
    rejectWhenFull(state);
    const lease = lessor.grant(bigintOf(request.lease_grant.ID), Number(request.lease_grant.TTL ?? 0), nowMs);
    return { header: { revision: store.revision }, ID: lease.id.toString(), TTL: lease.ttl };
  }
  if (request.lease_revoke !== undefined) return revokeLease(state, bigintOf(request.lease_revoke.ID));
  if (request.lease_checkpoint !== undefined) {
    for (const checkpoint of request.lease_checkpoint.checkpoints ?? [])
      lessor.checkpoint(bigintOf(checkpoint.ID), Number(checkpoint.remaining_TTL ?? 0));
    return { header: { revision: store.revision } };
  }
  if (request.alarm !== undefined) return applyAlarm(state, request.alarm);
  if (request.cluster_member_attr_set !== undefined) {
    const { member_ID: id, member_attributes: attributes } = request.cluster_member_attr_set;
    membership.publish(bigintOf(id), attributes?.name ?? '', attributes?.client_urls ?? []);
    return { header: { revision: store.revision } };
  }
  if (request.raise_revision !== undefined) {
    // Each member proposes a bump, but only the first still finds the restored revision.
    const to = clampedNumberOf(request.raise_revision.to);
    if (store.revision === clampedNumberOf(request.raise_revision.from) && to > store.revision) store.raise(to);
    return { header: { revision: store.revision } };
  }
  throw new EtcdError('unsupported', 'the log contains a request of an unknown type');
}

function mayGrow(txn: NonNullable<InternalRaftRequest['txn']>): boolean {
  return [...(txn.success ?? []), ...(txn.failure ?? [])].some(
    (op) => op.request_put !== undefined || (op.request_txn !== undefined && mayGrow(op.request_txn)),
  );
}

export function rejectWhenFull({ alarms }: Pick<ReplicatedState, 'alarms'>): void {
  for (const alarm of alarms) if (alarm.endsWith('/NOSPACE')) throw new EtcdError('noSpace');
}

/**
 * Throws `corrupt` while a CORRUPT alarm is active: the data may be wrong, and is not served until the alarm is
 * disarmed.
 */
export function rejectCorrupt(alarms: ReadonlySet<string>): void {
  for (const alarm of alarms) if (alarm.endsWith('/CORRUPT')) throw new EtcdError('corrupt');
}

function rejectWhenCorrupt({ alarms }: ReplicatedState, request: InternalRaftRequest): void {
  const touchesKeys =
    request.put ??
    request.delete_range ??
    request.txn ??
    request.compaction ??
    request.lease_grant ??
    request.lease_revoke;
  if (touchesKeys !== undefined) rejectCorrupt(alarms);
}

/** Revokes a lease and deletes its keys in one revision. */
function revokeLease(state: ReplicatedState, id: bigint): LeaseRevokeResponse {
  const keys = state.lessor.revoke(id);
  state.store.write((txn) => {
    for (const key of keys) txn.deleteRange({ key, end: undefined });
  });
  return { header: { revision: state.store.revision } };
}

function applyAlarm(state: ReplicatedState, request: AlarmRequest): AlarmResponse {
  const { alarms, store } = state;
  const action = request.action ?? 'GET';
  const member = bigintOf(request.memberID).toString();
  if (action === 'GET') return { header: { revision: store.revision }, alarms: listAlarms(alarms) };
  const kind = request.alarm ?? 'NONE';
  const names = [...alarms].filter(
    (name) => (kind === 'NONE' || name.endsWith(`/${kind}`)) && (member === '0' || name.startsWith(`${member}/`)),
  );
  if (action === 'DEACTIVATE') {
    for (const name of names) alarms.delete(name);
    return { header: { revision: store.revision }, alarms: listAlarms(new Set(names)) };
  }
  // Unknown actions and alarms of a later version are ignored; upstream's members would crash.
  if (action !== 'ACTIVATE' || (kind !== 'NOSPACE' && kind !== 'CORRUPT'))
    return { header: { revision: store.revision } };
  alarms.add(`${member}/${kind}`);
  return { header: { revision: store.revision }, alarms: [{ memberID: member, alarm: kind }] };
}

export function listAlarms(alarms: ReadonlySet<string>): AlarmMember[] {
  return [...alarms].map((name) => {
    const [member, kind] = name.split('/');
    return { memberID: member as string, alarm: kind as AlarmKind };
  });
}
