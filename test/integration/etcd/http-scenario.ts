/** One HTTP request, made to both servers in this order. */
export interface HttpStep {
  readonly path: string;
  /** Sent as JSON; a string is sent unchanged. Without a body the request is a GET. */
  readonly body?: unknown;
  readonly method?: string;
  /** 'own' stands for the token of the last login. */
  readonly token?: string;
  /** Compares only the status, because the texts depend on the parser or the version. */
  readonly compare?: 'status';
}

const b64 = (text: string): string => Buffer.from(text).toString('base64');
const [a, b, t] = ['a', 'b', 't'].map(b64);
const post = (path: string, body: unknown, rest: Omit<HttpStep, 'path' | 'body'> = {}): HttpStep => ({
  path: `/v3/${path}`,
  body,
  ...rest,
});
const parsed = { compare: 'status' } as const;

export const httpRequests: readonly HttpStep[] = [
  post('kv/put', { key: a, value: b64('1') }),
  post('kv/put', { key: a, value: b64('2'), prev_kv: true }),
  post('kv/put', { key: b, value: b64('1'), prevKv: true }),
  post('kv/range', { key: a }),
  post('kv/range', { key: a, range_end: b64('z'), limit: '1' }),
  post('kv/range', { key: a, range_end: b64('z'), count_only: true }),
  post('kv/range', { key: a, range_end: b64('z'), sort_order: 'DESCEND', sort_target: 'KEY' }),
  post('kv/range', { key: a, range_end: b64('z'), sort_order: 2, keys_only: true }),
  post('kv/range', { key: a, limit: null }),
  post('kv/range', { key: a, sort_order: 'LATER' }),
  post('kv/range', { nope: 1 }),
  post('kv/range', ''),
  post('kv/range', {}),
  post('kv/range', 'not json', parsed),
  post('kv/range', '[]', parsed),
  post('kv/range', { key: '%%%' }, parsed),
  post('kv/range', { key: 5 }, parsed),
  post('kv/range', { key: a, limit: 'x' }, parsed),
  post('kv/range', { key: a, limit: 1.5 }, parsed),
  post('kv/range', { key: a, revision: '9999' }),
  { path: '/v3/kv/range', method: 'GET' },
  post('kv/nope', {}),
  post('kv/range/', { key: a }),
  { path: '/v3beta/kv/range', body: { key: a } },
  { path: '/v3alpha/kv/range', body: { key: a } },
  post('kv/put', { key: a, lease: '99' }),
  post('kv/put', { value: a }),
  post('kv/txn', {
    compare: [{ key: a, target: 'VALUE', value: b64('2') }],
    success: [{ request_put: { key: t, value: a } }, { requestRange: { key: a } }],
    failure: [{ request_delete_range: { key: a } }],
  }),
  post('kv/txn', {
    compare: [{ key: a, target: 'VERSION', result: 'GREATER', version: '9' }],
    failure: [
      { request_delete_range: { key: a, prev_kv: true } },
      { request_txn: { success: [{ request_range: { key: b } }] } },
    ],
  }),
  post('kv/txn', { success: [{ request_put: { key: t } }, { request_put: { key: t } }] }),
  post('kv/txn', {}),
  // Unknown enum values, and numbers out of range.
  post('kv/txn', {
    compare: [
      { key: a, target: 99, version: '7' },
      { key: a, result: 7, version: '7' },
    ],
    failure: [{ request_put: { key: t } }],
    success: [{ request_put: { key: t, value: b } }],
  }),
  post('kv/compaction', { revision: '9223372036854775807' }),
  post('maintenance/alarm', { action: 'ACTIVATE' }),
  post('kv/put', { key: a, value: Buffer.alloc(1_572_864).toString('base64') }),
  ...['min_mod_revision', 'max_mod_revision', 'min_create_revision', 'max_create_revision'].map((bound) =>
    post('kv/range', { key: a, range_end: b64('z'), [bound]: '4', limit: '1' }),
  ),
  post('kv/deleterange', { key: b, prev_kv: true }),
  post('kv/compaction', { revision: '3' }),
  post('kv/compaction', { revision: '3' }),
  post('kv/range', { key: a, revision: '1' }),
  post('kv/compaction', { revision: '3000' }),
  post('lease/grant', { TTL: '100', ID: '77' }),
  post('lease/grant', { TTL: '100', ID: '77' }),
  post('lease/grant', { TTL: '99999999999' }),
  post('lease/keepalive', { ID: '77' }),
  post('lease/keepalive', '{"ID":"77"}{"ID":"78"}\n{"ID":77}'),
  post('lease/leases', {}),
  post('kv/lease/leases', {}),
  post('lease/revoke', { ID: '77' }),
  post('lease/revoke', { ID: '77' }),
  post('lease/timetolive', { ID: '77' }),
  post('cluster/member/list', {}),
  post('cluster/member/add', { peerURLs: ['bad'] }),
  post('cluster/member/remove', { ID: '5' }),
  post('cluster/member/promote', { ID: '5' }),
  post('cluster/member/update', { ID: '5', peerURLs: ['http://127.0.0.1:1'] }),
  post('maintenance/status', {}, parsed),
  post('maintenance/alarm', {}),
  post('maintenance/hash', {}, parsed),
  post('maintenance/defragment', {}, parsed),
  post('maintenance/transfer-leadership', { targetID: '1' }),
  // etcd downgrades by one minor version: 3.5 to 3.4, and ours (3.6) to 3.5. See downgrade in the member's README.
  ...['x', '3', '3.0', '3.9', '4.0.0', '3.6', undefined].flatMap((version) =>
    ['VALIDATE', 'ENABLE'].map((action) => post('maintenance/downgrade', { action, version })),
  ),
  post('maintenance/downgrade', { action: 'CANCEL' }),
  post('maintenance/downgrade', { action: 9 }),
  post('auth/status', {}),
  post('auth/authenticate', { name: 'root', password: 'x' }),
  post('auth/enable', {}),
  post('auth/user/add', { name: 'root', password: 'x' }),
  post('auth/user/add', { name: 'root', password: 'x' }),
  post('auth/user/add', { password: 'x' }),
  post('auth/role/add', { name: 'root' }),
  post('auth/role/add', { name: 'r' }),
  post('auth/role/grant', { name: 'r', perm: { permType: 'READWRITE', key: a, range_end: b } }),
  post('auth/role/grant', { name: 'none', perm: { permType: 'READWRITE', key: a } }),
  post('auth/role/get', { role: 'r' }),
  post('auth/role/list', {}),
  post('auth/user/grant', { user: 'root', role: 'root' }),
  post('auth/user/get', { name: 'root' }),
  post('auth/user/list', {}),
  post('auth/user/revoke', { name: 'root', role: 'none' }),
  post('auth/role/revoke', { role: 'r', key: a, range_end: b }),
  post('auth/role/delete', { role: 'r' }),
  post('auth/role/delete', { role: 'r' }),
  post('auth/user/changepw', { name: 'root', password: 'y' }),
  post('auth/user/delete', { name: 'none' }),
  post('auth/disable', {}),
  post('auth/user/add', { name: 'cert', options: { no_password: true } }),
  post('auth/enable', {}),
  post('kv/range', { key: a }),
  post('auth/authenticate', { name: 'root', password: 'bad' }),
  post('auth/authenticate', { name: 'cert', password: 'x' }),
  post('auth/authenticate', { name: 'root', password: 'y' }),
  post('kv/range', { key: a }, { token: 'own' }),
  post('kv/range', { key: a }, { token: 'bad' }),
  post('auth/user/list', {}),
  post('auth/status', {}, { token: 'own' }),
  post('lease/keepalive', { ID: '5' }, { token: 'own' }),
  post('auth/disable', {}, { token: 'own' }),
  post('lock/unlock', {}),
  post('election/leader', { name: a }),
  post('election/proclaim', {}),
  post('election/resign', {}),
  ...[
    '/health',
    '/health?serializable=true',
    '/health?exclude=NOSPACE',
    '/livez',
    '/readyz',
    '/readyz/x',
    '/v2/keys',
    '/',
    '/members',
  ].map((path) => ({ path })),
  { path: '/version', compare: 'status' },
  { path: '/health', body: {} },
  { path: '/version', body: {} },
];

