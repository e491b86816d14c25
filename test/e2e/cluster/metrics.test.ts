import { expect, test } from '@jest/globals';
import { eventually, kubectl, clusterNode } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

/** The metrics that kube-prometheus dashboards and alerts need from each component, apart from process metrics. */
const clients = ['rest_client_requests_total', 'rest_client_request_duration_seconds_bucket'];
const events = 'coxswain_events_dropped_total';
const queues = ['workqueue_adds_total', 'workqueue_depth', 'workqueue_queue_duration_seconds_bucket'];
const requested = {
  'kube-apiserver': [
    'apiserver_request_total',
    'apiserver_request_duration_seconds_bucket',
    'apiserver_request_sli_duration_seconds_bucket',
    'apiserver_client_certificate_expiration_seconds_bucket',
    'aggregator_unavailable_apiservice',
  ],
  'kube-controller-manager': [...clients, events, ...queues],
  'kube-scheduler': [
    ...clients,
    events,
    'scheduler_scheduling_attempt_duration_seconds_bucket',
    'scheduler_scheduling_algorithm_duration_seconds_bucket',
    'scheduler_pod_scheduling_sli_duration_seconds_bucket',
    'scheduler_pending_pods',
  ],
  'kube-proxy': [...clients, 'kubeproxy_sync_proxy_rules_duration_seconds_bucket'],
  kubelet: [
    ...clients,
    events,
    'kubelet_node_name',
    'kubelet_running_pods',
    'kubelet_running_containers',
    'kubelet_node_config_error',
    'kubelet_pleg_relist_duration_seconds_bucket',
    'kubelet_pleg_relist_interval_seconds_bucket',
    'kubelet_pod_start_duration_seconds_bucket',
    'kubelet_pod_worker_duration_seconds_bucket',
    'kubelet_cgroup_manager_duration_seconds_bucket',
    'kubelet_runtime_operations_total',
    'kubelet_runtime_operations_duration_seconds_bucket',
    'kubelet_certificate_manager_client_ttl_seconds',
    'kubelet_certificate_manager_server_ttl_seconds',
    'kubelet_started_containers_total',
    'storage_operation_duration_seconds_bucket',
    'kubelet_server_expiration_renew_errors',
    'volume_manager_total_volumes.*state="actual_state_of_world"}',
  ],
} as const;

/** Requests the URL in $0 with the administrator's client certificate. */
const curlAsAdmin = `sed -nE 's/^ *client-(certificate|key)-data: *"?([^"]*)"?$/\\2/p' /etc/kubernetes/admin.conf |
  while read -r pem; do base64 -d <<< "$pem"; done > /run/admin.pem; curl -sk --cert /run/admin.pem "$0"`;
const read = async (port: number, scheme: 'http' | 'https', page: string): Promise<string> =>
  (await clusterNode('m-k8s').exec(['bash', '-c', curlAsAdmin, `${scheme}://127.0.0.1:${port}/${page}`])).stdout;
const scrape = (port: number, scheme: 'http' | 'https' = 'https'): Promise<string> => read(port, scheme, 'metrics');
const sources: Readonly<Record<keyof typeof requested, () => Promise<string>>> = {
  'kube-apiserver': () => kubectl('get', '--raw', '/metrics'),
  'kube-controller-manager': () => scrape(10257),
  'kube-scheduler': () => scrape(10259),
  'kube-proxy': () => scrape(10249, 'http'),
  kubelet: () => kubectl('get', '--raw', '/api/v1/nodes/m-k8s/proxy/metrics'),
};

test.each(Object.keys(requested) as (keyof typeof requested)[])(
  '%s exports the metrics that dashboards and alerts use',
  async (name) => {
    const missing = (text: string): readonly string[] =>
      [...requested[name], 'go_goroutines'].filter((metric) => !new RegExp(`^${metric}[{ ]`, 'm').test(text));
    const text = await eventually('all metrics', sources[name], (found) => missing(found).length === 0).catch(
      sources[name],
    );
    expect(missing(text)).toEqual([]);
  },
);

test('kube-proxy reports its mode, and whether the node accepts new connections', async () => {
  expect(await read(10249, 'http', 'proxyMode')).toBe('iptables');
  const health = JSON.parse(await read(10256, 'http', 'healthz')) as object;
  expect(health).toMatchObject({ healthy: true, nodeEligible: true, lastUpdated: expect.any(String) as unknown });
});
