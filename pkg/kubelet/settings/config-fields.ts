import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { readDuration } from '../../base/duration.ts';

/**
 * What this kubelet does with one field of KubeletConfiguration.
 *
 * - `done`: it has its effect.
 * - `only`: any other value is refused at start, with these words.
 * - `unneeded`: it has no effect, and pods and users miss nothing. A value that is not the default is named in the log.
 */
export type FieldRule =
  | 'done'
  | { readonly only: readonly JsonValue[]; readonly instead: string }
  | { readonly unneeded: JsonValue; readonly why: string };

const only = (instead: string, ...values: readonly JsonValue[]): FieldRule => ({ only: values, instead });
const unneeded = (byDefault: JsonValue, why: string): FieldRule => ({ unneeded: byDefault, why });

const noRate = 'this kubelet sends few requests and does not limit them';
const noUrl = 'static pods come from staticPodPath only';
const noRules = 'kube-proxy has bits of its own';

/** All fields of KubeletConfiguration v1beta1. An empty value (0, "", "0s", [], {}) is the default of any field. */
export const fieldRules: Readonly<Record<string, FieldRule>> = {
  enableServer: 'done',
  staticPodPath: 'done',
  podLogsDir: 'done',
  syncFrequency: unneeded('1m', 'changes are applied immediately; unchanged pods are checked every minute'),
  fileCheckFrequency: 'done',
  httpCheckFrequency: unneeded('20s', noUrl),
  staticPodURL: only('use staticPodPath'),
  staticPodURLHeader: unneeded({}, noUrl),
  address: 'done',
  port: 'done',
  readOnlyPort: 'done',
  tlsCertFile: 'done',
  tlsPrivateKeyFile: 'done',
  tlsCipherSuites: 'done',
  tlsCurvePreferences: only('leave it out: OpenSSL chooses the curve'),
  tlsMinVersion: 'done',
  rotateCertificates: 'done',
  serverTLSBootstrap: 'done',
  authentication: 'done',
  authorization: 'done',
  registryPullQPS: unneeded(5, 'maxParallelImagePulls limits the pulls'),
  registryBurst: unneeded(10, 'maxParallelImagePulls limits the pulls'),
  imagePullCredentialsVerificationPolicy: 'done',
  preloadedImagesVerificationAllowlist: 'done',
  eventRecordQPS: unneeded(50, noRate),
  eventBurst: unneeded(100, noRate),
  enableDebuggingHandlers: 'done',
  enableContentionProfiling: unneeded(false, 'there is no profiling over HTTP'),
  healthzPort: 'done',
  healthzBindAddress: 'done',
  oomScoreAdj: unneeded(-999, "the kubelet's supervisor sets it, as OOMScoreAdjust of its systemd unit"),
  clusterDomain: 'done',
  clusterDNS: 'done',
  streamingConnectionIdleTimeout: unneeded('4h', "the runtime's streaming server ends idle connections"),
  nodeStatusUpdateFrequency: 'done',
  nodeStatusReportFrequency: 'done',
  nodeLeaseDurationSeconds: 'done',
  imageMinimumGCAge: 'done',
  imageMaximumGCAge: 'done',
  imageGCHighThresholdPercent: 'done',
  imageGCLowThresholdPercent: 'done',
  volumeStatsAggPeriod: 'done',
  kubeletCgroups: unneeded('', "the kubelet stays in its supervisor's cgroup"),
  systemCgroups: unneeded('', 'processes outside of pods stay in their cgroups'),
  cgroupRoot: only('pods live below /kubepods', '/'),
  cgroupsPerQOS: 'done',
  cgroupDriver: only('use cgroupfs or systemd', 'cgroupfs', 'systemd'),
  cpuManagerPolicy: only('use none or static', 'none', 'static'),
  singleProcessOOMKill: 'done',
  cpuManagerPolicyOptions: 'done',
  cpuManagerReconcilePeriod: 'done',
  memoryManagerPolicy: only('use None or Static', 'None', 'Static'),
  topologyManagerPolicy: only(
    'use none, best-effort, restricted or single-numa-node',
    'none',
    'best-effort',
    'restricted',
    'single-numa-node',
  ),
  topologyManagerScope: only('use container or pod', 'container', 'pod'),
  topologyManagerPolicyOptions: 'done',
  qosReserved: only('it needs the feature gate QOSReserved, which does not exist here'),
  runtimeRequestTimeout: unneeded('2m', 'each call to the runtime has a limit of its own'),
  hairpinMode: unneeded('promiscuous-bridge', 'the CNI plugin sets it'),
  maxPods: 'done',
  podCIDR: unneeded('', 'the CNI plugin has the range of the pods'),
  podPidsLimit: 'done',
  resolvConf: 'done',
  runOnce: only('leave it false', false),
  cpuCFSQuota: 'done',
  cpuCFSQuotaPeriod: only('it needs the feature gate CustomCPUCFSQuotaPeriod, which does not exist here', '100ms'),
  nodeStatusMaxImages: 'done',
  maxOpenFiles: unneeded(1_000_000, "the kubelet's supervisor sets it, as LimitNOFILE of its systemd unit"),
  contentType: unneeded('application/vnd.kubernetes.protobuf', 'the API server is spoken to in JSON'),
  kubeAPIQPS: unneeded(50, noRate),
  kubeAPIBurst: unneeded(100, noRate),
  serializeImagePulls: 'done',
  maxParallelImagePulls: 'done',
  evictionHard: 'done',
  evictionSoft: 'done',
  evictionSoftGracePeriod: 'done',
  evictionPressureTransitionPeriod: 'done',
  evictionMaxPodGracePeriod: 'done',
  evictionMinimumReclaim: 'done',
  mergeDefaultEvictionSettings: 'done',
  podsPerCore: 'done',
  enableControllerAttachDetach: only('leave it true: the controller manager attaches volumes', true),
  protectKernelDefaults: 'done',
  makeIPTablesUtilChains: 'done',
  iptablesMasqueradeBit: unneeded(14, noRules),
  iptablesDropBit: unneeded(15, noRules),
  featureGates: unneeded({}, 'no feature gate but KubeletInUserNamespace has an effect'),
  failSwapOn: 'done',
  memorySwap: only('use NoSwap or LimitedSwap', { swapBehavior: 'NoSwap' }, { swapBehavior: 'LimitedSwap' }),
  containerLogMaxSize: 'done',
  containerLogMaxFiles: 'done',
  containerLogMaxWorkers: unneeded(1, 'logs are rotated one after another'),
  containerLogMonitorInterval: 'done',
  configMapAndSecretChangeDetectionStrategy: unneeded('Watch', 'changed objects reach running pods within a second'),
  systemReserved: 'done',
  kubeReserved: 'done',
  reservedSystemCPUs: 'done',
  showHiddenMetricsForVersion: unneeded('', 'no metric is hidden'),
  systemReservedCgroup: unneeded('', 'enforceNodeAllocatable limits pods only'),
  kubeReservedCgroup: unneeded('', 'enforceNodeAllocatable limits pods only'),
  enforceNodeAllocatable: only('only the limit of all pods can be enforced', ['pods'], ['none']),
  allowedUnsafeSysctls: 'done',
  volumePluginDir: unneeded(
    '/usr/libexec/kubernetes/kubelet-plugins/volume/exec/',
    'flexVolumes are refused; use a CSI driver',
  ),
  providerID: 'done',
  kernelMemcgNotification: unneeded(false, 'the memory is checked every 10 s'),
  logging: unneeded({ format: 'text', flushFrequency: '5s' }, 'use the flag --v; logs are lines of JSON'),
  enableSystemLogHandler: 'done',
  enableSystemLogQuery: 'done',
  shutdownGracePeriod: 'done',
  shutdownGracePeriodCriticalPods: 'done',
  shutdownGracePeriodByPodPriority: 'done',
  crashLoopBackOff: 'done',
  reservedMemory: 'done',
  enableProfilingHandler: unneeded(true, 'there is no profiling over HTTP'),
  enableDebugFlagsHandler: unneeded(true, 'use the flag --v'),
  seccompDefault: 'done',
  memoryThrottlingFactor: unneeded(0.9, 'it is for the feature gate MemoryQoS, which does not exist here'),
  memoryReservationPolicy: only('it needs the feature gate MemoryQoS, which does not exist here', 'None'),
  registerWithTaints: 'done',
  registerNode: 'done',
  tracing: unneeded({}, 'the kubelet sends no traces'),
  localStorageCapacityIsolation: 'done',
  containerRuntimeEndpoint: 'done',
  imageServiceEndpoint: 'done',
  failCgroupV1: 'done',
  userNamespaces: 'done',
};

