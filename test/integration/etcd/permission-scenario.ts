/**
 * How etcd handles a request while auth is enabled: it serves it, or rejects it because there is no user or the user
 * lacks a permission. Errors unrelated to permissions count as served.
 */
export type PermissionOutcome = 'served' | 'no user' | 'denied' | 'unknown';

/** The callers: without credentials, with a user without roles, with one that has [a, b), and with root. */
export const callers = ['nobody', 'plain', 'part', 'root'] as const;
export type PermissionCaller = (typeof callers)[number];
type Outcomes = readonly [
  nobody: PermissionOutcome,
  plain: PermissionOutcome,
  part: PermissionOutcome,
  root: PermissionOutcome,
];

export interface PermissionStep {
  readonly service: string;
  readonly method: string;
  readonly request: object;
  /** As in the source of 3.6.14. */
  readonly expected: Outcomes;
  /** The behavior of 3.4.23, from before the advisories of 2026; 'absent' for an RPC that it does not have. */
  readonly in34?: Outcomes | 'absent';
}

const everybody: Outcomes = ['served', 'served', 'served', 'served'];
const users: Outcomes = ['no user', 'served', 'served', 'served'];
const owner: Outcomes = ['no user', 'denied', 'served', 'served'];
const rootOnly: Outcomes = ['no user', 'denied', 'denied', 'served'];

/** `a` is in the range of `part`, `z` is not. */
const a = Buffer.from('a');
const z = Buffer.from('z');
/** Leases that always exist: one with the key `a`, one with the key `z`. */
export const leaseOfA = '8';
export const leaseOfZ = '7';

const steps =
  (service: string) =>
  (method: string, request: object, expected: Outcomes, in34?: Outcomes | 'absent'): PermissionStep => ({
    service,
    method,
    request,
    expected,
    ...(in34 === undefined ? {} : { in34 }),
  });
const kv = steps('etcdserverpb.KV');
const lease = steps('etcdserverpb.Lease');
const cluster = steps('etcdserverpb.Cluster');
const maintenance = steps('etcdserverpb.Maintenance');
const auth = steps('etcdserverpb.Auth');
const lock = steps('v3lockpb.Lock');
const election = steps('v3electionpb.Election');
const watch = steps('etcdserverpb.Watch');
const leader = { name: Buffer.from('a-vote'), key: Buffer.from('a-vote/8'), rev: '1', lease: leaseOfA };

