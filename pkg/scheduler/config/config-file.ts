import { readFileSync } from 'node:fs';
import type { Features } from '../../api/features/features.ts';
import { readYaml } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { OptionError } from '../../base/options.ts';
import type { BuildOptions } from '../scheduler-parts.ts';
import { configError, percentage, unsupported } from './config-error.ts';
import { readProfiles } from './profile-config.ts';

/** The settings from a KubeSchedulerConfiguration. All other settings are flags. */
export interface SchedulerConfig extends Pick<BuildOptions, 'backoffMs' | 'profiles'> {
  readonly kubeconfig?: string;
  readonly leaderElection?: LeaderElectionConfig;
}

export interface LeaderElectionConfig {
  readonly leaderElect?: boolean;
  readonly leaseDuration?: string;
  readonly renewDeadline?: string;
  readonly retryPeriod?: string;
  readonly resourceName?: string;
  readonly resourceNamespace?: string;
}

const apiVersion = 'kubescheduler.config.k8s.io/v1';
/** Fields that are accepted only with their default value, which upstream's scheduler writes out. */
const fixed: Readonly<Record<string, JsonValue>> = {
  apiVersion,
  kind: 'KubeSchedulerConfiguration',
  parallelism: 16,
  'leaderElection.resourceLock': 'leases',
  enableProfiling: true,
  enableContentionProfiling: true,
  'clientConnection.acceptContentTypes': '',
  'clientConnection.contentType': 'application/vnd.kubernetes.protobuf',
  'clientConnection.qps': 50,
  'clientConnection.burst': 100,
};

/** Reads the --config file. Throws OptionError for unsupported settings. */
export function readSchedulerConfig(file: string, features: Features): SchedulerConfig {
  let value: unknown;
  try {
    value = readYaml(readFileSync(file));
  } catch (cause) {
    throw new OptionError(`--config: failed to read ${file}: ${errorMessage(cause)}`, { cause });
  }
  const config = schedulerConfig(value as JsonValue);
  checkGatedArguments(config, features);
  return config;
}

export function checkGatedArguments({ profiles = [] }: SchedulerConfig, features: Features): void {
  const shaped = profiles.findIndex(({ storageShape }) => storageShape !== undefined);
  if (shaped >= 0 && !features.enabled('StorageCapacityScoring'))
    throw configError(
      `profiles[${shaped}].pluginConfig`,
      'the shape of VolumeBinding requires the StorageCapacityScoring feature gate',
    );
}

export function schedulerConfig(value: JsonValue): SchedulerConfig {
  if (!isJsonObject(value) || value['apiVersion'] !== apiVersion || value['kind'] !== fixed['kind'])
    throw new OptionError(`--config: the file must contain a KubeSchedulerConfiguration of ${apiVersion}`);
  const { profiles, ...others } = value;
  const fields = new Map(leaves(others, ''));
  const take = (name: string): JsonValue | undefined => {
    const found = fields.get(name);
    fields.delete(name);
    return found;
  };
  const general = percentage(take('percentageOfNodesToScore'));
  // It applies only to pod groups, whose gates are off.
  take('percentageOfPlacementsToScore');
  const kubeconfig = take('clientConnection.kubeconfig');
  const [first, most] = [take('podInitialBackoffSeconds') ?? 1, take('podMaxBackoffSeconds') ?? 10];
  const leaderElection = Object.fromEntries(
    ['leaderElect', 'leaseDuration', 'renewDeadline', 'retryPeriod', 'resourceName', 'resourceNamespace']
      .map((name) => [name, take(`leaderElection.${name}`)] as const)
      .filter(([, given]) => given !== undefined && given !== null && given !== ''),
  ) as LeaderElectionConfig;
  for (const [name, given] of fields) if (given !== fixed[name]) throw unsupported(name, given);
  return {
    profiles: readProfiles(profiles, general),
    backoffMs: backoff(first, most),
    ...(typeof kubeconfig === 'string' && kubeconfig !== '' ? { kubeconfig } : {}),
    leaderElection,
  };
}

function backoff(first: JsonValue, most: JsonValue): NonNullable<SchedulerConfig['backoffMs']> {
  if (typeof first !== 'number' || first <= 0)
    throw configError('podInitialBackoffSeconds', `Invalid value: ${JSON.stringify(first)}: must be greater than 0`);
  if (typeof most !== 'number' || most < first)
    throw configError(
      'podMaxBackoffSeconds',
      `Invalid value: ${JSON.stringify(most)}: must be greater than or equal to PodInitialBackoffSeconds`,
    );
  return { initial: first * 1000, max: most * 1000 };
}

/** Returns the fields that have a value, by path: profiles[0].schedulerName. */
function leaves(value: JsonObject, path: string): readonly (readonly [string, JsonValue])[] {
  return Object.entries(value).flatMap(([key, field]) => {
    const name = `${path}${key}`;
    if (isJsonObject(field)) return leaves(field, `${name}.`);
    if (!Array.isArray(field)) return [[name, field as JsonValue] as const];
    return (field as readonly JsonValue[]).flatMap((item, i) =>
      isJsonObject(item) ? leaves(item, `${name}[${i}].`) : [[`${name}[${i}]`, item] as const],
    );
  });
}
