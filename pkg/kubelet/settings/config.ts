import { idsPerPodUnit } from '../../api/componentconfig/kubelet-defaults.ts';
import type { Features } from '../../api/features/features.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { formatGoDurationMs, parseDurationMs } from '../../base/duration.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { tlsLimits, type TlsLimits } from '../../base/crypto/tls-limits.ts';
import type { KeyAlgorithm } from '../../base/x509/algorithms.ts';
import type { Taint } from '../../generated/types/core-v1.ts';
import { configFieldTypes } from '../../api/componentconfig/kubelet-fields.ts';
import { withDefaults } from './config-defaults.ts';
import { unsupportedFieldError } from './config-fields.ts';
import { kubeletFeatures } from './kubelet-features.ts';
import { memoryQosSettings } from './memory-qos-settings.ts';
import type { MemoryQos } from '../pod/memory-qos.ts';
import type { VerificationRules } from '../images/pull-records.ts';
import { invalidField } from '../contracts/kubelet-error.ts';
import { parseThresholds, type Threshold } from '../node/thresholds.ts';
import { crashBackoffMaxMs } from '../pod/crash-backoff.ts';
import { type PinningSettings, pinningSettings } from '../pinning/pinning-settings.ts';
import { type ShutdownStep, shutdownSteps } from '../shutdown/grace-periods.ts';
import { defaultSysctlsSetting, sysctlPatterns } from '../pod/sysctls.ts';

/** The settings of a kubelet: KubeletConfiguration `kubelet.config.k8s.io/v1beta1` with all defaults, in our units. */
export interface KubeletSettings {
  readonly staticPodPath: string;
  readonly podLogsDir: string;
  readonly fileCheckMs: number;
  readonly enableServer: boolean;
  /** Whether the server runs commands in containers and shows their logs. */
  readonly debuggingHandlers: boolean;
  /** Whether to serve the node's logs. */
  readonly logHandler: boolean;
  /** Whether node logs can be queried by service name. */
  readonly logQuery: boolean;
  readonly tlsLimits: TlsLimits;
  readonly address: string;
  readonly port: number;
  /** The unauthenticated read-only port, or 0 to disable it. */
  readonly readOnlyPort: number;
  readonly healthzPort: number;
  readonly healthzBindAddress: string;
  readonly tlsCertFile: string;
  readonly tlsPrivateKeyFile: string;
  readonly rotateCertificates: boolean;
  /** Whether to request the serving certificate from the cluster. */
  readonly serverTlsBootstrap: boolean;
  readonly clientKeyAlgorithm: KeyAlgorithm;
  readonly serverKeyAlgorithm: KeyAlgorithm;
  readonly clientCaFile: string;
  readonly anonymousAuth: boolean;
  readonly webhookAuth: boolean;
  readonly webhookAuthTtlMs: number;
  readonly authorizationMode: 'AlwaysAllow' | 'Webhook';
  readonly authorizedTtlMs: number;
  readonly unauthorizedTtlMs: number;
  readonly clusterDomain: string;
  readonly clusterDns: readonly string[];
  readonly resolvConf: string;
  readonly nodeStatusUpdateMs: number;
  readonly nodeStatusReportMs: number;
  readonly leaseSeconds: number;
  readonly maxPods: number;
  readonly podPidsLimit: number;
  readonly cpuCfsQuota: boolean;
  /** Whether an out-of-memory condition kills one process of a container instead of all; always true with cgroup v1. */
  readonly singleProcessOomKill: boolean;
  readonly imageGcHighPercent: number;
  readonly imageGcLowPercent: number;
  readonly imageMinimumGcAgeMs: number;
  /** Infinity: unused images are kept until the disk is full. */
  readonly imageMaximumGcAgeMs: number;
  readonly nodeStatusMaxImages: number;
  readonly volumeStatsMs: number;
  /** Infinity: no limit. */
  readonly parallelImagePulls: number;
  readonly containerLogMaxBytes: number;
  readonly containerLogMaxFiles: number;
  readonly containerLogCheckMs: number;
  /** CPU, memory and topology manager settings. */
  readonly pinning: PinningSettings;
  readonly systemReserved: Readonly<Record<string, string>>;
  readonly kubeReserved: Readonly<Record<string, string>>;
  /** Whether node allocatable is enforced on all pods together. */
  readonly limitPods: boolean;
  readonly podsPerCore: number;
  readonly hardThresholds: readonly Threshold[];
  readonly softThresholds: readonly Threshold[];
  /** The maximum grace period for soft evictions. Infinity means that each pod uses its own. */
  readonly evictionGraceSecondsMax: number;
  readonly pressureTransitionMs: number;
  /** The stages of graceful node shutdown. Empty if it is disabled. */
  readonly shutdownSteps: readonly ShutdownStep[];
  readonly registerNode: boolean;
  readonly registerWithTaints: readonly Taint[];
  readonly providerId: string;
  readonly containerRuntimeEndpoint: string;
  readonly seccompDefault: boolean;
  readonly restartDelayMsMax: number;
  readonly localStorageLimits: boolean;
  /** Whether sysctls must already have the expected values. */
  readonly protectKernelDefaults: boolean;
  readonly makeIptablesChains: boolean;
  readonly failCgroupV1: boolean;
  /** False: the kubelet creates no cgroups, and enforces no limits. */
  readonly cgroupsPerQos: boolean;
  readonly features: Features;
  /** Undefined if the feature gate is disabled. Needs cgroup v2. */
  readonly memoryQos: MemoryQos | undefined;
  /** Whether the kubelet fails to start on a host with swap. */
  readonly failSwapOn: boolean;
  /** Whether containers can use swap. */
  readonly limitedSwap: boolean;
  /** The number of user IDs in each pod's user namespace. */
  readonly idsPerPod: number;
  /** Which cached images require verification of the pod's credentials. */
  readonly imageVerification: VerificationRules;
  /** Names, or prefixes that end in *. */
  readonly allowedUnsafeSysctls: readonly string[];
  readonly defaultPodSysctls: Readonly<Record<string, string>>;
  /** The configuration with all defaults, as /configz shows it. */
  readonly source: JsonObject;
}

