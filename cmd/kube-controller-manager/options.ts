import type { OptionRow } from '../../pkg/base/options.ts';
import { formatGoDuration } from '../../pkg/api/codec/time.ts';
import { defaultOptions } from '../../pkg/controller/default-options.ts';
import { accessRows } from './access.ts';

const duration = (ms: number): string => formatGoDuration(ms * 1e6);

/** The flags, with the names of upstream's kube-controller-manager. */
export const optionRows: readonly OptionRow[] = [
  {
    name: 'kubeconfig',
    type: 'string',
    prose: "Kubeconfig for the API server. Defaults to the pod's service account.",
  },
  { name: 'master', type: 'string', prose: 'Address of the API server; overrides the one in the kubeconfig.' },
  {
    name: 'controllers',
    type: 'list',
    prose:
      "Controllers to run: '*' selects all default controllers, 'name' selects one, '-name' excludes one. Names and aliases are upstream's. Default: *.",
  },
  {
    name: 'cloud-provider',
    type: 'string',
    default: 'local',
    prose:
      'local: run the built-in provider, which assigns addresses to LoadBalancer Services without a cloud. external: leave this to a cloud controller manager.',
  },
  {
    name: 'use-service-account-credentials',
    type: 'bool',
    prose:
      "Each controller uses its own service account in kube-system for writes; otherwise all use the manager's identity, which then needs their permissions.",
  },
  { name: 'leader-elect', type: 'bool', default: 'true', prose: 'Only the holder of a Lease runs the controllers.' },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '15s',
    prose: 'Time after the last renewal before another instance may take over.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '10s',
    prose: 'Time after which a leader that cannot renew the Lease exits.',
  },
  {
    name: 'leader-elect-retry-period',
    type: 'duration',
    default: '2s',
    prose: 'Time between attempts to acquire the Lease, and after a failed renewal.',
  },
  {
    name: 'leader-elect-resource-name',
    type: 'string',
    default: 'kube-controller-manager',
    prose: 'Name of the Lease.',
  },
  { name: 'leader-elect-resource-namespace', type: 'string', default: 'kube-system', prose: 'Namespace of the Lease.' },
  {
    name: 'leader-elect-resource-lock',
    type: 'string',
    default: 'leases',
    prose: 'Kind of the lock; only leases are supported.',
  },
  {
    name: 'bind-address',
    type: 'string',
    default: '0.0.0.0',
    prose: 'Address of /healthz, /livez, /readyz and /metrics.',
  },
  { name: 'secure-port', type: 'int', default: '10257', prose: 'HTTPS port of these endpoints; 0 disables them.' },
  {
    name: 'tls-cert-file',
    type: 'string',
    prose: 'Serving certificate; default: a self-signed one that is created at start.',
  },
  { name: 'tls-private-key-file', type: 'string', prose: 'Private key of the serving certificate.' },
  { name: 'allocate-node-cidrs', type: 'bool', prose: 'Assign each node a block of --cluster-cidr.' },
  { name: 'cluster-cidr', type: 'list', prose: 'Address range of pods; one range, or one for each address family.' },
  { name: 'service-cluster-ip-range', type: 'list', prose: 'Address range of Services; never assigned to nodes.' },
  {
    name: 'node-cidr-mask-size',
    type: 'int',
    default: '0',
    prose: "Prefix length of a node's block in a single-stack cluster; 0: use the flags for each family.",
  },
  {
    name: 'node-cidr-mask-size-ipv4',
    type: 'int',
    default: String(defaultOptions.maskIpv4),
    prose: "Prefix length of a node's IPv4 block.",
  },
  {
    name: 'node-cidr-mask-size-ipv6',
    type: 'int',
    default: String(defaultOptions.maskIpv6),
    prose: "Prefix length of a node's IPv6 block.",
  },
  {
    name: 'root-ca-file',
    type: 'string',
    prose: 'Root CA that pods use to verify the API server. Defaults to the one in the kubeconfig.',
  },
  {
    name: 'cluster-signing-cert-file',
    type: 'string',
    prose: 'CA certificate that signs CSRs.',
  },
  { name: 'cluster-signing-key-file', type: 'string', prose: 'Private key of that CA.' },
  {
    name: 'cluster-signing-duration',
    type: 'duration',
    default: duration(defaultOptions.signingDurationMs),
    prose: 'Maximum validity of signed certificates.',
  },
  ...['kubelet-client', 'kubelet-serving', 'kube-apiserver-client', 'legacy-unknown'].flatMap((signer): OptionRow[] => [
    {
      name: `cluster-signing-${signer}-cert-file`,
      type: 'string',
      prose: `CA certificate for the ${signer} signer only.`,
    },
    { name: `cluster-signing-${signer}-key-file`, type: 'string', prose: 'Private key of that CA.' },
  ]),
  {
    name: 'max-endpoints-per-slice',
    type: 'int',
    default: String(defaultOptions.endpointsPerSliceMax),
    prose: 'Maximum number of endpoints in an EndpointSlice.',
  },
  {
    name: 'node-monitor-period',
    type: 'duration',
    default: duration(defaultOptions.nodeMonitorPeriodMs),
    prose: 'Interval of node health checks.',
  },
  {
    name: 'node-monitor-grace-period',
    type: 'duration',
    default: duration(defaultOptions.nodeMonitorGraceMs),
    prose: 'Time without heartbeats after which a node is marked as not ready.',
  },
  {
    name: 'node-startup-grace-period',
    type: 'duration',
    default: duration(defaultOptions.nodeStartupGraceMs),
    prose: 'Time after which a node that has never reported its status is marked as not ready.',
  },
  {
    name: 'node-eviction-rate',
    type: 'float',
    default: String(defaultOptions.nodeEvictionRate),
    prose: 'Maximum number of nodes per second whose pods are evicted.',
  },
  {
    name: 'secondary-node-eviction-rate',
    type: 'float',
    default: String(defaultOptions.secondaryNodeEvictionRate),
    prose: 'Maximum number of nodes per second whose pods are evicted in a large, unhealthy zone.',
  },
  {
    name: 'large-cluster-size-threshold',
    type: 'int',
    default: String(defaultOptions.largeClusterSize),
    prose: 'Zones with fewer nodes evict nothing while most of their nodes are down.',
  },
  {
    name: 'unhealthy-zone-threshold',
    type: 'float',
    default: String(defaultOptions.unhealthyZoneShare),
    prose: 'Fraction of nodes that must be down for a zone to be unhealthy.',
  },
  {
    name: 'terminated-pod-gc-threshold',
    type: 'int',
    default: String(defaultOptions.terminatedPodsMax),
    prose: 'Number of finished pods that are kept; 0 keeps all.',
  },
  {
    name: 'legacy-service-account-token-clean-up-period',
    type: 'duration',
    default: duration(defaultOptions.legacyTokenPeriodMs),
    prose: 'Time after which unused auto-generated token Secrets are invalidated, and again until they are deleted.',
  },
  {
    name: 'enable-garbage-collector',
    type: 'bool',
    default: 'true',
    prose: 'Delete objects whose owners no longer exist.',
  },
  { name: 'v', type: 'int', default: '0', prose: 'Log verbosity; 4 or more logs every retry.', short: 'v' },
  {
    name: 'cluster-name',
    type: 'string',
    default: 'kubernetes',
    ignored: true,
    prose: 'Name of the cluster for cloud providers.',
  },
  {
    name: 'service-account-private-key-file',
    type: 'string',
    prose:
      'Private key (PEM) that signs tokens for Secrets of type kubernetes.io/service-account-token; without it these Secrets stay empty.',
  },
  { name: 'profiling', type: 'bool', ignored: true, prose: 'There is no profiling endpoint.' },
  { name: 'kube-api-qps', type: 'float', ignored: true, prose: 'The API server limits request rates, not the client.' },
  { name: 'kube-api-burst', type: 'int', ignored: true, prose: 'As above.' },
  { name: 'kube-api-content-type', type: 'string', ignored: true, prose: 'The client always uses JSON.' },
  {
    name: 'feature-gates',
    type: 'map',
    prose:
      'Feature gates of v1.36. DRADeviceTaintRules lets DeviceTaintRules evict pods, if the API server serves them; all others keep their defaults.',
  },
  { name: 'configure-cloud-routes', type: 'bool', ignored: true, prose: 'node-network configures routes.' },
  { name: 'flex-volume-plugin-dir', type: 'string', ignored: true, prose: 'Flex volumes are not supported.' },
  { name: 'cert-dir', type: 'string', ignored: true, prose: 'Self-signed certificates are not stored.' },
  ...accessRows,
];
