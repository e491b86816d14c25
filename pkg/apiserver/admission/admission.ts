import type { AdmissionPlugin } from '../contracts/admission-plugin.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import type { AdmissionSettings } from './admission-config.ts';
import { alwaysAdmit, alwaysDeny, inactivePlugins } from './always.ts';
import { nodeDeclaredFeatureValidator, podResizeValidator, podTopologyLabels } from './bound-pods.ts';
import { certificatePlugins } from './certificates.ts';
import { eventRateLimit } from './event-rate-limit.ts';
import { LimitRanger } from './limit-ranger.ts';
import { namespaceAutoProvision, namespaceExists } from './namespace-existence.ts';
import { NamespaceLifecycle } from './namespace-lifecycle.ts';
import { NodeRestriction } from './node-restriction.ts';
import { OwnerReferencesPermissionEnforcement } from './owner-references.ts';
import { alwaysPullImages, defaultTolerationSeconds, taintNodesByCondition } from './pod-defaults.ts';
import { limitPodHardAntiAffinityTopology, podNodeSelector } from './pod-placement.ts';
import { PodSecurity } from './pod-security.ts';
import { extendedResourceToleration, podTolerationRestriction } from './pod-tolerations.ts';
import { PriorityPlugin } from './priority.ts';
import { ResourceQuotaPlugin } from './resource-quota.ts';
import { runtimeClassPlugin } from './runtime-class.ts';
import { ServiceAccountPlugin } from './service-account.ts';
import { denyServiceExternalIps } from './service-external-ips.ts';
import {
  defaultIngressClass,
  defaultStorageClass,
  persistentVolumeClaimResize,
  storageObjectInUseProtection,
} from './storage-defaults.ts';

export interface AdmissionConfig {
  /** --enable-admission-plugins: in addition to the default ones. */
  readonly enable: readonly string[];
  /** --disable-admission-plugins */
  readonly disable: readonly string[];
  /** --default-not-ready-toleration-seconds */
  readonly notReadySeconds: number;
  /** --default-unreachable-toleration-seconds */
  readonly unreachableSeconds: number;
  /** --admission-control-config-file */
  readonly settings?: AdmissionSettings;
}

/**
 * All plugin names in execution order; `*` marks those enabled by default. Default plugins that are not implemented are
 * logged at startup.
 */
const order = [
  'AlwaysAdmit',
  'NamespaceAutoProvision',
  'NamespaceLifecycle*',
  'NamespaceExists',
  'LimitPodHardAntiAffinityTopology',
  'LimitRanger*',
  'ServiceAccount*',
  'NodeRestriction',
  'TaintNodesByCondition*',
  'AlwaysPullImages',
  'ImagePolicyWebhook',
  'PodSecurity*',
  'PodNodeSelector',
  'Priority*',
  'DefaultTolerationSeconds*',
  'PodTolerationRestriction',
  'EventRateLimit',
  'ExtendedResourceToleration',
  'DefaultStorageClass*',
  'StorageObjectInUseProtection*',
  'PodGroupProtection*',
  'OwnerReferencesPermissionEnforcement',
  'PersistentVolumeClaimResize*',
  'RuntimeClass*',
  'CertificateApproval*',
  'CertificateSigning*',
  'ClusterTrustBundleAttest*',
  'CertificateSubjectRestriction*',
  'DefaultIngressClass*',
  'DenyServiceExternalIPs',
  'PodTopologyLabels*',
  'PodGroupWorkloadExists*',
  'NodeDeclaredFeatureValidator*',
  'JobValidation*',
  'PodResizeValidator*',
  'MutatingAdmissionPolicy*',
  'MutatingAdmissionWebhook*',
  'ValidatingAdmissionPolicy*',
  'ValidatingAdmissionWebhook*',
  'ResourceQuota*',
  'AlwaysDeny',
].map((text) => ({ name: text.replace('*', ''), default: text.endsWith('*') }));

export function admissionPluginHelp(): string {
  const defaults = order.filter((row) => row.default).map(({ name }) => name);
  const all = order.map(({ name }) => name).sort();
  return `The default enabled ones are (${defaults.join(', ')}). All plugins: ${all.join(', ')}.`;
}

const gatedPlugins = [
  { plugin: 'MutatingAdmissionPolicy', gate: 'MutatingAdmissionPolicy' },
  { plugin: 'NodeDeclaredFeatureValidator', gate: 'NodeDeclaredFeatures' },
  { plugin: 'PodTopologyLabels', gate: 'PodTopologyLabelsAdmission' },
] as const;