export const permissionSteps: readonly PermissionStep[] = [
  kv('Range', { key: a }, owner),
  kv('Range', { key: z }, rootOnly),
  kv('Range', { key: a, range_end: Buffer.from([0]) }, rootOnly),
  kv('Put', { key: a, lease: leaseOfA }, owner),
  kv('Put', { key: z, lease: leaseOfZ }, rootOnly),
  kv('Put', { key: a, lease: leaseOfZ }, rootOnly),
  kv('DeleteRange', { key: Buffer.from('a1') }, owner),
  kv('DeleteRange', { key: Buffer.from('z1') }, rootOnly),
  kv('Txn', { compare: [{ key: a, target: 'VERSION', version: '1' }] }, owner),
  kv('Txn', { compare: [{ key: z, target: 'VERSION', version: '1' }] }, rootOnly),
  kv('Txn', { success: [{ request_put: { key: Buffer.from('z1') } }] }, rootOnly),
  kv(
    'Txn',
    { failure: [{ request_txn: { success: [{ request_put: { key: Buffer.from('z1') } }] } }] },
    rootOnly,
    everybody,
  ),
  kv('Txn', { success: [{ request_put: { key: a, lease: leaseOfZ } }] }, rootOnly, owner),
  kv('Compact', { revision: '99999' }, rootOnly, everybody),
  watch('Watch', { create_request: { key: a } }, owner),
  watch('Watch', { create_request: { key: z } }, rootOnly),
  watch('Watch', { create_request: { key: a, range_end: Buffer.from([0]) } }, rootOnly, owner),
  lease('LeaseGrant', { TTL: '100' }, users, everybody),
  lease('LeaseRevoke', { ID: leaseOfA }, owner),
  lease('LeaseRevoke', { ID: leaseOfZ }, rootOnly),
  lease('LeaseKeepAlive', { ID: leaseOfA }, owner, everybody),
  lease('LeaseKeepAlive', { ID: leaseOfZ }, rootOnly, everybody),
  lease('LeaseTimeToLive', { ID: leaseOfZ }, users, everybody),
  lease('LeaseTimeToLive', { ID: leaseOfA, keys: true }, owner, everybody),
  lease('LeaseTimeToLive', { ID: leaseOfZ, keys: true }, rootOnly, everybody),
  lease('LeaseLeases', {}, rootOnly, everybody),
  cluster('MemberList', {}, users, everybody),
  cluster('MemberAdd', { peerURLs: ['bad'] }, rootOnly, everybody),
  cluster('MemberRemove', { ID: '5' }, rootOnly),
  cluster('MemberUpdate', { ID: '5', peerURLs: ['http://127.0.0.1:1'] }, rootOnly),
  cluster('MemberPromote', { ID: '5' }, rootOnly),
  maintenance('Alarm', {}, users, everybody),
  maintenance('Alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE' }, rootOnly, everybody),
  maintenance('Status', {}, users, everybody),
  maintenance('Defragment', {}, rootOnly),
  maintenance('Hash', {}, rootOnly),
  maintenance('HashKV', {}, rootOnly),
  maintenance('Snapshot', {}, rootOnly),
  maintenance('MoveLeader', { targetID: '5' }, rootOnly, everybody),
  maintenance('Downgrade', { version: '3.5' }, rootOnly, 'absent'),
  lock('Lock', { name: Buffer.from('a-lock'), lease: leaseOfA }, owner),
  lock('Lock', { name: Buffer.from('z-lock'), lease: leaseOfZ }, rootOnly),
  lock('Unlock', { key: Buffer.from('a-lock/8') }, owner),
  lock('Unlock', { key: Buffer.from('z-lock/7') }, rootOnly),
  election('Campaign', { name: Buffer.from('a-vote'), lease: leaseOfA }, owner),
  election('Campaign', { name: Buffer.from('z-vote'), lease: leaseOfZ }, rootOnly),
  election('Leader', { name: Buffer.from('a-vote') }, owner),
  election('Observe', { name: Buffer.from('a-vote') }, owner, everybody),
  election('Proclaim', { leader, value: a }, owner),
  election('Resign', { leader }, owner),
  auth('AuthStatus', {}, everybody, 'absent'),
  auth('Authenticate', { name: 'part', password: 'p' }, everybody),
  auth('UserAdd', { name: 'root', password: 'x' }, rootOnly),
  auth('UserGet', { name: 'part' }, owner),
  auth('UserGet', { name: 'root' }, rootOnly),
  auth('UserList', {}, rootOnly),
  auth('UserDelete', { name: 'none' }, rootOnly),
  auth('UserChangePassword', { name: 'none', password: 'x' }, rootOnly),
  auth('UserGrantRole', { user: 'none', role: 'r' }, rootOnly),
  auth('UserRevokeRole', { name: 'none', role: 'r' }, rootOnly),
  auth('RoleAdd', { name: 'r' }, rootOnly),
  auth('RoleGet', { role: 'r' }, owner),
  auth('RoleGet', { role: 'root' }, rootOnly),
  auth('RoleList', {}, rootOnly),
  auth('RoleDelete', { role: 'none' }, rootOnly),
  auth('RoleGrantPermission', { name: 'none', perm: { key: a } }, rootOnly),
  auth('RoleRevokePermission', { role: 'none', key: a }, rootOnly),
  auth('AuthEnable', {}, rootOnly),
  auth('AuthDisable', {}, rootOnly),
];
