import { Registry } from '../../base/metrics/registry.ts';
import type { ContainerStats } from '../../cri/client/messages.ts';
import { containerNameLabel, podName, podNamespace, podUid, podUidLabel } from '../contracts/labels.ts';
import type { RuntimeContainer } from '../pod/runtime-state.ts';
import type { Prober } from '../probes/prober.ts';
import type { CgroupDetails } from '../cgroups/cgroup-details.ts';
import type { ReadableLimits } from '../cgroups/cgroup-tree.ts';
import type { OpenFiles } from '../host/open-files.ts';
import { cpuPeriodUs } from '../pod/resources.ts';
import type { NetworkCounters } from '../host/network-counters.ts';
import type { UsageInputs } from './stats-summary.ts';
import { metric, type UsageMetricName } from './usage-metric.ts';

/** A container's limits and process statistics. */
export interface ContainerHoldings extends OpenFiles {
  readonly limits: ReadableLimits;
  readonly processes: number;
}

export interface PodSandbox {
  readonly id: string;
  /** Empty if the runtime does not report it. */
  readonly image: string;
}

export interface ContainerFigures {
  /** Keyed by pod UID. */
  readonly sandboxes: ReadonlyMap<string, PodSandbox>;
  readonly containers: readonly RuntimeContainer[];
  readonly hostInfo: { readonly cpuMilli: number; readonly memoryBytes: number };
  /** Keyed by pod UID or container ID. */
  readonly details: ReadonlyMap<string, CgroupDetails>;
  /** Keyed by container ID. */
  readonly holdings: ReadonlyMap<string, ContainerHoldings>;
}

/** A cgroup and its metric labels. Pod and node cgroups have no container label. */
interface Row {
  readonly labels: string;
  readonly atMs: number;
  readonly cpuNs: number;
  readonly usageBytes: number;
  readonly workingSetBytes: number;
  readonly container?: ContainerStats;
  readonly startedMs?: number | undefined;
  readonly details?: CgroupDetails | undefined;
  readonly holdings?: ContainerHoldings | undefined;
}

const networkMetrics = [
  ['container_network_receive_bytes_total', 'rxBytes'],
  ['container_network_receive_packets_total', 'rxPackets'],
  ['container_network_receive_errors_total', 'rxErrors'],
  ['container_network_receive_packets_dropped_total', 'rxDropped'],
  ['container_network_transmit_bytes_total', 'txBytes'],
  ['container_network_transmit_packets_total', 'txPackets'],
  ['container_network_transmit_errors_total', 'txErrors'],
  ['container_network_transmit_packets_dropped_total', 'txDropped'],
] as const;

const emptyLabels = { container: '', image: '', name: '', namespace: '', pod: '' };

