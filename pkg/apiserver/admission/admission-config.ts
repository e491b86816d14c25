import type { FieldError } from '../../api/behavior.ts';
import { formatFieldError, invalid, notSupported } from '../../api/field-errors.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue, textsOf } from '../../base/json.ts';
import { CodedError, errorMessage } from '../../base/errors.ts';
import { readUsers, type ClientCredentials } from '../outgoing/kubeconfig.ts';
import type { EventLimit, EventLimitType } from './event-rate-limit.ts';
import type { LimitedResource } from './limited-resources.ts';
import type { LevelsByMode, PodSecurityLevel } from './pod-security-policy.ts';
import type { TolerationRestriction } from './pod-tolerations.ts';
import { configShapeProblem } from './config-shapes.ts';

/** The contents of --admission-control-config-file by plugin. Absent: the defaults of the plugin. */
export interface AdmissionSettings {
  readonly tolerations?: TolerationRestriction;
  readonly nodeSelectors?: Readonly<Record<string, string>>;
  readonly eventLimits?: readonly EventLimit[];
  /** Called only if ImagePolicyWebhook is enabled, so that a prepared configuration may be incomplete. */
  readonly readImagePolicy?: () => Promise<JsonObject>;
  readonly podSecurity?: PodSecuritySettings;
  readonly limitedResources?: readonly LimitedResource[];
  /** The credentials for calling webhooks: by plugin, then by server. */
  readonly webhookUsers?: Readonly<Partial<Record<WebhookPlugin, ReadonlyMap<string, ClientCredentials>>>>;
  readonly manifestDirectories?: ManifestDirectories;
  readonly staticOrders?: Readonly<Partial<Record<WebhookPlugin, StaticOrder>>>;
}

const staticOrders = ['ByName', 'StaticFirst', 'StaticLast'] as const;

/** Where the webhooks from manifest files run among those from the API. */
export type StaticOrder = (typeof staticOrders)[number];

export type WebhookPlugin = 'MutatingAdmissionWebhook' | 'ValidatingAdmissionWebhook';

export type ManifestPlugin = WebhookPlugin | 'MutatingAdmissionPolicy' | 'ValidatingAdmissionPolicy';

/** The `staticManifestsDir` of each plugin. */
export type ManifestDirectories = Readonly<Partial<Record<ManifestPlugin, string>>>;

export interface PodSecuritySettings {
  readonly defaults: LevelsByMode;
  readonly exemptions: {
    readonly usernames: readonly string[];
    readonly runtimeClasses: readonly string[];
    readonly namespaces: readonly string[];
  };
}

export type AdmissionConfigErrorCode = 'unreadable' | 'invalid' | 'notBuilt';

export class AdmissionConfigError extends CodedError<AdmissionConfigErrorCode> {
  override readonly name = 'AdmissionConfigError';
}

interface Reader {
  readonly readText: (path: string) => Promise<string>;
  /** Resolves a path in the file relative to the file's directory. */
  readonly resolve: (directoryOf: string, path: string) => string;
}

const configVersions = ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1'];

const fail = (plugin: string, why: string): never => {
  throw new AdmissionConfigError('invalid', `--admission-control-config-file: configuration of ${plugin}: ${why}`);
};

/**
 * Reads the file and the files that it refers to. Throws AdmissionConfigError when one cannot be read, is invalid, or
 * configures a plugin that has no configuration here.
 */
export async function readAdmissionConfig(file: string, reader: Reader): Promise<AdmissionSettings> {
  const top = await readYaml(file, reader, 'unable to read admission control configuration from');
  if (top['kind'] !== 'AdmissionConfiguration' || !configVersions.includes(String(top['apiVersion']))) {
    if ('podNodeSelectorPluginConfig' in top || 'imagePolicy' in top) return unversionedSettings(top);
    throw new AdmissionConfigError(
      'invalid',
      `--admission-control-config-file: ${file} is kind ${String(top['kind'])} of ${String(top['apiVersion'])}; it must be AdmissionConfiguration of apiserver.config.k8s.io/v1`,
    );
  }
  checkShape('AdmissionConfiguration', top);
  let settings: AdmissionSettings = {};
  for (const { name, path, configuration } of jsonObjects(top['plugins'])) {
    const plugin = String(name ?? '');
    const from = isJsonObject(configuration)
      ? file
      : typeof path === 'string' && path !== ''
        ? reader.resolve(file, path)
        : undefined;
    if (from === undefined) continue;
    const read = async (): Promise<JsonObject> =>
      isJsonObject(configuration)
        ? configuration
        : readYaml(from, reader, `configuration of ${plugin}: unable to read`);
    if (plugin === 'ImagePolicyWebhook') {
      settings = { readImagePolicy: read, ...settings };
      continue;
    }
    const value = await read();
    checkShape(plugin, value);
    if (plugin === 'MutatingAdmissionWebhook' || plugin === 'ValidatingAdmissionWebhook')
      settings = {
        ...settings,
        webhookUsers: { ...settings.webhookUsers, [plugin]: await webhookUsers(plugin, value, from, reader) },
      };
    else settings = { ...settings, ...settingsOf(plugin, value) };
    const directory = manifestDirectory(plugin, value);
    if (directory !== undefined)
      settings = { ...settings, manifestDirectories: { ...settings.manifestDirectories, [plugin]: directory } };
    const order = staticOrder(plugin, value, directory);
    if (order !== undefined) settings = { ...settings, staticOrders: { ...settings.staticOrders, [plugin]: order } };
  }
  return settings;
}

