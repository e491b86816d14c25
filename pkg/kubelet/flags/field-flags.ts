/** Upstream's flags that each set one field of KubeletConfiguration. */
import { featureGateHelp } from '../../api/features/gate-help.ts';
import { installedVersion } from '../../base/installed-version.ts';
import { cipherSuiteHelp, tlsVersionHelp } from '../../base/crypto/tls-limits.ts';
import type { OptionRow } from '../../base/options.ts';

/** A type of `OptionRow`, or the name of a syntax that `flag-values.ts` reads. */
export type SyntaxName =
  Exclude<OptionRow['type'], 'float'> | 'address' | 'gates' | 'headers' | 'memory' | 'taints' | 'thresholds';

export type FieldFlag = readonly [
  name: string,
  syntax: SyntaxName,
  /** The path of the field, with dots. */
  field: string,
  description: string,
  help?: Pick<OptionRow, 'names'>,
];

const server: readonly FieldFlag[] = [
  ['enable-server', 'bool', 'enableServer', "Serve the kubelet's API."],
  ['address', 'address', 'address', 'Address to listen on.'],
  ['port', 'int', 'port', 'Port to listen on.'],
  ['read-only-port', 'int', 'readOnlyPort', 'Port for pods and metrics, without authentication; 0 disables it.'],
  ['healthz-port', 'int', 'healthzPort', 'Port of the local health check; 0 disables it.'],
  ['healthz-bind-address', 'address', 'healthzBindAddress', 'Address of the local health check.'],
  ['enable-debugging-handlers', 'bool', 'enableDebuggingHandlers', 'Serve logs, exec, attach and port forwarding.'],
  ['tls-cert-file', 'string', 'tlsCertFile', 'Serving certificate.'],
  ['tls-private-key-file', 'string', 'tlsPrivateKeyFile', 'Private key of the serving certificate.'],
  [
    'tls-cipher-suites',
    'list',
    'tlsCipherSuites',
    'Cipher suites to accept, by their IANA names.',
    { names: cipherSuiteHelp },
  ],
  ['tls-min-version', 'string', 'tlsMinVersion', 'Oldest TLS version to accept.', { names: tlsVersionHelp }],
  ['rotate-certificates', 'bool', 'rotateCertificates', 'Renew the client certificate before it expires.'],
  ['rotate-server-certificates', 'bool', 'serverTLSBootstrap', 'Request the serving certificate from the cluster.'],
  ['anonymous-auth', 'bool', 'authentication.anonymous.enabled', 'Accept requests without credentials.'],
  ['client-ca-file', 'string', 'authentication.x509.clientCAFile', 'CA bundle for verifying client certificates.'],
  ['authentication-token-webhook', 'bool', 'authentication.webhook.enabled', 'Verify tokens with the API server.'],
  [
    'authentication-token-webhook-cache-ttl',
    'duration',
    'authentication.webhook.cacheTTL',
    'How long to cache token reviews.',
  ],
  ['authorization-mode', 'string', 'authorization.mode', 'AlwaysAllow or Webhook.'],
  [
    'authorization-webhook-cache-authorized-ttl',
    'duration',
    'authorization.webhook.cacheAuthorizedTTL',
    'How long to cache "allowed" responses.',
  ],
  [
    'authorization-webhook-cache-unauthorized-ttl',
    'duration',
    'authorization.webhook.cacheUnauthorizedTTL',
    'How long to cache "denied" responses.',
  ],
];

const node: readonly FieldFlag[] = [
  ['register-node', 'bool', 'registerNode', 'Register the node with the API server.'],
  ['register-with-taints', 'taints', 'registerWithTaints', 'Taints of a new node, as key=value:Effect.'],
  ['provider-id', 'string', 'providerID', 'Unique identifier of the node at its cloud provider.'],
  ['node-status-update-frequency', 'duration', 'nodeStatusUpdateFrequency', "Interval of checks of the node's status."],
  ['node-status-max-images', 'int', 'nodeStatusMaxImages', "Images in the node's status; -1 lists all."],
  [
    'feature-gates',
    'gates',
    'featureGates',
    'Feature gates, as NAME=true|false. They are merged with those of the file.',
    { names: () => featureGateHelp(installedVersion()) },
  ],
  ['fail-swap-on', 'bool', 'failSwapOn', 'Fail to start if swap is enabled on the node.'],
  ['fail-cgroupv1', 'bool', 'failCgroupV1', 'Fail to start if the node has cgroup v1.'],
  ['protect-kernel-defaults', 'bool', 'protectKernelDefaults', 'Fail to start if a sysctl has an unexpected value.'],
  ['make-iptables-util-chains', 'bool', 'makeIPTablesUtilChains', "Create the kubelet's iptables chains."],
];

