import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { readDuration } from '../../base/duration.ts';
import { isKubeletGate } from './kubelet-features.ts';

/**
 * How this kubelet handles a field of KubeletConfiguration that it does not fully support.
 *
 * - `only`: any other value is rejected at startup with this message.
 * - `unneeded`: the field has no effect, and nothing depends on it. A non-default value is logged.
 */
export type FieldRule =
  | { readonly only: readonly JsonValue[]; readonly instead: string }
  | { readonly unneeded: JsonValue; readonly why: string };

const only = (instead: string, ...values: readonly JsonValue[]): FieldRule => ({ only: values, instead });
const unneeded = (byDefault: JsonValue, why: string): FieldRule => ({ unneeded: byDefault, why });

/** ML-DSA is missing, because pkg/base/pki does not generate such keys. */
const keyAlgorithms = ['ECDSA-P256', 'ECDSA-P384', 'RSA-2048', 'RSA-3072', 'RSA-4096'];
const keyAlgorithm = only(`use one of ${keyAlgorithms.join(', ')}`, ...keyAlgorithms);

const noRate = 'this kubelet sends few requests and does not rate-limit them';
const noUrl = 'static pods come from staticPodPath only';
const noRules = 'kube-proxy uses its own mark bits';

/** All other fields are supported. An empty value (0, "", "0s", [], {}) is the default of any field. */
export const fieldRules: Readonly<Record<string, FieldRule>> = {
  syncFrequency: unneeded('1m', 'changes are applied immediately; unchanged pods are checked every minute'),
  httpCheckFrequency: unneeded('20s', noUrl),
  staticPodURL: only(noUrl),
  staticPodURLHeader: unneeded({}, noUrl),
  tlsCurvePreferences: only('leave it unset: OpenSSL chooses the curve'),
  clientCertificateKeyAlgorithm: keyAlgorithm,
  serverCertificateKeyAlgorithm: keyAlgorithm,
  registryPullQPS: unneeded(5, 'maxParallelImagePulls limits the pulls'),
  registryBurst: unneeded(10, 'maxParallelImagePulls limits the pulls'),
  eventRecordQPS: unneeded(50, noRate),
  eventBurst: unneeded(100, noRate),
  enableContentionProfiling: unneeded(false, 'HTTP profiling is not supported'),
  oomScoreAdj: unneeded(-999, "set OOMScoreAdjust in the kubelet's systemd unit instead"),
  streamingConnectionIdleTimeout: unneeded('4h', "the runtime's streaming server closes idle connections"),
  kubeletCgroups: unneeded('', "the kubelet stays in its supervisor's cgroup"),
  systemCgroups: unneeded('', 'processes outside of pods stay in their cgroups'),
  cgroupRoot: unneeded('/', 'pod cgroups are always under /kubepods'),
  cgroupDriver: only('use cgroupfs or systemd', 'cgroupfs', 'systemd'),
  cpuManagerPolicy: only('use none or static', 'none', 'static'),
  memoryManagerPolicy: only('use None or Static', 'None', 'Static'),
  topologyManagerPolicy: only(
    'use none, best-effort, restricted or single-numa-node',
    'none',
    'best-effort',
    'restricted',
    'single-numa-node',
  ),
  topologyManagerScope: only('use container or pod', 'container', 'pod'),
  qosReserved: only('it requires the QOSReserved feature gate, which is not supported'),
  runtimeRequestTimeout: unneeded('2m', 'each runtime call has its own timeout'),
  hairpinMode: unneeded('promiscuous-bridge', 'the CNI plugin sets it'),
  podCIDR: unneeded('', 'the CNI plugin manages the pod CIDR'),
  runOnce: only('leave it false', false),
  cpuCFSQuotaPeriod: unneeded('100ms', 'CPU limits are enforced over periods of 100 ms'),
  maxOpenFiles: unneeded(1_000_000, "set LimitNOFILE in the kubelet's systemd unit instead"),
  contentType: unneeded('application/vnd.kubernetes.protobuf', 'the kubelet always uses JSON'),
  kubeAPIQPS: unneeded(50, noRate),
  kubeAPIBurst: unneeded(100, noRate),
  enableControllerAttachDetach: unneeded(true, 'the controller manager always attaches volumes'),
  iptablesMasqueradeBit: unneeded(14, noRules),
  iptablesDropBit: unneeded(15, noRules),
  memorySwap: only('use NoSwap or LimitedSwap', { swapBehavior: 'NoSwap' }, { swapBehavior: 'LimitedSwap' }),
  containerLogMaxWorkers: unneeded(1, 'logs are rotated sequentially'),
  configMapAndSecretChangeDetectionStrategy: unneeded('Watch', 'changed objects reach running pods within a second'),
  showHiddenMetricsForVersion: unneeded('', 'no metric is hidden'),
  systemReservedCgroup: unneeded('', 'enforceNodeAllocatable limits pods only'),
  kubeReservedCgroup: unneeded('', 'enforceNodeAllocatable limits pods only'),
  enforceNodeAllocatable: only('only the pods limit can be enforced', ['pods'], ['none']),
  volumePluginDir: unneeded(
    '/usr/libexec/kubernetes/kubelet-plugins/volume/exec/',
    'flexVolumes are not supported; use a CSI driver',
  ),
  kernelMemcgNotification: unneeded(false, 'the memory is checked every 10 s'),
  logging: unneeded({ format: 'text', flushFrequency: '5s' }, 'use the --v flag; logs are always JSON lines'),
  enableProfilingHandler: unneeded(true, 'HTTP profiling is not supported'),
  enableDebugFlagsHandler: unneeded(true, 'use the flag --v'),
  tracing: unneeded({}, 'tracing is not supported'),
};