/**
 * Validates the settings. Unknown fields, wrong types and unsupported values throw instead of being ignored. The fields
 * `ofFlags` are applied after the defaults, so a flag can set a zero or empty value.
 */
export function settingsFrom(
  source: JsonObject,
  version: KubernetesVersion,
  ofFlags: JsonObject = {},
): KubeletSettings {
  const { apiVersion, kind, ...fields } = source;
  if (apiVersion !== undefined && apiVersion !== 'kubelet.config.k8s.io/v1beta1')
    throw invalidField('apiVersion', `${JSON.stringify(apiVersion)} is not kubelet.config.k8s.io/v1beta1`);
  if (kind !== undefined && kind !== 'KubeletConfiguration')
    throw invalidField('kind', `${JSON.stringify(kind)} is not KubeletConfiguration`);
  for (const [name, value] of Object.entries({ ...fields, ...ofFlags })) {
    checkType(name, value);
    const rejection = unsupportedFieldError(name, value);
    if (rejection !== undefined) throw invalidField(name, rejection);
  }
  const features = kubeletFeatures(new Reader({ ...fields, ...ofFlags }).map('featureGates'), version);
  // Upstream refuses cgroup v1 by default since 1.35.
  const given = features.atLeast('1.35') ? fields : { failCgroupV1: false, ...fields };
  const ofFile = features.atLeast('1.37') ? withoutDefaultThrottling(given) : withDefaults(given);
  const { authentication = {}, authorization = {} } = ofFlags;
  // A flag sets one member of these two fields, and replaces any other field.
  const access = { authentication: ofFile['authentication'], authorization: ofFile['authorization'] };
  for (const [name, value] of Object.entries(access)) checkType(name, value);
  const complete: JsonObject = { ...ofFile, ...ofFlags, ...applyMergePatch(access, { authentication, authorization }) };
  const read = new Reader(complete);
  const factor = read.at('memoryThrottlingFactor') as number | undefined;
  return {
    ...build(read),
    memoryQos: memoryQosSettings(factor, read.text('memoryReservationPolicy'), features),
    defaultPodSysctls: defaultSysctlsSetting(read.map('defaultPodSysctls'), features),
    features,
    source: { apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...complete },
  };
}

