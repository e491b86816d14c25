/**
 * The metrics that Kubernetes 1.36 calls stable, by the program and the page that have them, and those that etcd's public
 * alerts and dashboard ask for. A change of a name, a type, a label or a bucket breaks somebody's dashboard.
 */
export interface MetricFact {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  readonly labels: readonly string[];
  /** Upper bounds of a histogram, without the infinite one. */
  readonly buckets?: readonly number[];
}

const words = (text: string): readonly string[] => text.split(' ').filter((word) => word !== '');
const counter = (name: string, labels = ''): MetricFact => ({ name, type: 'counter', labels: words(labels) });
const gauge = (name: string, labels = ''): MetricFact => ({ name, type: 'gauge', labels: words(labels) });
const histogram = (name: string, labels: string, buckets: readonly number[]): MetricFact => ({
  name,
  type: 'histogram',
  labels: words(labels),
  buckets,
});
const doubling = (from: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, i) => Number((from * 2 ** i).toPrecision(12)));

const admission = [0.005, 0.025, 0.1, 0.5, 1, 2.5];
// prettier-ignore
const requests = [0.005, 0.025, 0.05, 0.1, 0.2, 0.4, 0.6, 0.8, 1, 1.25, 1.5, 2, 3, 4, 5, 6, 8, 10, 15, 20, 30, 45, 60];
const place = 'group version resource subresource scope component';
const podResource = 'namespace pod node scheduler priority resource unit';
const container = 'container pod namespace';

const health = [
  gauge('kubernetes_healthcheck', 'name type'),
  counter('kubernetes_healthchecks_total', 'name type status'),
];

export const stableMetrics = {
  'kube-apiserver /metrics': [
    histogram('apiserver_admission_controller_admission_duration_seconds', 'name type operation rejected', admission),
    histogram('apiserver_admission_step_admission_duration_seconds', 'type operation rejected', admission),
    histogram('apiserver_admission_webhook_admission_duration_seconds', 'name type operation rejected', [
      ...admission,
      ...[10, 25],
    ]),
    gauge('apiserver_current_inflight_requests', 'request_kind'),
    gauge('apiserver_longrunning_requests', `verb ${place}`),
    histogram('apiserver_request_duration_seconds', `verb dry_run ${place}`, requests),
    counter('apiserver_request_total', `verb dry_run code ${place}`),
    gauge('apiserver_requested_deprecated_apis', 'group version resource subresource removed_release'),
    histogram('apiserver_response_sizes', `verb ${place}`, [1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9]),
    gauge('apiserver_storage_objects', 'resource'),
    gauge('apiserver_storage_size_bytes', 'storage_cluster_id'),
  ],
  'kube-apiserver /metrics/slis': health,
  'kube-controller-manager /metrics': [
    histogram('cronjob_controller_job_creation_skew_duration_seconds', '', doubling(1, 10)),
    counter('job_controller_job_pods_finished_total', 'completion_mode result'),
    histogram('job_controller_job_sync_duration_seconds', 'completion_mode result action', doubling(0.004, 15)),
    counter('job_controller_job_syncs_total', 'completion_mode result action'),
    counter('job_controller_jobs_finished_total', 'completion_mode result reason'),
    counter('node_collector_evictions_total', 'zone'),
  ],
  'kube-controller-manager /metrics/slis': health,
  'kube-scheduler /metrics': [
    histogram(
      'scheduler_framework_extension_point_duration_seconds',
      'extension_point profile status',
      doubling(1e-4, 12),
    ),
    gauge('scheduler_pending_pods', 'queue'),
    histogram('scheduler_pod_scheduling_attempts', '', doubling(1, 5)),
    counter('scheduler_preemption_attempts_total'),
    histogram('scheduler_preemption_victims', '', doubling(1, 7)),
    counter('scheduler_queue_incoming_pods_total', 'event queue'),
    counter('scheduler_schedule_attempts_total', 'profile result'),
    histogram('scheduler_scheduling_attempt_duration_seconds', 'profile result', doubling(0.001, 15)),
  ],
  'kube-scheduler /metrics/slis': health,
  'kube-scheduler /metrics/resources': [
    gauge('kube_pod_resource_limit', podResource),
    gauge('kube_pod_resource_request', podResource),
  ],
  'kubelet /metrics/resource': [
    counter('container_cpu_usage_seconds_total', container),
    gauge('container_memory_working_set_bytes', container),
    gauge('container_start_time_seconds', container),
    counter('node_cpu_usage_seconds_total'),
    gauge('node_memory_working_set_bytes'),
    counter('pod_cpu_usage_seconds_total', 'pod namespace'),
    gauge('pod_memory_working_set_bytes', 'pod namespace'),
    gauge('resource_scrape_error'),
  ],
  'kubelet /metrics/slis': health,
  'kube-proxy /metrics/slis': health,
} as const satisfies Readonly<Record<string, readonly MetricFact[]>>;

const method = 'grpc_type grpc_service grpc_method';

/** `up` is Prometheus' own. */
export const etcdMetrics: readonly MetricFact[] = [
  histogram('etcd_disk_backend_commit_duration_seconds', '', doubling(0.001, 14)),
  histogram('etcd_disk_wal_fsync_duration_seconds', '', doubling(0.001, 14)),
  gauge('etcd_mvcc_db_total_size_in_bytes'),
  gauge('etcd_mvcc_db_total_size_in_use_in_bytes'),
  counter('etcd_network_client_grpc_received_bytes_total'),
  counter('etcd_network_client_grpc_sent_bytes_total'),
  counter('etcd_network_peer_received_bytes_total', 'From'),
  histogram('etcd_network_peer_round_trip_time_seconds', 'To', doubling(0.0001, 16)),
  counter('etcd_network_peer_sent_bytes_total', 'To'),
  counter('etcd_network_peer_sent_failures_total', 'To'),
  gauge('etcd_server_has_leader'),
  counter('etcd_server_leader_changes_seen_total'),
  gauge('etcd_server_proposals_applied_total'),
  gauge('etcd_server_proposals_committed_total'),
  counter('etcd_server_proposals_failed_total'),
  gauge('etcd_server_proposals_pending'),
  gauge('etcd_server_quota_backend_bytes'),
  counter('grpc_server_handled_total', `${method} grpc_code`),
  histogram('grpc_server_handling_seconds', method, [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10]),
  counter('grpc_server_started_total', method),
  gauge('process_resident_memory_bytes'),
];
