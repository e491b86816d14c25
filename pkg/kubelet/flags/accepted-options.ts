import type { AcceptedFlag, AcceptedFlags } from '../../base/flags/accepted-flags.ts';

const deadContainers = 'the last exited instance of each container is kept until its pod is deleted';
const noLock = 'the kubelet takes no lock, so a second one could start';

/** cAdvisor's flags, which Kubernetes 1.37 removed except for --housekeeping-interval. */
const cadvisorFlags: readonly (readonly [name: string, type: AcceptedFlag[1], fallback: string])[] = [
  ['application-metrics-count-limit', 'int', '100'],
  ['boot-id-file', 'string', '/proc/sys/kernel/random/boot_id'],
  ['container-hints', 'string', '/etc/cadvisor/container_hints.json'],
  ['containerd', 'string', '/run/containerd/containerd.sock'],
  ['containerd-namespace', 'string', 'k8s.io'],
  ['enable-load-reader', 'bool', 'false'],
  ['event-storage-age-limit', 'string', 'default=0'],
  ['event-storage-event-limit', 'string', 'default=0'],
  ['global-housekeeping-interval', 'duration', '1m0s'],
  ['housekeeping-interval', 'duration', '10s'],
  ['log-cadvisor-usage', 'bool', 'false'],
  ['machine-id-file', 'string', '/etc/machine-id,/var/lib/dbus/machine-id'],
  ['max-housekeeping-interval', 'duration', '15s'],
  ['storage-driver-buffer-duration', 'duration', '1m0s'],
  ['storage-driver-db', 'string', 'cadvisor'],
  ['storage-driver-host', 'string', 'localhost:8086'],
  ['storage-driver-password', 'string', 'root'],
  ['storage-driver-secure', 'bool', 'false'],
  ['storage-driver-table', 'string', 'stats'],
  ['storage-driver-user', 'string', 'root'],
];

export const acceptedFlags: AcceptedFlags = {
  harmless: [['pod-infra-container-image', 'string', '', 'the container runtime determines the sandbox image']],
  warned: [
    ['runtime-cgroups', 'string', '', "the runtime's cgroup is found from its process"],
    ['maximum-dead-containers', 'int', '-1', deadContainers],
    ['maximum-dead-containers-per-container', 'int', '1', deadContainers],
    ['minimum-container-ttl-duration', 'duration', '0s', deadContainers],
    ['experimental-mounter-path', 'string', '', "volumes are mounted with the node's mount program"],
    ...cadvisorFlags.map((flag) => [...flag, 'the kubelet measures containers on request, without cAdvisor'] as const),
  ],
  refused: [
    [
      'experimental-allocatable-ignore-eviction',
      'bool',
      'false',
      'hard eviction thresholds always reduce node allocatable',
    ],
    ['lock-file', 'string', '', noLock],
    ['exit-on-lock-contention', 'bool', 'false', noLock],
  ],
};
