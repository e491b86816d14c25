import { readDuration } from '../../base/duration.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { hardDefaults } from '../node/thresholds.ts';
import { idsPerPodUnit } from '../runtime/id-ranges.ts';

/** The defaults of KubeletConfiguration. */
export const configDefaults: JsonObject = {
  enableServer: true,
  podLogsDir: '/var/log/pods',
  syncFrequency: '1m0s',
  fileCheckFrequency: '20s',
  httpCheckFrequency: '20s',
  address: '0.0.0.0',
  port: 10250,
  authentication: { x509: {}, webhook: { enabled: true, cacheTTL: '2m0s' }, anonymous: { enabled: false } },
  authorization: { mode: 'Webhook', webhook: { cacheAuthorizedTTL: '5m0s', cacheUnauthorizedTTL: '30s' } },
  registryPullQPS: 5,
  registryBurst: 10,
  imagePullCredentialsVerificationPolicy: 'NeverVerifyPreloadedImages',
  eventRecordQPS: 50,
  eventBurst: 100,
  enableDebuggingHandlers: true,
  healthzPort: 10248,
  healthzBindAddress: '127.0.0.1',
  oomScoreAdj: -999,
  streamingConnectionIdleTimeout: '4h0m0s',
  nodeStatusUpdateFrequency: '10s',
  nodeStatusReportFrequency: '5m0s',
  nodeLeaseDurationSeconds: 40,
  imageMinimumGCAge: '2m0s',
  imageMaximumGCAge: '0s',
  imageGCHighThresholdPercent: 85,
  imageGCLowThresholdPercent: 80,
  volumeStatsAggPeriod: '1m0s',
  cgroupsPerQOS: true,
  cgroupDriver: 'cgroupfs',
  cpuManagerPolicy: 'none',
  cpuManagerReconcilePeriod: '10s',
  memoryManagerPolicy: 'None',
  topologyManagerPolicy: 'none',
  topologyManagerScope: 'container',
  runtimeRequestTimeout: '2m0s',
  hairpinMode: 'promiscuous-bridge',
  maxPods: 110,
  podPidsLimit: -1,
  resolvConf: '/etc/resolv.conf',
  cpuCFSQuota: true,
  cpuCFSQuotaPeriod: '100ms',
  nodeStatusMaxImages: 50,
  maxOpenFiles: 1_000_000,
  contentType: 'application/vnd.kubernetes.protobuf',
  kubeAPIQPS: 50,
  kubeAPIBurst: 100,
  serializeImagePulls: true,
  evictionHard: hardDefaults,
  evictionPressureTransitionPeriod: '5m0s',
  mergeDefaultEvictionSettings: false,
  enableControllerAttachDetach: true,
  makeIPTablesUtilChains: true,
  iptablesMasqueradeBit: 14,
  iptablesDropBit: 15,
  // Upstream defaults to true. Nodes with swap have worked without this field since Coxswain 1.36.0, and containers
  // do not use swap.
  failSwapOn: false,
  memorySwap: {},
  containerLogMaxSize: '10Mi',
  containerLogMaxFiles: 5,
  containerLogMaxWorkers: 1,
  containerLogMonitorInterval: '10s',
  configMapAndSecretChangeDetectionStrategy: 'Watch',
  enforceNodeAllocatable: ['pods'],
  volumePluginDir: '/usr/libexec/kubernetes/kubelet-plugins/volume/exec/',
  logging: { format: 'text', flushFrequency: '5s', verbosity: 0 },
  enableSystemLogHandler: true,
  enableSystemLogQuery: false,
  shutdownGracePeriod: '0s',
  shutdownGracePeriodCriticalPods: '0s',
  crashLoopBackOff: { maxContainerRestartPeriod: '5m0s' },
  enableProfilingHandler: true,
  enableDebugFlagsHandler: true,
  seccompDefault: false,
  memoryThrottlingFactor: 0.9,
  memoryReservationPolicy: 'None',
  registerNode: true,
  localStorageCapacityIsolation: true,
  containerRuntimeEndpoint: 'unix:///run/containerd/containerd.sock',
  failCgroupV1: false,
  userNamespaces: { idsPerPod: idsPerPodUnit },
};

/** Numeric fields for which 0 means unset. In all other fields, 0 is an explicit value. */
const unsetAtZero = new Set([
  'port',
  'registryBurst',
  'eventBurst',
  'nodeLeaseDurationSeconds',
  'maxPods',
  'maxOpenFiles',
  'kubeAPIBurst',
]);

/** Applies defaults to missing fields, and to the empty strings and zero durations that kubeadm writes. */
export function withDefaults(fields: JsonObject): JsonObject {
  const { nodeStatusUpdateFrequency, maxParallelImagePulls, evictionHard, mergeDefaultEvictionSettings } = fields;
  const complete = fill(fields, {
    ...configDefaults,
    // As upstream, the report frequency follows an explicitly set update frequency.
    ...(isUnset('nodeStatusUpdateFrequency', nodeStatusUpdateFrequency)
      ? {}
      : { nodeStatusReportFrequency: nodeStatusUpdateFrequency }),
    serializeImagePulls: typeof maxParallelImagePulls !== 'number' || maxParallelImagePulls < 2,
  });
  // Signals missing from the list are not monitored, unless the defaults are merged in.
  return isJsonObject(evictionHard) && mergeDefaultEvictionSettings !== true ? { ...complete, evictionHard } : complete;
}

function fill(fields: JsonObject, defaults: JsonObject): JsonObject {
  const complete = new Map(Object.entries(fields).filter(([, value]) => value !== null && value !== undefined));
  for (const [name, value] of Object.entries(defaults)) {
    const current = complete.get(name);
    if (isJsonObject(current) && isJsonObject(value)) complete.set(name, fill(current, value));
    else if (value !== undefined && isUnset(name, current)) complete.set(name, value);
  }
  return Object.fromEntries(complete);
}

function isUnset(name: string, value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === '') return true;
  return value === 0 ? unsetAtZero.has(name) : typeof value === 'string' && readDuration(value) === 0n;
}
