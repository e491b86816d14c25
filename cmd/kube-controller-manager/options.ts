import { featureRows } from '../kube-apiserver/feature-options.ts';
import { loggingRows } from '../../pkg/base/flags/logging-flags.ts';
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
    description: "Kubeconfig for the API server. Defaults to the pod's service account.",
  },
  { name: 'master', type: 'string', description: 'Address of the API server; overrides the one in the kubeconfig.' },
  {
    name: 'controllers',
    type: 'list',
    description:
      "Controllers to run: '*' selects all default controllers, 'name' selects one, '-name' excludes one. Names and aliases are upstream's. Default: *.",
  },
  {
    name: 'cloud-provider',
    type: 'string',
    default: 'local',
    description:
      'local: run the built-in provider, which assigns addresses to LoadBalancer Services without a cloud. external: leave this to a cloud controller manager.',
  },
  {
    name: 'use-service-account-credentials',
    type: 'bool',
    description:
      "Each controller uses its own service account in kube-system for writes; otherwise all use the manager's identity, which then needs their permissions.",
  },
  {
    name: 'leader-elect',
    type: 'bool',
    default: 'true',
    description: 'Only the holder of a Lease runs the controllers.',
  },
  {
    name: 'leader-elect-lease-duration',
    type: 'duration',
    default: '15s',
    description: 'Time after the last renewal before another instance may take over.',
  },
  {
    name: 'leader-elect-renew-deadline',
    type: 'duration',
    default: '10s',
    description: 'Time after which a leader that cannot renew the Lease exits.',
  },
  {
    name: 'leader-elect-retry-period',
    type: 'duration',
    default: '2s',
    description: 'Time between attempts to acquire the Lease, and after a failed renewal.',
  },
  {
    name: 'leader-elect-resource-name',
    type: 'string',
    default: 'kube-controller-manager',
    description: 'Name of the Lease.',
  },
  {
    name: 'leader-elect-resource-namespace',
    type: 'string',
    default: 'kube-system',
    description: 'Namespace of the Lease.',
  },
  {
    name: 'leader-elect-resource-lock',
    type: 'string',
    default: 'leases',
    description: 'Type of the lock object; only leases are supported.',
  },
  {
    name: 'bind-address',
    type: 'string',
    default: '0.0.0.0',
    description: 'Address of /healthz, /livez, /readyz and /metrics.',
  },
  {
    name: 'secure-port',
    type: 'int',
    default: '10257',
    description: 'HTTPS port for health checks and metrics; 0 disables it.',
  },
  {
    name: 'tls-cert-file',
    type: 'string',
    description: 'Serving certificate; default: a self-signed one that is created at start.',
  },
  { name: 'tls-private-key-file', type: 'string', description: 'Private key of the serving certificate.' },
  { name: 'allocate-node-cidrs', type: 'bool', description: 'Assign each node a block of --cluster-cidr.' },
  {
    name: 'cluster-cidr',
    type: 'list',
    description: 'Address range of pods; one range, or one for each address family.',
  },
  {
    name: 'service-cluster-ip-range',
    type: 'list',
    description: 'Address range of Services; never assigned to nodes.',
  },
  {
    name: 'node-cidr-mask-size',
    type: 'int',
    default: '0',
    description: "Prefix length of a node's block in a single-stack cluster; 0: use the flags for each family.",
  },
  {
    name: 'node-cidr-mask-size-ipv4',
    type: 'int',
    default: String(defaultOptions.maskIpv4),
    description: "Prefix length of a node's IPv4 block.",
  },
  {
    name: 'node-cidr-mask-size-ipv6',
    type: 'int',
    default: String(defaultOptions.maskIpv6),
    description: "Prefix length of a node's IPv6 block.",
  },
  {
    name: 'root-ca-file',
    type: 'string',
    description: 'Root CA that pods use to verify the API server. Defaults to the one in the kubeconfig.',
  },
  {
    name: 'cluster-signing-cert-file',
    type: 'string',
    description: 'CA certificate that signs CSRs.',
  },
  { name: 'cluster-signing-key-file', type: 'string', description: 'Private key of that CA.' },
  {
    name: 'cluster-signing-duration',
    type: 'duration',
    default: duration(defaultOptions.signingDurationMs),
    description: 'Maximum validity of signed certificates.',
  },
  ...['kubelet-client', 'kubelet-serving', 'kube-apiserver-client', 'legacy-unknown'].flatMap((signer): OptionRow[] => [
    {
      name: `cluster-signing-${signer}-cert-file`,
      type: 'string',
      description: `CA certificate for the ${signer} signer only.`,
    },
    { name: `cluster-signing-${signer}-key-file`, type: 'string', description: 'Private key of that CA.' },
  ]),
  {
    name: 'max-endpoints-per-slice',
    type: 'int',
    default: String(defaultOptions.endpointsPerSliceMax),
    description: 'Maximum number of endpoints in an EndpointSlice.',
  },
  {
    name: 'node-monitor-period',
    type: 'duration',
    default: duration(defaultOptions.nodeMonitorPeriodMs),
    description: 'Interval of node health checks.',
  },
  {
    name: 'node-monitor-grace-period',
    type: 'duration',
    default: duration(defaultOptions.nodeMonitorGraceMs),
    description: 'Time without heartbeats after which a node is marked as not ready.',
  },
  {
    name: 'node-startup-grace-period',
    type: 'duration',
    default: duration(defaultOptions.nodeStartupGraceMs),
    description: 'Time after which a node that has never reported its status is marked as not ready.',
  },
  {
    name: 'node-eviction-rate',
    type: 'float',
    default: String(defaultOptions.nodeEvictionRate),
    description: 'Maximum number of nodes per second whose pods are evicted.',
  },
  {
    name: 'secondary-node-eviction-rate',
    type: 'float',
    default: String(defaultOptions.secondaryNodeEvictionRate),
    description: 'Maximum number of nodes per second whose pods are evicted in a large, unhealthy zone.',
  },
  {
    name: 'large-cluster-size-threshold',
    type: 'int',
    default: String(defaultOptions.largeClusterSize),
    description: 'Zones with fewer nodes evict nothing while most of their nodes are down.',
  },
  {
    name: 'unhealthy-zone-threshold',
    type: 'float',
    default: String(defaultOptions.unhealthyZoneShare),
    description: 'Fraction of nodes that must be down for a zone to be unhealthy.',
  },
  {
    name: 'concurrent-disruption-syncs',
    type: 'int',
    default: String(defaultOptions.disruptionWorkers),
    description: 'Number of PodDisruptionBudgets that are synced concurrently.',
  },
  {
    name: 'terminated-pod-gc-threshold',
    type: 'int',
    default: String(defaultOptions.terminatedPodsMax),
    description: 'Number of finished pods that are kept; 0 keeps all.',
  },
  {
    name: 'legacy-service-account-token-clean-up-period',
    type: 'duration',
    default: duration(defaultOptions.legacyTokenPeriodMs),
    description:
      'Time after which unused auto-generated token Secrets are invalidated, and again until they are deleted.',
  },
  {
    name: 'enable-garbage-collector',
    type: 'bool',
    default: 'true',
    description: 'Delete objects whose owners no longer exist.',
  },
  { name: 'v', type: 'int', default: '0', description: 'Log verbosity; 4 or more logs every retry.', short: 'v' },
  ...loggingRows,
  {
    name: 'cluster-name',
    type: 'string',
    default: 'kubernetes',
    ignored: true,
    description: 'Name of the cluster for cloud providers.',
  },
  {
    name: 'service-account-private-key-file',
    type: 'string',
    description:
      'Private key (PEM) that signs tokens for Secrets of type kubernetes.io/service-account-token; without it these Secrets stay empty.',
  },
  { name: 'profiling', type: 'bool', ignored: true, description: 'There is no profiling endpoint.' },
  {
    name: 'kube-api-qps',
    type: 'float',
    ignored: true,
    description: 'The API server limits request rates, not the client.',
  },
  { name: 'kube-api-burst', type: 'int', ignored: true, description: 'As above.' },
  { name: 'kube-api-content-type', type: 'string', ignored: true, description: 'The client always uses JSON.' },
  ...featureRows,
  { name: 'configure-cloud-routes', type: 'bool', ignored: true, description: 'node-network configures routes.' },
  { name: 'flex-volume-plugin-dir', type: 'string', ignored: true, description: 'Flex volumes are not supported.' },
  { name: 'cert-dir', type: 'string', ignored: true, description: 'Self-signed certificates are not stored.' },
  ...accessRows,
];