/**
 * Returns the enabled plugins in running order. Throws on an unknown name, and when a plugin is enabled by name that
 * upstream has and this server does not: an administrator must not rely on a check that never runs.
 */
export function buildAdmission(
  config: AdmissionConfig,
  parts: {
    readonly authorizer: Authorizer;
    readonly escalationGuard?: AdmissionPlugin;
    readonly paramAuthorization?: AdmissionPlugin;
    readonly dynamic?: readonly AdmissionPlugin[];
  },
  deps: ServerDeps,
): readonly AdmissionPlugin[] {
  const built = new Map(
    [...allPlugins(config, parts.authorizer, deps), ...(parts.dynamic ?? [])].map((plugin) => [plugin.name, plugin]),
  );
  checkNames(config, built);
  const wanted = order
    .filter((row) => (row.default || config.enable.includes(row.name)) && !config.disable.includes(row.name))
    .map((row) => row.name)
    .filter((name) => gatedPlugins.every(({ plugin, gate }) => plugin !== name || deps.features.enabled(gate)))
    .filter((name) => name !== 'PodResizeValidator' || deps.features.atLeast('1.36'));
  const missing = wanted.filter((name) => !built.has(name));
  if (missing.length > 0) deps.logger.info({ missing }, 'default admission plugins are not implemented');
  const plugins = wanted.flatMap((name) => built.get(name) ?? []);
  return [
    ...(parts.paramAuthorization === undefined ? [] : [parts.paramAuthorization]),
    ...plugins,
    ...(parts.escalationGuard === undefined ? [] : [parts.escalationGuard]),
  ];
}

/** Throws for a plugin that does not exist, or that is both enabled and disabled. */
export function checkPluginNames({ enable, disable }: Pick<AdmissionConfig, 'enable' | 'disable'>): void {
  for (const [flag, names] of [
    ['enable', enable],
    ['disable', disable],
  ] as const) {
    const unknown = names.find((name) => !order.some((row) => row.name === name));
    if (unknown !== undefined) throw new Error(`${flag}-admission-plugins plugin "${unknown}" is unknown`);
  }
  const both = enable.filter((name) => disable.includes(name));
  if (both.length > 0)
    throw new Error(
      `[${[...new Set(both)].sort().join(' ')}] in enable-admission-plugins and disable-admission-plugins overlapped`,
    );
}

function checkNames({ enable, disable, settings }: AdmissionConfig, built: ReadonlyMap<string, AdmissionPlugin>): void {
  checkPluginNames({ enable, disable });
  for (const name of enable) {
    if (!built.has(name))
      throw new Error(`admission plugin ${name} is not supported; remove it from --enable-admission-plugins`);
  }
  if (enable.includes('EventRateLimit') && settings?.eventLimits === undefined)
    throw new Error(
      'admission plugin EventRateLimit needs its limits: give them in the file of --admission-control-config-file',
    );
}

function allPlugins(config: AdmissionConfig, authorizer: Authorizer, deps: ServerDeps): readonly AdmissionPlugin[] {
  const settings = config.settings ?? {};
  return [
    alwaysAdmit,
    alwaysDeny,
    ...inactivePlugins,
    namespaceAutoProvision(deps),
    namespaceExists(deps),
    limitPodHardAntiAffinityTopology,
    podNodeSelector(settings.nodeSelectors ?? {}, deps),
    podTolerationRestriction(settings.tolerations ?? { default: [], whitelist: [] }, deps),
    eventRateLimit(settings.eventLimits ?? [], deps.clock),
    extendedResourceToleration,
    new OwnerReferencesPermissionEnforcement(authorizer, deps),
    denyServiceExternalIps,
    podTopologyLabels(deps),
    nodeDeclaredFeatureValidator(deps),
    podResizeValidator(deps),
    new NamespaceLifecycle(deps),
    new LimitRanger(deps),
    new ServiceAccountPlugin(deps),
    new NodeRestriction(authorizer, deps),
    taintNodesByCondition,
    alwaysPullImages,
    new PodSecurity(deps, settings.podSecurity),
    new PriorityPlugin(deps),
    defaultTolerationSeconds(config),
    defaultStorageClass(deps),
    storageObjectInUseProtection,
    persistentVolumeClaimResize(deps),
    runtimeClassPlugin(deps),
    ...certificatePlugins(authorizer),
    defaultIngressClass(deps),
    new ResourceQuotaPlugin(deps, settings.limitedResources),
  ];
}
