import { readFileSync } from 'node:fs';
import path from 'node:path';
import { YamlError } from '../../api/yaml/errors.ts';
import { readYamlDocuments, rejectRepeatedKeys } from '../../api/yaml/read-yaml.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonValue } from '../../base/json.ts';
import { OptionError } from '../../base/option-error.ts';
import { parseKubernetesVersion } from '../../base/parse-kubernetes-version.ts';
import type { HostMount } from '../config/cluster-settings.ts';
import { componentNames, type ComponentArg } from '../config/component-settings.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { Fields, type ClusterConfig } from './config-fields.ts';
import { kindApiVersion, kindConfig } from './kind-config.ts';
import {
  withSource,
  caFile,
  componentArg,
  defaultRegistryPort,
  hostMount,
  hostPathOf,
  choiceOf,
  parseMount,
  parsePort,
  registryMirror,
} from './spec-values.ts';
import { parseDriver } from '../contracts/driver-features.ts';

const apiVersion = 'coxswain.io/v1alpha1';

const specFields = [
  ...['driver', 'controlPlanes', 'workers', 'quick', 'allInOne', 'runtime', 'apiPort', 'podNetworkCidr', 'disable'],
  'ports',
  ...['featureGates', 'extraArgs', 'mounts', 'offline', 'mirrors', 'caFiles', 'registry', 'kubernetesVersion'],
];

function mountOf(item: JsonValue, source: string, directory: string): HostMount {
  if (typeof item === 'string') return withSource(source, () => parseMount(item, directory));
  const fields = new Fields(item, ['hostPath', 'nodePath', 'readOnly'], source);
  const [hostPath, nodePath] = [fields.required('hostPath'), fields.required('nodePath')];
  const readOnly = fields.boolean('readOnly') ?? false;
  return withSource(source, () => hostMount({ hostPath, nodePath, readOnly }, directory));
}

/** For each component, a list of flags or a mapping of their names to values. */
function extraArgsOf(components: Fields): readonly ComponentArg[] {
  return components.names.flatMap((component) => {
    if (Array.isArray(components.value(component)))
      return components.strings(component, (flag) => componentArg(component, flag)) ?? [];
    const flags = components.mapping(component);
    return flags.names.map((name) => {
      const flag = `${name}=${flags.scalar(name)}`;
      return withSource(flags.pathOf(name), () => componentArg(component, flag));
    });
  });
}

/** Reads the fields that a config file and the options of `startCluster()` share. */
export function specOfFields(fields: Fields, directory: string): ClusterSpec {
  const [registry, mirrors] = [fields.value('registry'), fields.mapping('mirrors')];
  const extraArgs = extraArgsOf(fields.mapping('extraArgs', componentNames));
  const mirror = (name: string) => mirrors.parsed(name, (url) => registryMirror(name, url)) ?? [];
  return {
    kubernetesVersion: parseKubernetesVersion('kubernetesVersion', fields.value('kubernetesVersion')),
    driver: fields.parsed('driver', parseDriver),
    controlPlanes: fields.number('controlPlanes'),
    workers: fields.number('workers'),
    quick: fields.boolean('quick'),
    allInOne: fields.boolean('allInOne'),
    runtime: fields.parsed('runtime', (name) => choiceOf(name, ['containerd', 'docker'] as const)),
    apiPort: fields.number('apiPort'),
    podNetworkCidr: fields.string('podNetworkCidr'),
    disable: fields.strings('disable', (name) => name),
    featureGates: fields.switches('featureGates'),
    extraArgs: extraArgs.length === 0 ? undefined : extraArgs,
    mounts: fields.list('mounts', (item, source) => mountOf(item, source, directory)),
    ports: fields.strings('ports', parsePort),
    offline: fields.boolean('offline'),
    mirrors: fields.value('mirrors') === undefined ? undefined : mirrors.names.flatMap(mirror),
    caFiles: fields.strings('caFiles', (name) => caFile(name, directory)),
    registryPort: registry === false ? undefined : registry === true ? defaultRegistryPort : fields.number('registry'),
  };
}

/**
 * Parses a Coxswain or kind config file. Relative paths start at `directory` in a Coxswain file, and at the working
 * directory in a kind file, as they do in kind.
 */
export function parseConfig(
  content: Uint8Array | string,
  directory: string,
  workingDirectory: string,
  { hasSnapshot = false } = {},
): ClusterConfig {
  const [document, ...others] = [...readYamlDocuments(content, rejectRepeatedKeys)].filter((row) => row !== null);
  // A failed command that writes to a pipe must not create the default cluster.
  if (document === undefined) throw new OptionError('is empty; omit --config for the default settings');
  if (others.length > 0) throw new OptionError('must contain only one YAML document');
  const heading = new Fields(document, 'any');
  const version = heading.string('apiVersion') ?? apiVersion;
  if (version !== apiVersion && version !== kindApiVersion)
    throw new OptionError(`apiVersion: must be ${apiVersion} or ${kindApiVersion}, not "${version}"`);
  heading.parsed('kind', (kind) => choiceOf(kind, ['Cluster']));
  if (version === kindApiVersion) return kindConfig(document, workingDirectory, hasSnapshot);
  const fields = new Fields(document, ['apiVersion', 'kind', 'name', 'from', 'kubeconfig', ...specFields]);
  return {
    name: fields.string('name'),
    spec: specOfFields(fields, directory),
    from: fields.parsed('from', (file) => hostPathOf(file, directory)),
    kubeconfig: fields.parsed('kubeconfig', (file) => hostPathOf(file, directory)),
    warnings: [],
  };
}

/** "-" is the standard input. Set `hasSnapshot` if the command has --from. */
export function readConfigFile(file: string, options: { readonly hasSnapshot?: boolean } = {}): ClusterConfig {
  return withSource(file === '-' ? 'standard input' : file, () => {
    let content: Buffer;
    try {
      content = readFileSync(file === '-' ? 0 : file);
    } catch (cause) {
      throw new OptionError(`cannot read the config file: ${errorMessage(cause)}`, { cause });
    }
    try {
      return parseConfig(content, path.dirname(path.resolve(file)), process.cwd(), options);
    } catch (cause) {
      throw cause instanceof YamlError ? new OptionError(cause.message, { cause }) : cause;
    }
  });
}
