import type { AcceptedFlag, AcceptedFlags } from '../../base/flags/accepted-flags.ts';

const oneVersion = 'only the APIs of the emulated version are served';
const ownWatch = 'the etcd connection is monitored with keepalive pings';
const noCoordination = 'leader election is not coordinated by the server';
const noPeerProxy = 'every server of a cluster serves the same versions';
const noTracing = 'tracing is not supported';

const warned: readonly AcceptedFlag[] = [
  ['livez-grace-period', 'duration', '0s', '/livez succeeds from the start'],
  ['shutdown-send-retry-after', 'bool', 'false', 'during shutdown /readyz fails and requests are still served'],
  [
    'shutdown-watch-termination-grace-period',
    'duration',
    '0s',
    'watches end at shutdown, and clients resume them with another server',
  ],
  [
    'storage-initialization-timeout',
    'duration',
    '1m0s',
    'the server waits for etcd, and /readyz fails until it is reachable',
  ],
  ['delete-collection-workers', 'int', '1', 'the number of parallel deletions is fixed'],
  ['etcd-count-metric-poll-period', 'duration', '1m0s', 'objects are counted as they change'],
  ['etcd-db-metric-poll-interval', 'duration', '30s', 'etcd serves its own metrics'],
  ['etcd-healthcheck-timeout', 'duration', '2s', ownWatch],
  ['etcd-readycheck-timeout', 'duration', '2s', ownWatch],
  ['lease-reuse-duration-seconds', 'int', '60', 'leases of events are shared for a fixed time'],
  ['watch-cache', 'bool', 'true', 'the watch cache is always on'],
  ['watch-cache-sizes', 'list', '', 'the size of the cache follows the number of objects'],
  ['watch-cache-max-events', 'int', '0', 'the size of the cache follows the number of objects'],
  ['storage-compression-config', 'string', '', 'objects are stored uncompressed'],
  ['enable-endpoint-load-metrics', 'bool', 'false', 'responses do not report the load of the server'],
  ['debug-socket-path', 'string', '', "Go profiling is not available; use Node.js's --inspect"],
  ['default-watch-cache-size', 'int', '100', 'the size of the cache follows the number of objects'],
  ['kubelet-port', 'int', '10250', "kubelets are reached at the port in their Node's status"],
  ['coordinated-leadership-lease-duration', 'duration', '15s', noCoordination],
  ['coordinated-leadership-renew-deadline', 'duration', '10s', noCoordination],
  ['coordinated-leadership-retry-period', 'duration', '2s', noCoordination],
  ['kubelet-timeout', 'duration', '5s', 'requests to kubelets have the timeout of the original request'],
  ['peer-advertise-ip', 'string', '', noPeerProxy],
  ['peer-advertise-port', 'string', '', noPeerProxy],
  ['peer-ca-file', 'string', '', noPeerProxy],
  ['emulation-forward-compatible', 'bool', 'false', oneVersion],
  ['runtime-config-emulation-forward-compatible', 'bool', 'false', oneVersion],
  ['tracing-config-file', 'string', '', noTracing],
  ['aggregator-reject-forwarding-redirect', 'bool', 'true', 'redirects of aggregated servers are never followed'],
  ['enable-logs-handler', 'bool', 'false', 'host logs are not served'],
  ['kubernetes-service-node-port', 'int', '0', 'the kubernetes Service is always of type ClusterIP'],
];

const refused: readonly AcceptedFlag[] = [
  ['admission-control', 'list', '', 'upstream has dropped it; use --enable-admission-plugins'],
  [
    'enable-garbage-collector',
    'bool',
    'true',
    'dependents are always collected; stop the controller in kube-controller-manager',
  ],
  ['etcd-servers-overrides', 'list', '', 'all resources are stored in one etcd cluster'],
  ['egress-selector-config-file', 'string', '', 'connections to nodes are made directly'],
  ['max-connection-bytes-per-sec', 'int', '0', 'there is no per-connection limit'],
  ['service-account-signing-endpoint', 'string', '', 'tokens are signed with --service-account-signing-key-file'],
];

const harmless: readonly AcceptedFlag[] = [
  ['kubelet-read-only-port', 'int', '10255', 'the read-only port of kubelets is not used'],
];

export const acceptedFlags: AcceptedFlags = { harmless, warned, refused };