function labels(values: Readonly<Record<string, string>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}=${JSON.stringify(value)}`)
    .join(',');
}

function rowsOf(
  { stats, pods, node }: UsageInputs,
  { containers, details, holdings }: ContainerFigures,
): readonly Row[] {
  const { usageBytes, workingSetBytes } = node.memory;
  return [
    {
      labels: labels({ ...emptyLabels, id: '/' }),
      atMs: node.nowMs,
      cpuNs: node.cpuNs,
      usageBytes,
      workingSetBytes,
    },
    ...pods.flatMap((pod): readonly Row[] => {
      const names = { namespace: pod.namespace, pod: pod.name };
      const own = stats.filter((row) => row.labels[podUidLabel] === pod.uid);
      return [
        {
          labels: labels({ ...emptyLabels, ...names, id: pod.cgroup }),
          atMs: node.nowMs,
          cpuNs: pod.cpuNs,
          usageBytes: pod.memoryBytes,
          workingSetBytes: pod.workingSetBytes,
          details: details.get(pod.uid),
        },
        ...own.map((row): Row => {
          const known = containers.find(({ id }) => id === row.containerId);
          const container = row.labels[containerNameLabel] ?? row.name;
          const id = `${pod.cgroup}/${row.containerId}`;
          return {
            labels: labels({ container, image: known?.image ?? '', name: row.containerId, ...names, id }),
            atMs: row.timestampNs / 1e6,
            cpuNs: row.cpuNs ?? 0,
            usageBytes: row.usageBytes ?? 0,
            workingSetBytes: row.workingSetBytes ?? 0,
            container: row,
            details: details.get(row.containerId),
            holdings: holdings.get(row.containerId),
            startedMs: known === undefined ? undefined : known.startedAtNs / 1e6,
          };
        }),
      ];
    }),
  ];
}

type NetworkRow = Pick<Row, 'labels' | 'atMs'> & { readonly networks: readonly NetworkCounters[] };

/** A pod's network belongs to its sandbox. Dashboards select these series with `image!=""`. */
function networkRows({ pods, node }: UsageInputs, { sandboxes }: ContainerFigures): readonly NetworkRow[] {
  const ofPods = pods.flatMap(({ uid, namespace, name: pod, cgroup, networks }) => {
    const sandbox = sandboxes.get(uid);
    if (sandbox === undefined) return [];
    const names = { container: '', image: sandbox.image, name: sandbox.id, namespace, pod };
    return [{ labels: labels({ ...names, id: `${cgroup}/${sandbox.id}` }), atMs: node.nowMs, networks }];
  });
  return [{ labels: labels({ ...emptyLabels, id: '/' }), atMs: node.nowMs, networks: node.networks }, ...ofPods];
}

/** As upstream does, omit CFS periods for a cgroup without a CPU limit. */
const limited =
  (value: (details: CgroupDetails) => number) =>
  (details: CgroupDetails): number | undefined =>
    details.periods === 0 ? undefined : value(details);

const detailMetrics: readonly (readonly [
  UsageMetricName,
  'counter' | 'gauge',
  (details: CgroupDetails) => number | undefined,
])[] = [
  ['container_cpu_user_seconds_total', 'counter', ({ userNs }) => userNs / 1e9],
  ['container_cpu_system_seconds_total', 'counter', ({ systemNs }) => systemNs / 1e9],
  ['container_cpu_cfs_periods_total', 'counter', limited(({ periods }) => periods)],
  ['container_cpu_cfs_throttled_periods_total', 'counter', limited(({ throttledPeriods }) => throttledPeriods)],
  ['container_cpu_cfs_throttled_seconds_total', 'counter', limited(({ throttledNs }) => throttledNs / 1e9)],
  ['container_memory_cache', 'gauge', ({ cacheBytes }) => cacheBytes],
  ['container_memory_mapped_file', 'gauge', ({ mappedFileBytes }) => mappedFileBytes],
  ['container_memory_swap', 'gauge', ({ swapBytes }) => swapBytes],
  ['container_oom_events_total', 'counter', ({ oomKills }) => oomKills],
  ...(['cpu', 'memory', 'io'] as const).flatMap((resource) =>
    (
      [
        ['waiting', 'some'],
        ['stalled', 'full'],
      ] as const
    ).map(
      ([word, kind]) =>
        [
          `container_pressure_${resource}_${word}_seconds_total`,
          'counter',
          ({ pressures }: CgroupDetails) => seconds(pressures[resource]?.[kind].total),
        ] as const,
    ),
  ),
];

const holdingMetrics: readonly (readonly [UsageMetricName, (holdings: ContainerHoldings) => number | undefined])[] = [
  ['container_processes', ({ processes }) => processes],
  ['container_file_descriptors', ({ descriptors }) => descriptors],
  ['container_sockets', ({ sockets }) => sockets],
  ['container_spec_cpu_shares', ({ limits }) => limits.cpuShares],
  // As upstream does, omit the quota if there is no CPU limit.
  ['container_spec_cpu_quota', ({ limits }) => (limits.cpuQuotaUs === 0 ? undefined : limits.cpuQuotaUs)],
  // The kubelet accepts only this period.
  ['container_spec_cpu_period', () => cpuPeriodUs],
  ['container_spec_memory_limit_bytes', ({ limits }) => limits.memoryBytes],
];

const deviceMetrics = [
  ['container_fs_reads_total', 'reads'],
  ['container_fs_writes_total', 'writes'],
  ['container_fs_reads_bytes_total', 'readBytes'],
  ['container_fs_writes_bytes_total', 'writtenBytes'],
] as const;

function seconds(microseconds: number | undefined): number | undefined {
  return microseconds === undefined ? undefined : microseconds / 1e6;
}

const memoryMetrics: readonly (readonly [UsageMetricName, (row: Row) => number | undefined])[] = [
  ['container_memory_usage_bytes', (row) => row.usageBytes],
  ['container_memory_working_set_bytes', (row) => row.workingSetBytes],
  ['container_memory_rss', ({ container, details }) => details?.rssBytes ?? container?.rssBytes],
];

/** Returns a sample of one device or interface of a row. */
function sampleOf(row: Pick<Row, 'labels' | 'atMs'>, label: string, name: string, value: number): string {
  return `{${row.labels},${label}=${JSON.stringify(name)}} ${value} ${Math.round(row.atMs)}`;
}

/** Renders /metrics/cadvisor: cgroup, runtime and network statistics under upstream's names. */
export function containerMetrics(inputs: UsageInputs, figures: ContainerFigures): string {
  const { hostInfo } = figures;
  const rows = rowsOf(inputs, figures);
  const networks = networkRows(inputs, figures);
  const samples = (value: (row: Row) => number | undefined, more = ''): readonly string[] =>
    rows.flatMap((row) => {
      const found = value(row);
      return found === undefined ? [] : [`{${row.labels}${more}} ${found} ${Math.round(row.atMs)}`];
    });
  return [
    ...metric(
      'container_cpu_usage_seconds_total',
      'counter',
      samples(({ cpuNs }) => cpuNs / 1e9, ',cpu="total"'),
    ),
    ...memoryMetrics.flatMap(([name, value]) => metric(name, 'gauge', samples(value))),
    ...detailMetrics.flatMap(([name, type, value]) =>
      metric(
        name,
        type,
        samples((row) => (row.details === undefined ? undefined : value(row.details))),
      ),
    ),
    ...holdingMetrics.flatMap(([name, value]) =>
      metric(
        name,
        'gauge',
        samples((row) => (row.holdings === undefined ? undefined : value(row.holdings))),
      ),
    ),
    ...deviceMetrics.flatMap(([name, counter]) =>
      metric(
        name,
        'counter',
        rows.flatMap((row) =>
          (row.details?.devices ?? []).map((one) => sampleOf(row, 'device', one.device, one[counter])),
        ),
      ),
    ),
    ...metric(
      'container_fs_usage_bytes',
      'gauge',
      samples(({ container }) => container?.writableLayerBytes),
    ),
    ...metric(
      'container_last_seen',
      'gauge',
      samples(({ atMs }) => Math.floor(atMs / 1000)),
    ),
    ...metric(
      'container_start_time_seconds',
      'gauge',
      samples(({ startedMs }) => (startedMs === undefined ? undefined : Math.floor(startedMs / 1000))),
    ),
    ...networkMetrics.flatMap(([name, counter]) =>
      metric(
        name,
        'counter',
        networks.flatMap((row) => row.networks.map((one) => sampleOf(row, 'interface', one.name, one[counter]))),
      ),
    ),
    ...metric('machine_cpu_cores', 'gauge', [` ${hostInfo.cpuMilli / 1000}`]),
    ...metric('machine_memory_bytes', 'gauge', [` ${hostInfo.memoryBytes}`]),
    '',
  ].join('\n');
}

/** Returns /metrics/probes. */
export async function probeMetrics(prober: Pick<Prober, 'counts' | 'durations'>): Promise<string> {
  const durations = new Registry();
  durations.register(prober.durations());
  const samples = prober.counts().map(({ pod, container, type, result, count }) => {
    const names = { container, namespace: podNamespace(pod), pod: podName(pod), pod_uid: podUid(pod) };
    return `{${labels({ ...names, probe_type: type, result })}} ${count}`;
  });
  return [...metric('prober_probe_total', 'counter', samples), await durations.metrics()].join('\n');
}