/** Two plugins are older than AdmissionConfiguration, and can have their fields at the top of the file. */
function unversionedSettings(top: JsonObject): AdmissionSettings {
  checkShape('PodNodeSelector', top);
  return {
    nodeSelectors: nodeSelectors(top),
    ...('imagePolicy' in top && { readImagePolicy: () => Promise.resolve(top) }),
  };
}

function manifestDirectory(plugin: string, { staticManifestsDir: directory }: JsonObject): string | undefined {
  if (typeof directory !== 'string' || directory === '' || !/Admission(Webhook|Policy)$/.test(plugin)) return undefined;
  return directory.startsWith('/')
    ? directory
    : fail(plugin, `staticManifestsDir: Invalid value: ${JSON.stringify(directory)}: must be an absolute file path`);
}

function staticOrder(plugin: string, value: JsonObject, directory: string | undefined): StaticOrder | undefined {
  const text = value['staticOrder'] ?? '';
  if (text === '' || !plugin.endsWith('AdmissionWebhook')) return undefined;
  const reject = (error: FieldError): never => fail(plugin, formatFieldError(error));
  const order = staticOrders.find((known) => known === text) ?? reject(notSupported('staticOrder', text, staticOrders));
  if (directory === undefined) reject(invalid('staticOrder', order, 'may only be set when staticManifestsDir is set'));
  // Validating webhooks run in parallel.
  if (plugin === 'ValidatingAdmissionWebhook' && order !== 'StaticFirst') {
    reject(invalid('staticOrder', order, `only "StaticFirst" is supported by ${plugin}`));
  }
  return order;
}

function checkShape(plugin: string, value: JsonObject): void {
  const problem = configShapeProblem(plugin, value);
  if (problem !== undefined) fail(plugin, problem);
}

async function readYaml(file: string, { readText }: Reader, doing: string): Promise<JsonObject> {
  try {
    const yaml = await import('../../api/yaml/read-yaml.ts');
    const value = yaml.readYaml(await readText(file));
    if (isJsonObject(value)) return value;
  } catch (err) {
    throw new AdmissionConfigError('unreadable', `${doing} "${file}" [${errorMessage(err)}]`, { cause: err });
  }
  throw new AdmissionConfigError('invalid', `${doing} "${file}" [not an object]`);
}

function settingsOf(plugin: string, value: JsonObject): AdmissionSettings {
  switch (plugin) {
    case 'PodTolerationRestriction':
      return { tolerations: tolerations(value) };
    case 'PodNodeSelector':
      return { nodeSelectors: nodeSelectors(value) };
    case 'EventRateLimit':
      return { eventLimits: eventLimits(value) };
    case 'PodSecurity':
      return { podSecurity: podSecurity(value) };
    case 'ResourceQuota':
      return { limitedResources: limitedResources(value) };
    case 'MutatingAdmissionPolicy':
    case 'ValidatingAdmissionPolicy':
      checkKind(plugin, value, `${plugin}Configuration`, 'apiserver.config.k8s.io/v1');
      return {};
    default:
      throw new AdmissionConfigError(
        'notBuilt',
        `--admission-control-config-file: plugin "${plugin}" takes no configuration here; remove its entry`,
      );
  }
}

async function webhookUsers(
  plugin: string,
  value: JsonObject,
  from: string,
  { readText, resolve }: Reader,
): Promise<ReadonlyMap<string, ClientCredentials>> {
  checkKind(plugin, value, 'WebhookAdmissionConfiguration', 'apiserver.config.k8s.io/v1');
  const file = value['kubeConfigFile'];
  if (typeof file !== 'string' || file === '') return new Map();
  return readUsers(resolve(from, file), readText).catch((err: unknown) => fail(plugin, errorMessage(err)));
}

function checkKind(plugin: string, value: JsonObject, kind: string, ...versions: readonly string[]): void {
  if (value['kind'] !== kind || !versions.includes(String(value['apiVersion'])))
    fail(
      plugin,
      `it is kind ${String(value['kind'])} of ${String(value['apiVersion'])}; it must be ${kind} of ${versions.join(' or ')}`,
    );
}

