import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { Histogram, reading, type Instrument, type Reading } from '../../base/metrics/instruments.ts';
import type { Registry } from '../../base/metrics/registry.ts';
import { noMember } from '../raft/types.ts';
import type { RpcMember } from './member.ts';
import { codeName } from './rpc-counters.ts';
import { isLearner } from './unary.ts';

type Kind = 'gauge' | 'counter';

/**
 * Registers the metrics with upstream's names and types, including odd ones (a total that is a gauge). Values are read
 * when the metrics are collected.
 */
export function registerMetrics(registry: Registry, member: RpcMember): void {
  const read = (kind: Kind, name: string, help: string, value: () => number): void =>
    registry.register(reading(kind, name, help, value));
  registerServer(read, member);
  registerStore(read, member);
  registerRpcs(registry, read, member);
  registerClients(registry, member);
  registerChecks(registry, member);
  registerDurations(registry, member);
  registerFiles(read);
  const labelled = (name: string, help: string, label: string, value: string): void => {
    registry.register(reading('gauge', name, help, () => [{ labels: { [label]: value }, value: 1 }]));
  };
  labelled(
    'etcd_server_version',
    'The server version, as a label. The value is always 1.',
    'server_version',
    member.version,
  );
  labelled(
    'etcd_cluster_version',
    'The cluster version, as a label. The value is always 1.',
    'cluster_version',
    member.version.replace(/\.\d+$/, ''),
  );
  labelled(
    'etcd_server_go_version',
    'The Node.js version, as a label, since this server does not use Go. The value is always 1.',
    'server_go_version',
    `node-${process.version}`,
  );
  labelled(
    'etcd_server_id',
    'The member ID, as a label. The value is always 1.',
    'server_id',
    member.server.memberId.toString(16),
  );
}

type Read = (kind: Kind, name: string, help: string, value: () => number) => void;

function registerServer(read: Read, member: RpcMember): void {
  const { server, counters } = member;
  const { counters: own } = server;
  read('gauge', 'etcd_server_has_leader', 'Whether this member has a leader (1) or not (0).', () =>
    server.status.leader === noMember ? 0 : 1,
  );
  read('gauge', 'etcd_server_is_leader', 'Whether this member is the leader (1) or not (0).', () =>
    server.isLeader ? 1 : 0,
  );
  read('gauge', 'etcd_server_is_learner', 'Whether this member is a learner (1) or not (0).', () =>
    isLearner(member) ? 1 : 0,
  );
  read(
    'counter',
    'etcd_server_leader_changes_seen_total',
    'Total number of leader changes seen.',
    () => own.leaderChanges,
  );
  read('gauge', 'etcd_server_proposals_committed_total', 'Entries committed', () => own.proposalsCommitted);
  read('gauge', 'etcd_server_proposals_applied_total', 'Entries applied', () => own.proposalsApplied);
  read(
    'gauge',
    'etcd_server_proposals_pending',
    'Number of proposals waiting to be committed.',
    () => server.pendingProposals,
  );
  read('counter', 'etcd_server_proposals_failed_total', 'Total number of failed proposals.', () => own.proposalsFailed);
  read('counter', 'etcd_server_health_success', 'Successful health checks', () => counters.healthSuccesses);
  read('counter', 'etcd_server_health_failures', 'Failed health checks', () => counters.healthFailures);
  read(
    'counter',
    'etcd_server_slow_read_indexes_total',
    'Total number of read index requests that timed out.',
    () => server.unansweredReads.slow,
  );
  read(
    'counter',
    'etcd_server_read_indexes_failed_total',
    'Total number of read index requests that failed without a leader.',
    () => server.unansweredReads.failed,
  );
  read(
    'gauge',
    'etcd_server_snapshot_apply_in_progress_total',
    'Always 0: a snapshot is applied synchronously',
    () => 0,
  );
  read(
    'counter',
    'etcd_server_learner_promote_successes',
    'Learners promoted through this member',
    () => counters.promotions,
  );
  read('gauge', 'etcd_disk_defrag_inflight', 'Always 0: there is nothing to defragment', () => 0);
  read(
    'gauge',
    'etcd_server_quota_backend_bytes',
    'The storage quota in bytes.',
    () => server.options.limits.quotaBytes,
  );
}

