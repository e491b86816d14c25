/** Reads --runtime-config, which turns built-in APIs on and off. */
import { versionedResourceName, type ApiSelection } from '../resources/api-selection.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError, parseBoolean, type Options } from '../../base/options.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { kinds } from '../../generated/schema.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';

/** The keys are api/LEVEL, GROUP/VERSION and GROUP/VERSION/RESOURCE. The core group's name is empty. */
type Settings = ReadonlyMap<string, boolean>;

const levelKeys = ['api/all', 'api/ga', 'api/beta', 'api/alpha'];
/** The format of ImagePolicyWebhook's requests. Many guides enable it, although the plugin does not need that. */
const imageReviewVersion = 'imagepolicy.k8s.io/v1alpha1';
/** Upstream accepts these groups, which have no resources here. */
const groupsWithoutResources = ['admission.k8s.io', 'extensions', 'imagepolicy.k8s.io', 'internal.apiserver.k8s.io'];

const versionKey = ({ group, version }: KindRow): string => `${group}/${version}`;
const resourceKey = (row: KindRow): string => `${versionKey(row)}/${row.plural}`;
const levelKey = ({ version }: KindRow): string => `api/${/alpha|beta/.exec(version)?.[0] ?? 'ga'}`;

function keyError(key: string, isEnabled: boolean): string | undefined {
  if (levelKeys.includes(key)) return undefined;
  const [group = '', version, resource = '', ...rest] = key.split('/');
  if (version === undefined || rest.length > 0) return `invalid key ${key}; use group/version[/resource]`;
  if (group === 'api') return `unknown key ${key}; known are ${levelKeys.join(', ')} and group/version[/resource]`;
  if (resource !== resource.toLowerCase()) {
    return `invalid key ${key}: group/version/resource and resource is always lowercase plural, not "${resource}"`;
  }
  if (groupsWithoutResources.includes(group)) return undefined;
  const rows = kinds.filter((row) => row.group === group);
  if (rows.length === 0) return `unknown api groups ${group}/${version}`;
  // Upstream also knows alpha versions and removed beta versions. Enabling an unknown version causes a warning.
  if (isEnabled || /^v\d+(alpha|beta)\d+$/.test(version) || rows.some((row) => row.version === version))
    return undefined;
  return `group version ${group}/${version} that has not been registered`;
}

function readSettings(options: Options): Settings {
  const settings = new Map<string, boolean>();
  for (const pair of options.list('runtime-config')) {
    const [name = '', value = ''] = pair.split('=').map((part) => part.trim());
    if (name === 'api/legacy') continue;
    // As in upstream, "v1/pods" means the whole core group. Only "/v1/pods" names the resource.
    const key = /^(api\/)?v1(\/|$)/.test(name) ? '/v1' : name;
    const isEnabled = value === '' || parseBoolean(value, `--runtime-config: invalid value of ${name}`);
    const error = keyError(key, isEnabled);
    if (error !== undefined) throw new OptionError(`--runtime-config: ${error}`);
    settings.set(key, isEnabled);
  }
  return settings;
}

function checkConflicts(settings: Settings, options: Options): void {
  if (settings.size === 1 && settings.get('api/all') === false) {
    throw new OptionError('invalid runtime-config with only api/all=false');
  }
  const key = ['flowcontrol.apiserver.k8s.io/v1', 'api/ga', 'api/all'].find((name) => settings.has(name));
  if (key !== undefined && settings.get(key) === false && options.bool('enable-priority-and-fairness')) {
    throw new OptionError(`--runtime-config=${key}=false conflicts with --enable-priority-and-fairness=true`);
  }
}

/** The most specific key decides, whatever the order of the keys. Throws OptionError for an invalid setting. */
export function apiSelection(options: Options): ApiSelection {
  const settings = readSettings(options);
  checkConflicts(settings, options);
  const isDefault = (row: KindRow): boolean => row.notServedByDefault !== true;
  const isServed = (row: KindRow): boolean =>
    settings.get(resourceKey(row)) ??
    settings.get(versionKey(row)) ??
    settings.get(levelKey(row)) ??
    settings.get('api/all') ??
    isDefault(row);
  const enabledVersions = new Set(kinds.filter((row) => !isDefault(row) && isServed(row)).map(versionKey));
  const disabled = kinds.filter((row) => (isDefault(row) || enabledVersions.has(versionKey(row))) && !isServed(row));
  if (disabled.length === 0) return { enabledVersions };
  return { enabledVersions, disabledResources: new Set(disabled.map(versionedResourceName)) };
}

/** Warns about enabled versions that do not exist, and about resources that do not, which are probably misspelled. */
export function runtimeConfigWarnings(options: Options, version: KubernetesVersion): readonly string[] {
  const rows = rowsIn(kinds, version);
  const knownKeys = new Set([...levelKeys, imageReviewVersion, ...rows.map(versionKey), ...rows.map(resourceKey)]);
  return [...readSettings(options)]
    .filter(([key, isEnabled]) => !knownKeys.has(key) && (isEnabled || key.split('/').length === 3))
    .map(
      ([key]) => `--runtime-config=${key} has no effect: this server does not have that API in Kubernetes ${version}`,
    );
}