/** Metrics of upstream's etcd that ours does not have, with the reason. */
export const absentMetrics: readonly (readonly [names: RegExp, why: string])[] = [
  [
    /^go_|^promhttp_|^process_network_|^process_virtual_memory_max_bytes$/,
    "metrics of the Go runtime and its client library; Node's are nodejs_* and process_*",
  ],
  [/^etcd_grpc_proxy_/, 'there is no proxy'],
  [/^etcd_debugging_store_/, 'there is no v2 store'],
  [
    /^etcd_debugging_disk_backend_commit_/,
    'no database file is open while the member runs, so there are no parts of a commit to it',
  ],
  [
    /^etcd_debugging_mvcc_db_compaction_(last|pause_duration|total_duration)|^etcd_debugging_mvcc_index_compaction_pause/,
    'compaction is part of applying its entry, without pauses',
  ],
  [
    /^etcd_debugging_mvcc_pending_events_total$/,
    'events are never queued: a lagging watcher reads them from the store, and slow_watcher_total counts such watchers',
  ],
  [/^etcd_debugging_lease_ttl_total$/, 'lease_granted_total counts leases; their lengths are not kept'],
  [
    /^etcd_debugging_snap_save_marshalling_|^etcd_snap_db_|^etcd_snap_fsync_/,
    'a snapshot is written and synced as one stream: snap_save_total_duration_seconds',
  ],
  [/^etcd_disk_wal_write_/, 'a batch of the log is written and synced in one step: wal_fsync_duration_seconds'],
  [
    /^etcd_server_(apply_duration_seconds|slow_apply_total)$/,
    'applying an entry takes microseconds, and timing it would take as long',
  ],
  [
    /^etcd_server_heartbeat_send_failures_total$/,
    'heartbeats are not timed; a full queue to a peer drops messages, and Raft sends them again',
  ],
  [
    /^etcd_network_(peer_received_failures|known_peers|active_peers|disconnected_peers|snapshot)/,
    'peer connections use a different protocol; the peer_* metrics count their traffic',
  ],
];
