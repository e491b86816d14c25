import { memberAdd } from './cluster-member-add.ts';
import { memberList } from './cluster-member-list.ts';
import { memberPromote } from './cluster-member-promote.ts';
import { memberRemove } from './cluster-member-remove.ts';
import { memberUpdate } from './cluster-member-update.ts';
import { compact } from './kv-compact.ts';
import { deleteRange } from './kv-delete-range.ts';
import { put } from './kv-put.ts';
import { encodedRange, range } from './kv-range.ts';
import { txn } from './kv-txn.ts';
import { leaseGrant } from './lease-grant.ts';
import { leaseLeases } from './lease-leases.ts';
import { leaseRevoke } from './lease-revoke.ts';
import { leaseTimeToLive } from './lease-time-to-live.ts';
import { alarm } from './maintenance-alarm.ts';
import { defragment } from './maintenance-defragment.ts';
import { downgrade } from './maintenance-downgrade.ts';
import { hash, hashKv } from './maintenance-hash.ts';
import { moveLeader } from './maintenance-move-leader.ts';
import { maintenanceStatus } from './maintenance-status.ts';
import { admin, known, type UnaryMethods } from './restricted.ts';

/** The unary methods of the store. For requests that go through the log, the server checks permissions. */
export const storeMethods: UnaryMethods = {
  'etcdserverpb.KV': { Range: range, Put: put, DeleteRange: deleteRange, Txn: txn, Compact: admin(compact) },
  'etcdserverpb.Lease': {
    LeaseGrant: known(leaseGrant),
    LeaseRevoke: leaseRevoke,
    LeaseTimeToLive: leaseTimeToLive,
    LeaseLeases: leaseLeases,
  },
  'etcdserverpb.Cluster': {
    MemberAdd: admin(memberAdd),
    MemberRemove: admin(memberRemove),
    MemberUpdate: admin(memberUpdate),
    MemberList: known(memberList),
    MemberPromote: admin(memberPromote),
  },
  'etcdserverpb.Maintenance': {
    Alarm: alarm,
    Status: known(maintenanceStatus),
    Defragment: admin(defragment),
    Hash: admin(hash),
    HashKV: admin(hashKv),
    MoveLeader: admin(moveLeader),
    Downgrade: admin(downgrade),
  },
};

/** Methods that return an already encoded response to gRPC. */
export const encodedMethods: UnaryMethods = { 'etcdserverpb.KV': { Range: encodedRange } };
