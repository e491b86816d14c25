/** The flags that each set one number or switch of the controllers. */
import { formatGoDuration } from '../../base/duration.ts';
import type { OptionRow, Options } from '../../base/options.ts';
import { defaultOptions } from '../default-options.ts';
import type { ControllerOptions } from '../registry.ts';

type Field = {
  [Name in keyof ControllerOptions]: ControllerOptions[Name] extends number | boolean ? Name : never;
}[keyof ControllerOptions];
type Range = NonNullable<OptionRow['range']>;
type Type = 'int' | 'float' | 'bool' | 'duration';

const positive: Range = [1, Infinity];
const autoscaler = 'horizontal-pod-autoscaler';

const fieldFlags: readonly (readonly [name: string, type: Type, field: Field, description: string, range?: Range])[] = [
  ['node-cidr-mask-size-ipv4', 'int', 'maskIpv4', "Prefix length of a node's IPv4 block."],
  ['node-cidr-mask-size-ipv6', 'int', 'maskIpv6', "Prefix length of a node's IPv6 block."],
  ['fast-timers', 'bool', 'fastTimers', 'Coxswain only: shorten the waits of Jobs and deleted namespaces.'],
  ['cluster-signing-duration', 'duration', 'signingDurationMs', 'Maximum validity of signed certificates.'],
  [
    'max-endpoints-per-slice',
    'int',
    'endpointsPerSliceMax',
    'Maximum number of endpoints in an EndpointSlice.',
    [1, 1000],
  ],
  [
    'mirroring-max-endpoints-per-subset',
    'int',
    'mirroredAddressesMax',
    'Maximum number of addresses that are mirrored from one subset of an Endpoints.',
    [1, 1000],
  ],
  ['node-monitor-period', 'duration', 'nodeMonitorPeriodMs', 'Interval of node health checks.', positive],
  [
    'node-monitor-grace-period',
    'duration',
    'nodeMonitorGraceMs',
    'Time without heartbeats after which a node is marked as not ready.',
  ],
  [
    'node-startup-grace-period',
    'duration',
    'nodeStartupGraceMs',
    'Time after which a node that has never reported its status is marked as not ready.',
  ],
  ['node-eviction-rate', 'float', 'nodeEvictionRate', 'Maximum number of nodes per second whose pods are evicted.'],
  [
    'secondary-node-eviction-rate',
    'float',
    'secondaryNodeEvictionRate',
    'Maximum number of nodes per second whose pods are evicted in a large, unhealthy zone.',
  ],
  [
    'large-cluster-size-threshold',
    'int',
    'largeClusterSize',
    'Zones with fewer nodes evict nothing while most of their nodes are down.',
  ],
  [
    'unhealthy-zone-threshold',
    'float',
    'unhealthyZoneShare',
    'Fraction of nodes that must be down for a zone to be unhealthy.',
  ],
  ['terminated-pod-gc-threshold', 'int', 'terminatedPodsMax', 'Number of finished pods that are kept; 0 keeps all.'],
  [
    'legacy-service-account-token-clean-up-period',
    'duration',
    'legacyTokenPeriodMs',
    'Time after which unused auto-generated token Secrets are invalidated, and again until they are deleted.',
  ],
  [
    `${autoscaler}-sync-period`,
    'duration',
    'autoscalerPeriodMs',
    'Interval at which each autoscaler reads its metrics.',
    positive,
  ],
  [
    `${autoscaler}-tolerance`,
    'float',
    'autoscalerTolerance',
    'Fraction by which a metric may miss its target without causing scaling.',
  ],
  [
    `${autoscaler}-downscale-stabilization`,
    'duration',
    'autoscalerDownWindowMs',
    'How long a recommendation prevents scaling below it.',
  ],
  [
    `${autoscaler}-cpu-initialization-period`,
    'duration',
    'autoscalerStartupMs',
    "Time after a pod's start in which its CPU usage counts only while it is ready.",
  ],
  [
    `${autoscaler}-initial-readiness-delay`,
    'duration',
    'autoscalerFirstReadinessMs',
    'A pod that has been unready since this soon after its start counts as never ready.',
  ],
  [
    'namespace-sync-period',
    'duration',
    'namespacePeriodMs',
    'Longest wait for the pods of a terminating namespace before it is checked again.',
  ],
  [
    'resource-quota-sync-period',
    'duration',
    'quotaPeriodMs',
    'Interval at which the usage of each quota is recounted; 0 disables it.',
  ],
  [
    'pvclaimbinder-sync-period',
    'duration',
    'binderPeriodMs',
    'Interval at which unbound PersistentVolumeClaims are retried; 0 disables it.',
    [0, Infinity],
  ],
  [
    'enable-dynamic-provisioning',
    'bool',
    'provisionsVolumes',
    'Ask provisioners for the volumes of unbound PersistentVolumeClaims.',
  ],
  [
    'pv-recycler-minimum-timeout-hostpath',
    'int',
    'hostPathRecyclerSecondsMin',
    'Minimum time in seconds that a pod gets to recycle a hostPath volume.',
  ],
  [
    'pv-recycler-timeout-increment-hostpath',
    'int',
    'hostPathRecyclerSecondsPerGibibyte',
    'Time in seconds that a pod gets to recycle each GiB of a hostPath volume.',
  ],
  [
    'pv-recycler-minimum-timeout-nfs',
    'int',
    'nfsRecyclerSecondsMin',
    'Minimum time in seconds that a pod gets to recycle an NFS volume.',
  ],
  [
    'pv-recycler-increment-timeout-nfs',
    'int',
    'nfsRecyclerSecondsPerGibibyte',
    'Time in seconds that a pod gets to recycle each GiB of an NFS volume.',
  ],
  [
    'disable-force-detach-on-timeout',
    'bool',
    'neverForcesDetach',
    'Keep mounted volumes attached to a node that is not ready, until it has the out-of-service taint.',
  ],
];