function registerStore(read: Read, member: RpcMember): void {
  const { server, counters } = member;
  const { store, lessor, auth } = server.state;
  const { counts } = store;
  for (const prefix of ['etcd_mvcc_', 'etcd_debugging_mvcc_']) {
    read('gauge', `${prefix}db_total_size_in_bytes`, 'Estimated size of a snapshot', () => store.databaseBytes);
    read('counter', `${prefix}put_total`, 'Puts', () => counts.puts);
    read('counter', `${prefix}delete_total`, 'Keys deleted', () => counts.deletes);
    read('counter', `${prefix}range_total`, 'Ranges read', () => counts.ranges);
    read('counter', `${prefix}txn_total`, 'Revisions made', () => counts.txns);
  }
  read(
    'gauge',
    'etcd_mvcc_db_total_size_in_use_in_bytes',
    'Estimated size of a snapshot; there are no free pages',
    () => store.databaseBytes,
  );
  read('gauge', 'etcd_mvcc_db_open_read_transactions', 'Always 0: reads need no transactions', () => 0);
  read('gauge', 'etcd_debugging_mvcc_keys_total', 'Number of keys.', () => store.liveKeyCount);
  read('gauge', 'etcd_debugging_mvcc_current_revision', 'The current revision', () => store.revision);
  read('gauge', 'etcd_debugging_mvcc_compact_revision', 'The compacted revision', () => store.compactRevision);
  read(
    'gauge',
    'etcd_debugging_mvcc_total_put_size_in_bytes',
    'Total size in bytes of the keys and values that were put.',
    () => counts.putBytes,
  );
  read(
    'counter',
    'etcd_debugging_mvcc_db_compaction_keys_total',
    'Changes removed by compaction',
    () => counts.compacted,
  );
  read(
    'gauge',
    'etcd_debugging_mvcc_slow_watcher_total',
    'Watchers that are catching up',
    () => server.hub.behindCount,
  );
  read('gauge', 'etcd_debugging_mvcc_watch_stream_total', 'Watch streams', () => counters.watchStreams);
  read('gauge', 'etcd_debugging_mvcc_watcher_total', 'Watchers', () => counters.watchers);
  read('counter', 'etcd_debugging_mvcc_events_total', 'Events sent to watchers', () => counters.eventsSent);
  read('gauge', 'etcd_debugging_auth_revision', 'The revision of users and roles', () => auth.revision);
  read('counter', 'etcd_debugging_lease_granted_total', 'Leases granted', () => lessor.granted);
  read('counter', 'etcd_debugging_lease_revoked_total', 'Leases revoked or expired', () => lessor.revoked);
  read(
    'counter',
    'etcd_debugging_lease_renewed_total',
    'Lease renewals by this member as the leader',
    () => lessor.renewed,
  );
  read(
    'counter',
    'etcd_debugging_server_lease_expired_total',
    'Expired leases revoked by this member as the leader',
    () => server.counters.leasesExpired,
  );
}

function registerRpcs(registry: Registry, read: Read, { counters }: RpcMember): void {
  read(
    'counter',
    'etcd_network_client_grpc_received_bytes_total',
    'Total bytes received from clients.',
    () => counters.bytes().received,
  );
  read(
    'counter',
    'etcd_network_client_grpc_sent_bytes_total',
    'Total bytes sent to clients.',
    () => counters.bytes().sent,
  );
  const perMethod = (name: string, help: string, value: 'started' | 'received' | 'sent'): Instrument =>
    reading('counter', name, help, () =>
      counters.counts.map((count) => ({ labels: methodLabels(count), value: count[value] })),
    );
  registry.register(
    perMethod('grpc_server_started_total', 'Calls started', 'started'),
    perMethod('grpc_server_msg_received_total', 'Messages received', 'received'),
    perMethod('grpc_server_msg_sent_total', 'Messages sent', 'sent'),
    reading('counter', 'grpc_server_handled_total', 'Total number of completed RPCs, by status code.', () =>
      counters.counts.flatMap((count) =>
        [...count.handled].map(([code, value]) => ({
          labels: { grpc_code: codeName(code), ...methodLabels(count) },
          value,
        })),
      ),
    ),
  );
}