/** From 1.37 on, MemoryQoS is on by default, and throttles containers only if the factor is set. It has no default. */
function withoutDefaultThrottling(fields: JsonObject): JsonObject {
  const { memoryThrottlingFactor: _, ...complete } = withDefaults(fields);
  const given = new Reader(fields).at('memoryThrottlingFactor');
  return given === undefined ? complete : { ...complete, memoryThrottlingFactor: given };
}

type Shape = 'string' | 'number' | 'boolean' | 'list' | 'object' | { readonly [field: string]: Shape };

/** The nested fields of object-valued fields. */
const shapes: Readonly<Record<string, Shape>> = {
  authentication: {
    x509: { clientCAFile: 'string' },
    webhook: { enabled: 'boolean', cacheTTL: 'string' },
    anonymous: { enabled: 'boolean' },
  },
  authorization: { mode: 'string', webhook: { cacheAuthorizedTTL: 'string', cacheUnauthorizedTTL: 'string' } },
  crashLoopBackOff: { maxContainerRestartPeriod: 'string' },
  memorySwap: { swapBehavior: 'string' },
  userNamespaces: { idsPerPod: 'number' },
};

function checkType(name: string, value: JsonValue | undefined, shape?: Shape): void {
  const type = shape ?? [shapes, configFieldTypes].find((table) => Object.hasOwn(table, name))?.[name];
  if (type === undefined) throw invalidField(name, 'unknown field');
  if (value === undefined || value === null) return;
  const isObject = isJsonObject(value);
  const fits =
    type === 'object' || typeof type === 'object'
      ? isObject
      : type === 'list'
        ? Array.isArray(value)
        : typeof value === type;
  if (!fits)
    throw invalidField(name, `expected ${typeof type === 'object' ? 'object' : type}, got ${JSON.stringify(value)}`);
  if (typeof type !== 'object' || !isObject) return;
  for (const [member, inner] of Object.entries(value)) {
    const known = Object.hasOwn(type, member) ? type[member] : undefined;
    if (known === undefined) throw invalidField(`${name}.${member}`, 'unknown field');
    checkType(`${name}.${member}`, inner, known);
  }
}

/** Reads fields that have passed `checkType`. A field without a value or default is '', 0, false or empty. */
class Reader {
  readonly #fields: JsonObject;
  constructor(fields: JsonObject) {
    this.#fields = fields;
  }
  at(...path: readonly string[]): JsonValue | undefined {
    let value: JsonValue | undefined = this.#fields;
    for (const name of path) value = isJsonObject(value) ? value[name] : undefined;
    return value ?? undefined;
  }
  text(...path: readonly string[]): string {
    const value = this.at(...path);
    return typeof value === 'string' ? value : '';
  }
  number(...path: readonly string[]): number {
    const value = this.at(...path);
    return typeof value === 'number' ? value : 0;
  }
  flag(...path: readonly string[]): boolean {
    return this.at(...path) === true;
  }
  durationMs(...path: readonly string[]): number {
    const text = this.text(...path);
    let ms: number;
    try {
      ms = text === '' ? 0 : parseDurationMs(text);
    } catch (err) {
      throw invalidField(path.join('.'), errorMessage(err));
    }
    if (ms < 0) throw invalidField(path.join('.'), `must not be negative, got ${JSON.stringify(text)}`);
    return ms;
  }
  list(...path: readonly string[]): readonly string[] {
    const value = this.at(...path);
    return Array.isArray(value) ? value.map(String) : [];
  }
  map(...path: readonly string[]): Readonly<Record<string, string>> {
    const value = this.at(...path);
    return isJsonObject(value)
      ? Object.fromEntries(Object.entries(value).map(([key, text]) => [key, String(text)]))
      : {};
  }
}

const reservable = ['cpu', 'memory', 'ephemeral-storage', 'pid'];

/** Throws if a resource cannot be reserved or its amount is not a quantity. */
function reservation(read: Reader, field: string): Readonly<Record<string, string>> {
  const amounts = read.map(field);
  for (const [resource, quantity] of Object.entries(amounts)) {
    if (!reservable.includes(resource))
      throw invalidField(field, `cannot reserve ${JSON.stringify(resource)} resource`);
    if (amount(field, quantity) < 0)
      throw invalidField(field, `resource quantity for "${resource}" cannot be negative: ${quantity}`);
  }
  return amounts;
}

