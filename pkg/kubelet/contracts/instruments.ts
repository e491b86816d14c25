import { Counter, Histogram, published, TimeLeft } from '../../base/instruments.ts';
import type { ContainerStatus, Pod, PodStatus, Volume } from '../../generated/types/core-v1.ts';

/** What dashboards and alerts ask of a kubelet, beside what it knows when it is asked (server/kubelet-metrics.ts). */
const containerType = 'container_type';

export const startedPods = published(new Counter('kubelet_started_pods_total', 'Pods whose sandbox was started.'));
export const startedPodErrors = published(
  new Counter('kubelet_started_pods_errors_total', 'Sandboxes that did not start.'),
);
export const startedContainers = published(
  new Counter('kubelet_started_containers_total', 'Containers that were started.', [containerType]),
);
export const startedContainerErrors = published(
  new Counter('kubelet_started_containers_errors_total', 'Containers that did not start.', [containerType, 'code']),
);
const terminatedContainers = published(
  new Counter('kubelet_terminated_containers_total', 'Containers that ended.', [containerType, 'exit_code', 'reason']),
);
export const admissionRejections = published(
  new Counter('kubelet_admission_rejections_total', 'Pods that were refused.', ['reason']),
);
export const criticalPreemptions = published(
  new Counter('kubelet_preemptions', 'Pods that were ended for a critical one, by the resource that it lacked.', [
    'preemption_signal',
  ]),
);

export const relistDuration = published(
  new Histogram(
    'kubelet_pleg_relist_duration_seconds',
    'How long it takes to list the containers of the runtime and to inspect what changed.',
  ),
);
export const relistInterval = published(
  new Histogram('kubelet_pleg_relist_interval_seconds', 'Time from the begin of one listing to the next.'),
);
export const podWork = published(
  new Histogram('kubelet_pod_worker_duration_seconds', 'How long one sync of a pod takes.', ['operation_type']),
);
export const podStart = published(
  new Histogram(
    'kubelet_pod_start_duration_seconds',
    'Time from when the kubelet first sees a pod until it runs.',
    [],
    [0.5, 1, 2, 3, 4, 5, 6, 8, 10, 20, 30, 45, 60, 120, 180, 240, 300, 360, 480, 600, 900, 1200, 1800, 2700, 3600],
  ),
);
export const cgroupWork = published(
  new Histogram('kubelet_cgroup_manager_duration_seconds', 'How long a change of a cgroup takes.', ['operation_type']),
);
export const storageWork = published(
  new Histogram(
    'storage_operation_duration_seconds',
    'How long work on a volume takes.',
    ['migrated', 'operation_name', 'status', 'volume_plugin'],
    [0.1, 0.25, 0.5, 1, 2.5, 5, 10, 15, 25, 50, 120, 300, 600],
  ),
);
export const clientCertificateLeft = published(
  new TimeLeft(
    'kubelet_certificate_manager_client_ttl_seconds',
    'Time until the certificate ends with which the kubelet asks the API server.',
  ),
);
export const clientRenewalErrors = published(
  new Counter(
    'kubelet_certificate_manager_client_expiration_renew_errors',
    'Renewals of that certificate that failed.',
  ),
);
export const servingCertificateLeft = published(
  new TimeLeft(
    'kubelet_certificate_manager_server_ttl_seconds',
    "Time until the certificate of the kubelet's port ends.",
  ),
);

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

/** Counts the containers that have ended from one status to the next. */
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
  return `kubernetes.io/${kind === 'emptyDir' ? 'empty-dir' : kind === 'hostPath' ? 'host-path' : kind.toLowerCase()}`;
}

/** Labels of work on a volume. */
export function storageLabels(operation: string, plugin: string): (succeeded: boolean) => readonly string[] {
  return (succeeded) => ['false', operation, succeeded ? 'success' : 'fail-unknown', plugin];
}