/** The ranges are upstream's, where a controller without workers does nothing. */
const workerFlags: readonly (readonly [name: string, controller: string, range?: Range])[] = [
  ['concurrent-cron-job-syncs', 'cronjob-controller', positive],
  ['concurrent-daemonset-syncs', 'daemonset-controller', positive],
  ['concurrent-deployment-syncs', 'deployment-controller'],
  ['concurrent-device-taint-eviction-syncs', 'device-taint-eviction-controller', positive],
  ['concurrent-disruption-syncs', 'disruption-controller', positive],
  ['concurrent-endpoint-syncs', 'endpoints-controller'],
  ['concurrent-ephemeralvolume-syncs', 'ephemeral-volume-controller', positive],
  ['concurrent-gc-syncs', 'garbage-collector-controller'],
  [`concurrent-${autoscaler}-syncs`, `${autoscaler}-controller`, positive],
  ['concurrent-job-syncs', 'job-controller', positive],
  ['concurrent-namespace-syncs', 'namespace-controller'],
  ['concurrent-rc-syncs', 'replicationcontroller-controller'],
  ['concurrent-replicaset-syncs', 'replicaset-controller'],
  ['concurrent-resource-quota-syncs', 'resourcequota-controller'],
  ['concurrent-resourceclaim-syncs', 'resourceclaim-controller', positive],
  ['concurrent-service-endpoint-syncs', 'endpointslice-controller', [1, 50]],
  ['concurrent-serviceaccount-token-syncs', 'serviceaccount-token-controller'],
  ['concurrent-statefulset-syncs', 'statefulset-controller', positive],
  ['concurrent-ttl-after-finished-syncs', 'ttl-after-finished-controller'],
  ['concurrent-validating-admission-policy-status-syncs', 'validatingadmissionpolicy-status-controller', positive],
  ['mirroring-concurrent-service-endpoint-syncs', 'endpointslice-mirroring-controller', [1, 50]],
];

export const tuningRows: readonly OptionRow[] = [
  ...fieldFlags.map(([name, type, field, description, range]): OptionRow => {
    const value = defaultOptions[field];
    const text = type === 'duration' ? formatGoDuration(Number(value) * 1e6) : String(value);
    return { name, type, default: text, description, ...(range && { range }) };
  }),
  {
    name: 'node-cidr-mask-size',
    type: 'int',
    default: '0',
    description: "Prefix length of a node's block in a single-stack cluster; 0: use the flags for each family.",
  },
  ...workerFlags.map(
    ([name, controller, range]): OptionRow => ({
      name,
      type: 'int',
      description: `Number of objects that ${controller} syncs concurrently.`,
      group: 'Concurrency',
      ...(range && { range }),
    }),
  ),
];

/** Returns the settings of the flags that were specified. */
export function tuningOfFlags(options: Options): Partial<ControllerOptions> {
  const isGiven = ([name]: readonly [string, ...unknown[]]): boolean =>
    options.given().some((row) => row.name === name);
  const fields = fieldFlags
    .filter(isGiven)
    .map(([name, type, field]) => [field, options[type === 'duration' ? 'durationMs' : type](name)] as const);
  const workers = workerFlags.filter(isGiven).map(([name, controller]) => [controller, options.int(name)] as const);
  const mask = options.int('node-cidr-mask-size');
  return {
    ...Object.fromEntries(fields),
    ...(mask !== 0 && { maskIpv4: mask, maskIpv6: mask }),
    ...(workers.length > 0 && { workers: Object.fromEntries(workers) }),
  };
}