/** Explicitly reserved CPUs override the reserved amounts. */
function reservations(read: Reader): Pick<KubeletSettings, 'pinning' | 'systemReserved' | 'kubeReserved'> {
  const reservedMemory = read.at('reservedMemory');
  const pinning = pinningSettings({
    cpuManagerPolicy: read.text('cpuManagerPolicy'),
    cpuManagerPolicyOptions: read.map('cpuManagerPolicyOptions'),
    cpuManagerReconcilePeriodMs: read.durationMs('cpuManagerReconcilePeriod'),
    reservedSystemCPUs: read.text('reservedSystemCPUs'),
    memoryManagerPolicy: read.text('memoryManagerPolicy'),
    reservedMemory: Array.isArray(reservedMemory) ? (reservedMemory as readonly JsonValue[]) : [],
    topologyManagerPolicy: read.text('topologyManagerPolicy'),
    topologyManagerPolicyOptions: read.map('topologyManagerPolicyOptions'),
    topologyManagerScope: read.text('topologyManagerScope'),
  });
  const [systemReserved, kubeReserved] = [reservation(read, 'systemReserved'), reservation(read, 'kubeReserved')];
  const { length: count } = pinning.reservedCpus;
  if (count === 0) return { pinning, systemReserved, kubeReserved };
  for (const field of ['systemReservedCgroup', 'kubeReservedCgroup'])
    if (read.text(field) !== '') throw invalidField('reservedSystemCPUs', `cannot be used with ${field}`);
  const { cpu: _, ...others } = kubeReserved;
  return { pinning, systemReserved: { ...systemReserved, cpu: String(count) }, kubeReserved: others };
}

function pressureSettings(
  read: Reader,
): Pick<KubeletSettings, 'hardThresholds' | 'softThresholds' | 'pressureTransitionMs' | 'evictionGraceSecondsMax'> {
  const graceSecondsMax = read.number('evictionMaxPodGracePeriod');
  const { hard, soft } = parseThresholds({
    evictionHard: read.map('evictionHard'),
    evictionSoft: read.map('evictionSoft'),
    evictionSoftGracePeriod: read.map('evictionSoftGracePeriod'),
    evictionMinimumReclaim: read.map('evictionMinimumReclaim'),
  });
  return {
    evictionGraceSecondsMax: graceSecondsMax < 0 ? Infinity : graceSecondsMax,
    hardThresholds: limitsPods(read) ? [...hard, ...forAllPods(hard)] : hard,
    softThresholds: soft,
    pressureTransitionMs: read.durationMs('evictionPressureTransitionPeriod'),
  };
}

/** The threshold also applies to allocatable memory, which all pods share. */
function forAllPods(hard: readonly Threshold[]): readonly Threshold[] {
  return hard
    .filter(({ signal }) => signal === 'memory.available')
    .map((threshold) => ({ ...threshold, signal: 'allocatableMemory.available' }));
}

function limitsPods(read: Reader): boolean {
  return read.list('enforceNodeAllocatable').includes('pods');
}

function imageSettings(
  read: Reader,
): Pick<
  KubeletSettings,
  'imageGcHighPercent' | 'imageGcLowPercent' | 'imageMinimumGcAgeMs' | 'imageMaximumGcAgeMs' | 'parallelImagePulls'
> {
  const [high, low] = [read.number('imageGCHighThresholdPercent'), read.number('imageGCLowThresholdPercent')];
  if (low >= high)
    throw invalidField('imageGCLowThresholdPercent', `${low} must be less than imageGCHighThresholdPercent ${high}`);
  const isSerial = read.flag('serializeImagePulls');
  const unlimited = isSerial ? 1 : Infinity;
  const parallel = read.at('maxParallelImagePulls') === undefined ? unlimited : read.number('maxParallelImagePulls');
  if (parallel < 1) throw invalidField('maxParallelImagePulls', `${parallel} must be a positive number`);
  if (isSerial && parallel > 1)
    throw invalidField('maxParallelImagePulls', 'cannot be larger than 1 unless serializeImagePulls is false');
  const maximumAgeMs = read.durationMs('imageMaximumGCAge');
  const minimumAgeMs = read.durationMs('imageMinimumGCAge');
  if (maximumAgeMs > 0 && maximumAgeMs <= minimumAgeMs)
    throw invalidField('imageMaximumGCAge', 'must be greater than imageMinimumGCAge');
  return {
    imageGcHighPercent: high,
    imageGcLowPercent: low,
    imageMinimumGcAgeMs: minimumAgeMs,
    imageMaximumGcAgeMs: maximumAgeMs === 0 ? Infinity : maximumAgeMs,
    parallelImagePulls: parallel,
  };
}