const pods: readonly FieldFlag[] = [
  ['container-runtime-endpoint', 'string', 'containerRuntimeEndpoint', 'Unix socket of the container runtime.'],
  ['image-service-endpoint', 'string', 'imageServiceEndpoint', "Must be the runtime's endpoint if set."],
  ['pod-manifest-path', 'string', 'staticPodPath', 'Directory of static pod manifests.'],
  ['file-check-frequency', 'duration', 'fileCheckFrequency', 'Interval at which that directory is read.'],
  ['cluster-dns', 'list', 'clusterDNS', 'DNS servers for pods with dnsPolicy ClusterFirst.'],
  ['cluster-domain', 'string', 'clusterDomain', 'DNS domain of the cluster.'],
  ['resolv-conf', 'string', 'resolvConf', "The node's resolver configuration; empty for none."],
  ['allowed-unsafe-sysctls', 'list', 'allowedUnsafeSysctls', 'Unsafe sysctls that pods may set; a name may end in *.'],
  ['seccomp-default', 'bool', 'seccompDefault', "Apply the runtime's seccomp profile to pods that name none."],
  ['container-log-max-size', 'string', 'containerLogMaxSize', "Size at which a container's log is rotated."],
  ['container-log-max-files', 'int', 'containerLogMaxFiles', 'Number of log files for each container.'],
  ['volume-stats-agg-period', 'duration', 'volumeStatsAggPeriod', 'How long the usage of volumes is cached.'],
  ['serialize-image-pulls', 'bool', 'serializeImagePulls', 'Pull one image at a time.'],
  ['minimum-image-ttl-duration', 'duration', 'imageMinimumGCAge', 'Age below which an unused image is kept.'],
  ['image-gc-high-threshold', 'int', 'imageGCHighThresholdPercent', 'Disk usage at which images are removed.'],
  ['image-gc-low-threshold', 'int', 'imageGCLowThresholdPercent', 'Disk usage at which their removal ends.'],
];

