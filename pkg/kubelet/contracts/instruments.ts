import { Counter, Histogram, published, TimeLeft } from '../../base/metrics/instruments.ts';
import type { ContainerStatus, Pod, PodStatus, Volume } from '../../generated/types/core-v1.ts';

/** Kubelet counters and histograms. Metrics that are computed at scrape time are in `kubelet-metrics.ts`. */
const containerType = 'container_type';

export const startedPods = published(new Counter('kubelet_started_pods_total', 'Cumulative number of pods started.'));
export const startedPodErrors = published(
  new Counter('kubelet_started_pods_errors_total', 'Cumulative number of errors when starting pods.'),
);
export const startedContainers = published(
  new Counter('kubelet_started_containers_total', 'Cumulative number of containers started.', [containerType]),
);
export const startedContainerErrors = published(
  new Counter('kubelet_started_containers_errors_total', 'Cumulative number of errors when starting containers.', [
    containerType,
    'code',
  ]),
);
const terminatedContainers = published(
  new Counter('kubelet_terminated_containers_total', 'Cumulative number of container terminations.', [
    containerType,
    'exit_code',
    'reason',
  ]),
);
export const admissionRejections = published(
  new Counter('kubelet_admission_rejections_total', 'Cumulative number of pod admission rejections.', ['reason']),
);
export const criticalPreemptions = published(
  new Counter('kubelet_preemptions', 'Cumulative number of pods preempted for a critical pod, by resource.', [
    'preemption_signal',
  ]),
);

export const relistDuration = published(
  new Histogram(
    'kubelet_pleg_relist_duration_seconds',
    'Duration in seconds of relisting pods in the container runtime.',
  ),
);
export const relistInterval = published(
  new Histogram('kubelet_pleg_relist_interval_seconds', 'Interval in seconds between relists.'),
);
export const podWork = published(
  new Histogram('kubelet_pod_worker_duration_seconds', 'Duration in seconds of syncing a single pod.', [
    'operation_type',
  ]),
);
const podStartSeconds = [
  0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600,
];
export const podStart = published(
  new Histogram(
    'kubelet_pod_start_duration_seconds',
    'Duration in seconds from when the kubelet first sees a pod until it is running.',
    [],
    podStartSeconds,
  ),
);
export const podStartTotal = published(
  new Histogram(
    'kubelet_pod_start_total_duration_seconds',
    'Duration in seconds from the creation of a pod until all of its containers have started.',
    [],
    podStartSeconds,
  ),
);
export const podStartSli = published(
  new Histogram(
    'kubelet_pod_start_sli_duration_seconds',
    'Duration in seconds of the start of a pod, without image pulls and init containers.',
    [],
    podStartSeconds,
  ),
);
export const cgroupWork = published(
  new Histogram('kubelet_cgroup_manager_duration_seconds', 'Duration in seconds of cgroup operations.', [
    'operation_type',
  ]),
);
export const storageWork = published(
  new Histogram(
    'storage_operation_duration_seconds',
    'Duration in seconds of storage operations.',
    ['migrated', 'operation_name', 'status', 'volume_plugin'],
    [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600],
  ),
);
export const clientCertificateLeft = published(
  new TimeLeft(
    'kubelet_certificate_manager_client_ttl_seconds',
    'Seconds until the kubelet client certificate expires.',
  ),
);
export const clientRenewalErrors = published(
  new Counter(
    'kubelet_certificate_manager_client_expiration_renew_errors',
    'Number of client certificate renewal errors.',
  ),
);
export const servingRenewalErrors = published(
  new Counter('kubelet_server_expiration_renew_errors', 'Number of serving certificate renewal errors.'),
);
export const servingCertificateLeft = published(
  new TimeLeft(
    'kubelet_certificate_manager_server_ttl_seconds',
    'Seconds until the kubelet serving certificate expires.',
  ),
);

const hyphenatedPlugins: Readonly<Record<string, string>> = {
  emptyDir: 'empty-dir',
  hostPath: 'host-path',
  downwardAPI: 'downward-api',
};

const kindsOfContainers = [
  ['initContainerStatuses', 'init_container'],
  ['containerStatuses', 'container'],
  ['ephemeralContainerStatuses', 'ephemeral_container'],
] as const;

export function containerTypeOf({ spec }: Pod, name: string): string {
  const has = (containers: readonly { readonly name: string }[] | undefined): boolean =>
    containers?.some((container) => container.name === name) === true;
  return has(spec.initContainers) ? 'init_container' : has(spec.containers) ? 'container' : 'ephemeral_container';
}

/** Counts the containers that terminated between two statuses. */
export function countEnded(before: PodStatus | undefined, after: PodStatus): void {
  const ended = (status: ContainerStatus | undefined): boolean => status?.state?.terminated !== undefined;
  for (const [field, type] of kindsOfContainers)
    for (const status of after[field] ?? []) {
      const { exitCode, reason = '' } = status.state?.terminated ?? {};
      if (exitCode !== undefined && !ended(before?.[field]?.find(({ name }) => name === status.name)))
        terminatedContainers.add([type, String(exitCode), reason]);
    }
}

/** The name of a volume's plugin, as upstream names it. */
export function volumePluginName(volume: Volume): string {
  const kind = Object.keys(volume).find((key) => key !== 'name') ?? 'unknown';
  return `kubernetes.io/${hyphenatedPlugins[kind] ?? kind.toLowerCase()}`;
}

/** Returns the metric labels of a storage operation. */
export function storageLabels(operation: string, plugin: string): (succeeded: boolean) => readonly string[] {
  return (succeeded) => ['false', operation, succeeded ? 'success' : 'fail-unknown', plugin];
}