const verificationPolicies = [
  'NeverVerify',
  'NeverVerifyPreloadedImages',
  'NeverVerifyAllowlistedImages',
  'AlwaysVerify',
];

function imageVerification(read: Reader): VerificationRules {
  const policy = read.text('imagePullCredentialsVerificationPolicy');
  if (!verificationPolicies.includes(policy))
    throw invalidField(
      'imagePullCredentialsVerificationPolicy',
      `${JSON.stringify(policy)} is not one of ${verificationPolicies.join(', ')}`,
    );
  const allowed = read.list('preloadedImagesVerificationAllowlist');
  if (allowed.length > 0 && policy !== 'NeverVerifyAllowlistedImages')
    throw invalidField('preloadedImagesVerificationAllowlist', 'requires the NeverVerifyAllowlistedImages policy');
  for (const name of allowed)
    if (!/^[^\s*@]+(\/\*)?$/.test(name) || /:[^/]*$/.test(name))
      throw invalidField(
        'preloadedImagesVerificationAllowlist',
        `${JSON.stringify(name)} must be an image name without tag or digest, or a prefix that ends in /*`,
      );
  return { policy, allowed };
}

function serverTls(read: Reader): TlsLimits {
  const version = read.text('tlsMinVersion');
  const limits = (field: string, suites: readonly string[]): TlsLimits => {
    try {
      return tlsLimits(version === '' ? undefined : version, suites);
    } catch (err) {
      throw invalidField(field, errorMessage(err));
    }
  };
  limits('tlsMinVersion', []);
  return limits('tlsCipherSuites', read.list('tlsCipherSuites'));
}

/** Returns the longest delay before a crashed container starts again. */
function restartDelayMsMax(read: Reader): number {
  const ms = read.durationMs('crashLoopBackOff', 'maxContainerRestartPeriod');
  if (ms < 1000 || ms > crashBackoffMaxMs)
    throw invalidField(
      'crashLoopBackOff.maxContainerRestartPeriod',
      `(got: ${formatGoDurationMs(ms)}) must be set between 1s and 300s`,
    );
  return ms;
}

function idsPerPod(read: Reader): number {
  const ids = read.number('userNamespaces', 'idsPerPod');
  if (ids <= 0 || ids >= 2 ** 32 || ids % idsPerPodUnit !== 0)
    throw invalidField('userNamespaces.idsPerPod', `${ids} must be a multiple of ${idsPerPodUnit} below 2^32`);
  return ids;
}

/** Returns the settings of the kubelet's server. */
function serverSettings(read: Reader) {
  const mode = read.text('authorization', 'mode');
  if (mode !== 'Webhook' && mode !== 'AlwaysAllow')
    throw invalidField('authorization.mode', `${JSON.stringify(mode)} is neither AlwaysAllow nor Webhook`);
  return {
    enableServer: read.flag('enableServer'),
    debuggingHandlers: read.flag('enableDebuggingHandlers'),
    logHandler: read.flag('enableSystemLogHandler'),
    logQuery: read.flag('enableSystemLogQuery'),
    tlsLimits: serverTls(read),
    address: read.text('address'),
    port: read.number('port'),
    readOnlyPort: read.number('readOnlyPort'),
    healthzPort: read.number('healthzPort'),
    healthzBindAddress: read.text('healthzBindAddress'),
    tlsCertFile: read.text('tlsCertFile'),
    tlsPrivateKeyFile: read.text('tlsPrivateKeyFile'),
    rotateCertificates: read.flag('rotateCertificates'),
    serverTlsBootstrap: read.flag('serverTLSBootstrap'),
    clientKeyAlgorithm: (read.text('clientCertificateKeyAlgorithm') || 'ECDSA-P256') as KeyAlgorithm,
    serverKeyAlgorithm: (read.text('serverCertificateKeyAlgorithm') || 'ECDSA-P256') as KeyAlgorithm,
    clientCaFile: read.text('authentication', 'x509', 'clientCAFile'),
    anonymousAuth: read.flag('authentication', 'anonymous', 'enabled'),
    webhookAuth: read.flag('authentication', 'webhook', 'enabled'),
    webhookAuthTtlMs: read.durationMs('authentication', 'webhook', 'cacheTTL'),
    authorizationMode: mode,
    authorizedTtlMs: read.durationMs('authorization', 'webhook', 'cacheAuthorizedTTL'),
    unauthorizedTtlMs: read.durationMs('authorization', 'webhook', 'cacheUnauthorizedTTL'),
  } satisfies Partial<KubeletSettings>;
}