/** Go's zero values, which kubeadm writes for every field that was not set. */
function isEmpty(value: JsonValue | undefined): boolean {
  if (value === undefined || value === null || value === '' || value === 0) return true;
  if (typeof value === 'string') return readDuration(value) === 0n;
  return (
    typeof value === 'object' && Object.values(value).every((item) => isEmpty(item as JsonValue) || item === false)
  );
}

/** Compares semantically: 1m equals 1m0s, and objects that differ only in empty fields are equal. */
function isSame(value: JsonValue | undefined, other: JsonValue | undefined): boolean {
  if (isEmpty(value)) return true;
  if (isJsonObject(value) && isJsonObject(other))
    return Object.entries(value).every(([name, item]) => isSame(item, other[name]));
  if (Array.isArray(value) && Array.isArray(other))
    return value.length === other.length && value.every((item: JsonValue, index) => isSame(item, other[index]));
  return meaningOf(value) === meaningOf(other);
}

/** Converts a duration to nanoseconds, and returns other values unchanged. */
function meaningOf(value: JsonValue | undefined): unknown {
  const read = typeof value === 'string' ? readDuration(value) : value;
  return typeof read === 'bigint' ? read : value;
}

/** Returns why a field's value is rejected, or undefined. */
export function unsupportedFieldError(name: string, value: JsonValue | undefined): string | undefined {
  const rule = fieldRules[name];
  if (rule === undefined || !('only' in rule)) return undefined;
  if (isEmpty(value) || rule.only.some((allowed) => isSame(value, allowed))) return undefined;
  return `${JSON.stringify(value)} is not supported by this kubelet; ${rule.instead}`;
}

/** Returns the fields that have a non-default value but no effect. */
export function fieldsWithoutEffect(fields: JsonObject): readonly { readonly field: string; readonly why: string }[] {
  return Object.entries(fields).flatMap(([field, value]) => {
    const rule = fieldRules[field];
    const ignoredGates =
      field === 'featureGates' ? Object.keys(value ?? {}).filter((name) => !isKubeletGate(name)) : [];
    if (ignoredGates.length > 0) return [{ field, why: `this kubelet does not check ${ignoredGates.join(', ')}` }];
    if (rule === undefined || !('unneeded' in rule) || isSame(value, rule.unneeded)) return [];
    return [{ field, why: rule.why }];
  });
}