/** Go's zero values, which kubeadm writes for every field that was not set. */
function isEmpty(value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === '' || value === 0) return true;
  if (typeof value === 'string') return readDuration(value) === 0n;
  return (
    typeof value === 'object' && Object.values(value).every((item) => isEmpty(item as JsonValue) || item === false)
  );
}

/** Compares by meaning: 1m and 1m0s are equal, and so are objects that differ in empty members only. */
function isSame(value: JsonValue | undefined, other: JsonValue | undefined): boolean {
  if (isEmpty(value)) return true;
  if (isJsonObject(value) && isJsonObject(other))
    return Object.entries(value).every(([name, item]) => isSame(item, other[name]));
  if (Array.isArray(value) && Array.isArray(other))
    return value.length === other.length && value.every((item: JsonValue, index) => isSame(item, other[index]));
  return meaningOf(value) === meaningOf(other);
}

/** The nanoseconds of a duration; any other value as it is. */
function meaningOf(value: JsonValue | undefined): unknown {
  const read = typeof value === 'string' ? readDuration(value) : value;
  return typeof read === 'bigint' ? read : value;
}

/** Returns why the value of a field is refused, or undefined. */
export function unsupportedFieldError(name: string, value: JsonValue | undefined): string | undefined {
  const rule = fieldRules[name];
  if (typeof rule !== 'object' || !('only' in rule)) return undefined;
  if (isEmpty(value) || rule.only.some((allowed) => isSame(value, allowed))) return undefined;
  return `${JSON.stringify(value)} is not supported by this kubelet; ${rule.instead}`;
}

/** Returns the fields that have no effect though they are set to something else than their default. */
export function fieldsWithoutEffect(fields: JsonObject): readonly { readonly field: string; readonly why: string }[] {
  return Object.entries(fields).flatMap(([field, value]) => {
    const rule = fieldRules[field];
    if (field === 'featureGates' && Object.keys(value ?? {}).join() === 'KubeletInUserNamespace') return [];
    if (typeof rule !== 'object' || !('unneeded' in rule) || isSame(value, rule.unneeded)) return [];
    return [{ field, why: rule.why }];
  });
}