function tolerations(value: JsonObject): TolerationRestriction {
  checkKind('PodTolerationRestriction', value, 'Configuration', 'podtolerationrestriction.admission.k8s.io/v1alpha1');
  return { default: jsonObjects(value['default']) as never, whitelist: jsonObjects(value['whitelist']) as never };
}

function nodeSelectors(value: JsonObject): Readonly<Record<string, string>> {
  const selectors = value['podNodeSelectorPluginConfig'];
  return isJsonObject(selectors)
    ? Object.fromEntries(Object.entries(selectors).map(([name, text]) => [name, String(text ?? '')]))
    : {};
}

const limitTypes: readonly EventLimitType[] = ['Namespace', 'Server', 'SourceAndObject', 'User'];
const cacheSizeDefault = 4096;

function eventLimits(value: JsonObject): readonly EventLimit[] {
  const plugin = 'EventRateLimit';
  checkKind(plugin, value, 'Configuration', 'eventratelimit.admission.k8s.io/v1alpha1');
  const limits = jsonObjects(value['limits']);
  if (limits.length === 0) fail(plugin, 'limits: Invalid value: "": at least one limit must be set');
  return limits.map((limit, index) => {
    const field = `limits[${String(index)}]`;
    const type =
      limitTypes.find((known) => known === limit['type']) ??
      fail(
        plugin,
        `${field}.type: Unsupported value: ${JSON.stringify(limit['type'] ?? '')}: supported values: ${limitTypes.map((known) => `"${known}"`).join(', ')}`,
      );
    const [qps, burst, cacheSize] = [
      Number(limit['qps'] ?? 0),
      Number(limit['burst'] ?? 0),
      Number(limit['cacheSize'] ?? 0),
    ];
    if (!(qps > 0)) fail(plugin, `${field}.qps: Invalid value: ${String(qps)}: must be positive`);
    if (!(burst > 0)) fail(plugin, `${field}.burst: Invalid value: ${String(burst)}: must be positive`);
    if (cacheSize < 0) fail(plugin, `${field}.cacheSize: Invalid value: ${String(cacheSize)}: must not be negative`);
    return { type, qps, burst, cacheSize: cacheSize === 0 ? cacheSizeDefault : cacheSize };
  });
}

const levels: readonly PodSecurityLevel[] = ['privileged', 'baseline', 'restricted'];

function podSecurity(value: JsonObject): PodSecuritySettings {
  const plugin = 'PodSecurity';
  checkKind(
    plugin,
    value,
    'PodSecurityConfiguration',
    'pod-security.admission.config.k8s.io/v1',
    'pod-security.admission.config.k8s.io/v1beta1',
  );
  const defaults: JsonObject = isJsonObject(value['defaults']) ? value['defaults'] : {};
  const exemptions: JsonObject = isJsonObject(value['exemptions']) ? value['exemptions'] : {};
  const text = (found: JsonValue | undefined, otherwise: string): string =>
    typeof found === 'string' && found !== '' ? found : otherwise;
  const mode = (name: string): LevelsByMode['enforce'] => {
    const wanted = text(defaults[name], 'privileged');
    const version = text(defaults[`${name}-version`], 'latest');
    const level =
      levels.find((known) => known === wanted) ??
      fail(plugin, `defaults.${name}: Invalid value: "${wanted}": must be one of privileged, baseline, restricted`);
    if (version !== 'latest' && !/^v1\.(0|[1-9]\d*)$/.test(version))
      fail(plugin, `defaults.${name}-version: Invalid value: "${version}": must be "latest" or "v1.x"`);
    return { level, version };
  };
  return {
    defaults: { enforce: mode('enforce'), audit: mode('audit'), warn: mode('warn') },
    exemptions: {
      usernames: textsOf(exemptions['usernames']),
      runtimeClasses: textsOf(exemptions['runtimeClasses']),
      namespaces: textsOf(exemptions['namespaces']),
    },
  };
}

function limitedResources(value: JsonObject): readonly LimitedResource[] {
  checkKind(
    'ResourceQuota',
    value,
    'ResourceQuotaConfiguration',
    'apiserver.config.k8s.io/v1',
    'resourcequota.admission.k8s.io/v1',
  );
  return jsonObjects(value['limitedResources']).map((one, index) => {
    const resource = String(one['resource'] ?? '');
    if (resource === '') fail('ResourceQuota', `limitedResources[${String(index)}].resource: Required value`);
    return {
      apiGroup: String(one['apiGroup'] ?? ''),
      resource,
      matchContains: textsOf(one['matchContains']),
      matchScopes: jsonObjects(one['matchScopes']) as never,
    };
  });
}