function build(read: Reader): Omit<KubeletSettings, 'source' | 'features' | 'memoryQos' | 'defaultPodSysctls'> {
  const taints = read.at('registerWithTaints');
  const runtime = read.text('containerRuntimeEndpoint');
  if (![runtime, ''].includes(read.text('imageServiceEndpoint')))
    throw invalidField('imageServiceEndpoint', 'a separate endpoint for images is not supported by this kubelet');
  return {
    ...pressureSettings(read),
    ...imageSettings(read),
    shutdownSteps: shutdownSteps({
      shutdownGracePeriodMs: read.durationMs('shutdownGracePeriod'),
      shutdownGracePeriodCriticalPodsMs: read.durationMs('shutdownGracePeriodCriticalPods'),
      shutdownGracePeriodByPodPriority: read.at('shutdownGracePeriodByPodPriority'),
    }),
    limitPods: limitsPods(read),
    podsPerCore: read.number('podsPerCore'),
    restartDelayMsMax: restartDelayMsMax(read),
    localStorageLimits: read.flag('localStorageCapacityIsolation'),
    protectKernelDefaults: read.flag('protectKernelDefaults'),
    makeIptablesChains: read.flag('makeIPTablesUtilChains'),
    failCgroupV1: read.flag('failCgroupV1'),
    cgroupsPerQos: read.flag('cgroupsPerQOS'),
    failSwapOn: read.flag('failSwapOn'),
    limitedSwap: read.text('memorySwap', 'swapBehavior') === 'LimitedSwap',
    idsPerPod: idsPerPod(read),
    staticPodPath: read.text('staticPodPath'),
    podLogsDir: read.text('podLogsDir'),
    fileCheckMs: read.durationMs('fileCheckFrequency'),
    ...serverSettings(read),
    clusterDomain: read.text('clusterDomain'),
    clusterDns: read.list('clusterDNS'),
    resolvConf: read.text('resolvConf'),
    nodeStatusUpdateMs: read.durationMs('nodeStatusUpdateFrequency'),
    nodeStatusReportMs: read.durationMs('nodeStatusReportFrequency'),
    leaseSeconds: read.number('nodeLeaseDurationSeconds'),
    maxPods: read.number('maxPods'),
    podPidsLimit: read.number('podPidsLimit'),
    cpuCfsQuota: read.flag('cpuCFSQuota'),
    singleProcessOomKill: read.flag('singleProcessOOMKill'),
    nodeStatusMaxImages: read.number('nodeStatusMaxImages'),
    volumeStatsMs: read.durationMs('volumeStatsAggPeriod'),
    containerLogMaxBytes: amount('containerLogMaxSize', read.text('containerLogMaxSize')),
    containerLogMaxFiles: read.number('containerLogMaxFiles'),
    containerLogCheckMs: read.durationMs('containerLogMonitorInterval'),
    ...reservations(read),
    registerNode: read.flag('registerNode'),
    registerWithTaints: Array.isArray(taints) ? (taints as readonly Taint[]) : [],
    providerId: read.text('providerID'),
    containerRuntimeEndpoint: runtime,
    seccompDefault: read.flag('seccompDefault'),
    imageVerification: imageVerification(read),
    allowedUnsafeSysctls: sysctlPatterns(read.list('allowedUnsafeSysctls')),
  };
}

function amount(field: string, text: string): number {
  try {
    return Number(quantityToInteger(text));
  } catch (err) {
    throw invalidField(field, errorMessage(err));
  }
}