const resources: readonly FieldFlag[] = [
  ['max-pods', 'int', 'maxPods', 'Maximum number of pods on the node.'],
  ['pods-per-core', 'int', 'podsPerCore', 'Maximum number of pods for each CPU; 0 sets no limit.'],
  ['pod-max-pids', 'int', 'podPidsLimit', 'Maximum number of processes in a pod; -1 sets no limit.'],
  ['system-reserved', 'map', 'systemReserved', 'Resources for the system, as cpu=200m,memory=500Mi.'],
  ['kube-reserved', 'map', 'kubeReserved', 'Resources for the kubelet and the runtime, in the same form.'],
  ['reserved-cpus', 'string', 'reservedSystemCPUs', 'CPUs for the system and the kubelet, as 0-1,4.'],
  ['reserved-memory', 'memory', 'reservedMemory', 'Reserved memory by NUMA node, as 0:memory=1Gi;1:memory=2Gi.'],
  ['enforce-node-allocatable', 'list', 'enforceNodeAllocatable', 'Enforce node allocatable limits: pods or none.'],
  ['cgroups-per-qos', 'bool', 'cgroupsPerQOS', 'Create cgroups for pods. Without them, CPU limits are not enforced.'],
  ['cgroup-driver', 'string', 'cgroupDriver', 'cgroupfs or systemd, if the runtime does not report its driver.'],
  ['cgroup-root', 'string', 'cgroupRoot', 'Parent of the cgroups of pods.'],
  ['cpu-cfs-quota', 'bool', 'cpuCFSQuota', 'Enforce CPU limits.'],
  ['cpu-manager-policy', 'string', 'cpuManagerPolicy', 'none, or static to give Guaranteed pods their own CPUs.'],
  ['cpu-manager-policy-options', 'map', 'cpuManagerPolicyOptions', 'Options of that policy, as name=value.'],
  ['cpu-manager-reconcile-period', 'duration', 'cpuManagerReconcilePeriod', 'Interval of updates of CPU sets.'],
  ['memory-manager-policy', 'string', 'memoryManagerPolicy', 'None, or Static to pin the memory of Guaranteed pods.'],
  ['topology-manager-policy', 'string', 'topologyManagerPolicy', 'How strictly resources must share a NUMA node.'],
  ['topology-manager-policy-options', 'map', 'topologyManagerPolicyOptions', 'Options of that policy, as name=value.'],
  ['topology-manager-scope', 'string', 'topologyManagerScope', 'Align the resources of each container or each pod.'],
  ['local-storage-capacity-isolation', 'bool', 'localStorageCapacityIsolation', 'Enforce ephemeral storage limits.'],
  ['eviction-hard', 'thresholds', 'evictionHard', 'Thresholds that evict pods at once, as memory.available<1Gi.'],
  ['eviction-soft', 'thresholds', 'evictionSoft', 'Thresholds that evict pods after a grace period.'],
  ['eviction-soft-grace-period', 'map', 'evictionSoftGracePeriod', 'Those periods, as memory.available=1m.'],
  ['eviction-max-pod-grace-period', 'int', 'evictionMaxPodGracePeriod', 'Seconds that a pod gets in a soft eviction.'],
  ['eviction-minimum-reclaim', 'map', 'evictionMinimumReclaim', 'Amounts to free beyond each threshold.'],
  [
    'eviction-pressure-transition-period',
    'duration',
    'evictionPressureTransitionPeriod',
    'How long a pressure condition outlasts its cause.',
  ],
];

/** `fieldRules` says why these fields have no effect, or are not supported. */
const withoutEffect: readonly FieldFlag[] = [
  ['sync-frequency', 'duration', 'syncFrequency', ''],
  ['manifest-url', 'string', 'staticPodURL', ''],
  ['manifest-url-header', 'headers', 'staticPodURLHeader', ''],
  ['http-check-frequency', 'duration', 'httpCheckFrequency', ''],
  ['registry-qps', 'int', 'registryPullQPS', ''],
  ['registry-burst', 'int', 'registryBurst', ''],
  ['event-qps', 'int', 'eventRecordQPS', ''],
  ['event-burst', 'int', 'eventBurst', ''],
  ['kube-api-qps', 'int', 'kubeAPIQPS', ''],
  ['kube-api-burst', 'int', 'kubeAPIBurst', ''],
  ['kube-api-content-type', 'string', 'contentType', ''],
  ['contention-profiling', 'bool', 'enableContentionProfiling', ''],
  ['oom-score-adj', 'int', 'oomScoreAdj', ''],
  ['max-open-files', 'int', 'maxOpenFiles', ''],
  ['streaming-connection-idle-timeout', 'duration', 'streamingConnectionIdleTimeout', ''],
  ['runtime-request-timeout', 'duration', 'runtimeRequestTimeout', ''],
  ['kubelet-cgroups', 'string', 'kubeletCgroups', ''],
  ['system-cgroups', 'string', 'systemCgroups', ''],
  ['system-reserved-cgroup', 'string', 'systemReservedCgroup', ''],
  ['kube-reserved-cgroup', 'string', 'kubeReservedCgroup', ''],
  ['qos-reserved', 'map', 'qosReserved', ''],
  ['cpu-cfs-quota-period', 'duration', 'cpuCFSQuotaPeriod', ''],
  ['kernel-memcg-notification', 'bool', 'kernelMemcgNotification', ''],
  ['hairpin-mode', 'string', 'hairpinMode', ''],
  ['pod-cidr', 'string', 'podCIDR', ''],
  ['volume-plugin-dir', 'string', 'volumePluginDir', ''],
  ['enable-controller-attach-detach', 'bool', 'enableControllerAttachDetach', ''],
  ['runonce', 'bool', 'runOnce', ''],
];

export const fieldFlags: readonly FieldFlag[] = [...server, ...node, ...pods, ...resources, ...withoutEffect];