/** Upstream prints labels in alphabetical order, and scripts search for its lines. */
function methodLabels({ type, service, method }: RpcMember['counters']['counts'][number]): Reading['labels'] {
  return { grpc_method: method, grpc_service: service, grpc_type: type };
}

function registerChecks(registry: Registry, { counters }: RpcMember): void {
  registry.register(
    reading('gauge', 'etcd_server_healthcheck', 'Last result of each health check: 1 for success', () =>
      [...counters.checks.values()].map(({ page, name, well }) => ({
        labels: { name, type: page },
        value: well ? 1 : 0,
      })),
    ),
    reading('counter', 'etcd_server_healthchecks_total', 'Number of health checks by result', () =>
      [...counters.checks.values()].flatMap(({ page, name, successes, failures }) => [
        { labels: { name, status: 'success', type: page }, value: successes },
        { labels: { name, status: 'error', type: page }, value: failures },
      ]),
    ),
  );
}

/** Returns upstream's buckets: `from` seconds, and each of the others twice the previous one. */
function doubling(from: number, count: number): number[] {
  return Array.from({ length: count }, (_, i) => from * 2 ** i);
}

function registerClients(registry: Registry, { counters }: RpcMember): void {
  registry.register(
    reading('counter', 'etcd_server_client_requests_total', 'Calls by the API version that the client reports', () =>
      [...counters.clients.values()].map(({ type, version, calls }) => ({
        labels: { client_api_version: version, type },
        value: calls,
      })),
    ),
    reading('counter', 'etcd_server_learner_promote_failures', 'Total number of failed learner promotions.', () =>
      counters.failedPromotions > 0 ? [{ labels: { Reason: 'refused' }, value: counters.failedPromotions }] : [],
    ),
  );
}

function registerDurations(registry: Registry, { server, counters }: RpcMember): void {
  const histogram = (name: string, help: string, from: number, count: number): ((seconds: number) => void) => {
    const made = new Histogram(name, help, [], doubling(from, count));
    registry.register(made);
    return (seconds) => made.observe(seconds);
  };
  counters.durations.onSnapshot = histogram(
    'etcd_disk_backend_snapshot_duration_seconds',
    'Duration of sending a snapshot to a client',
    0.01,
    17,
  );
  counters.durations.onHash = histogram('etcd_mvcc_hash_duration_seconds', 'Hash', 0.01, 15);
  counters.durations.onHashRevision = histogram('etcd_mvcc_hash_rev_duration_seconds', 'HashKV', 0.01, 15);
  counters.durations.onDefragment = histogram(
    'etcd_disk_backend_defrag_duration_seconds',
    'Duration of defragmentation, which has no effect here',
    0.1,
    13,
  );
  const saved = histogram(
    'etcd_debugging_snap_save_total_duration_seconds',
    'Duration of writing a snapshot.',
    0.001,
    14,
  );
  server.durations.onSync = histogram(
    'etcd_disk_wal_fsync_duration_seconds',
    'Duration of writing and syncing a WAL batch.',
    0.001,
    14,
  );
  // The member commits to no database file; writing a snapshot is the closest equivalent.
  const commit = histogram('etcd_disk_backend_commit_duration_seconds', 'Duration of writing a snapshot.', 0.001, 14);
  server.durations.onSnapshot = (seconds) => {
    commit(seconds);
    saved(seconds);
  };
}

/** Registers the numbers of open files, which only Linux provides. */
function registerFiles(read: Read): void {
  if (!existsSync('/proc/self/limits')) return;
  read('gauge', 'os_fd_used', 'Open files', () => readdirSync('/proc/self/fd').length);
  read('gauge', 'os_fd_limit', 'The limit on open file descriptors.', () =>
    Number(/^Max open files +(\d+)/m.exec(readFileSync('/proc/self/limits', 'latin1'))?.[1] ?? 0),
  );
}
