import { isAtLeast, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ConfigMap, Container, EnvVar, FileKeySelector, Pod } from '../../generated/types/core-v1.ts';
import { type ClusterObjects, objectFreshMs } from '../cluster/cluster-objects.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podFieldValue, resourceValue, type NodeFacts } from '../pod/downward.ts';
import { envFileValue } from '../pod/env-file.ts';
import { expand } from '../pod/expand.ts';
import { podNamespace } from '../contracts/labels.ts';
import { serviceEnvironment, servicesForPod } from '../pod/service-env.ts';
import { configMapContents, secretContents } from '../volumes/payload.ts';

type Objects = Pick<ClusterObjects, 'configMap' | 'secret' | 'services'>;

/** Returns the text of a file in one of the pod's volumes, undefined if there is none. Rejects if no container mounts the volume. */
type ReadFile = (volumeName: string, path: string) => Promise<string | undefined>;

interface EnvFiles {
  readonly readFile: ReadFile;
  /** Selects their syntax. */
  readonly version: KubernetesVersion;
}

/**
 * Returns the environment of one container. Later sources override earlier ones: services, then envFrom, then env in
 * order. $(NAME) can refer to earlier variables. Rejects with KubeletError `configError` if a required source is missing.
 */
export async function containerVariables(
  pod: Pod,
  container: Container,
  objects: Objects,
  facts: NodeFacts,
  files: EnvFiles,
): Promise<ReadonlyMap<string, string>> {
  const namespace = podNamespace(pod);
  const services = serviceEnvironment(
    servicesForPod(objects.services(), namespace, pod.spec.enableServiceLinks !== false),
  );
  const values = new Map<string, string>();
  for (const source of container.envFrom ?? []) {
    for (const [name, value] of await fromSource(namespace, source, objects)) values.set(name, value);
  }
  for (const variable of container.env ?? []) {
    const value = await variableValue(pod, container, variable, { objects, facts, files, values, services });
    if (value !== undefined) values.set(variable.name, value);
  }
  const all = new Map(services);
  for (const [name, value] of values) all.set(name, value);
  return all;
}

/** Ignore `binaryData`, because it can contain NUL bytes, which would prevent the process from starting. */
const textValues = (map: ConfigMap): ReadonlyMap<string, Buffer> => configMapContents({ ...map, binaryData: {} });

async function fromSource(
  namespace: string,
  source: NonNullable<Container['envFrom']>[number],
  objects: Objects,
): Promise<ReadonlyMap<string, string>> {
  const prefix = source.prefix ?? '';
  const named = (contents: ReadonlyMap<string, Buffer>): ReadonlyMap<string, string> =>
    new Map([...contents].map(([key, content]) => [`${prefix}${key}`, content.toString('utf8')]));
  if (source.configMapRef !== undefined) {
    const { name = '', optional } = source.configMapRef;
    const found = await objects.configMap(namespace, name, objectFreshMs);
    if (found !== undefined) return named(textValues(found));
    if (optional !== true) throw new KubeletError('configError', `configmap "${name}" not found`);
  }
  if (source.secretRef !== undefined) {
    const { name = '', optional } = source.secretRef;
    const found = await objects.secret(namespace, name, objectFreshMs);
    if (found !== undefined) return named(secretContents(found));
    if (optional !== true) throw new KubeletError('configError', `secret "${name}" not found`);
  }
  return new Map();
}

interface ValueContext {
  readonly objects: Objects;
  readonly facts: NodeFacts;
  readonly files: EnvFiles;
  readonly values: ReadonlyMap<string, string>;
  readonly services: ReadonlyMap<string, string>;
}

async function variableValue(
  pod: Pod,
  container: Container,
  variable: EnvVar,
  context: ValueContext,
): Promise<string | undefined> {
  const { valueFrom } = variable;
  if (valueFrom === undefined) return expand(variable.value ?? '', new Map([...context.services, ...context.values]));
  if (valueFrom.fieldRef !== undefined) return podFieldValue(pod, valueFrom.fieldRef, context.facts);
  if (valueFrom.resourceFieldRef !== undefined)
    return resourceValue(pod, valueFrom.resourceFieldRef, container, context.facts);
  const namespace = podNamespace(pod);
  if (valueFrom.configMapKeyRef !== undefined) {
    const { name = '', key, optional } = valueFrom.configMapKeyRef;
    const found = await context.objects.configMap(namespace, name, objectFreshMs);
    const content = found === undefined ? undefined : textValues(found).get(key);
    if (content !== undefined || optional === true) return content?.toString('utf8');
    throw new KubeletError(
      'configError',
      found === undefined
        ? `configmap "${name}" not found`
        : `couldn't find key ${key} in ConfigMap ${namespace}/${name}`,
    );
  }
  if (valueFrom.secretKeyRef !== undefined) {
    const { name = '', key, optional } = valueFrom.secretKeyRef;
    const found = await context.objects.secret(namespace, name, objectFreshMs);
    const content = found === undefined ? undefined : secretContents(found).get(key);
    if (content !== undefined || optional === true) return content?.toString('utf8');
    throw new KubeletError(
      'configError',
      found === undefined ? `secret "${name}" not found` : `couldn't find key ${key} in Secret ${namespace}/${name}`,
    );
  }
  if (valueFrom.fileKeyRef !== undefined) return fileValue(valueFrom.fileKeyRef, context.files);
  throw new KubeletError(
    'unsupported',
    `environment variable ${variable.name}: this valueFrom source is not supported by this kubelet`,
  );
}

async function fileValue(
  { volumeName, path, key, optional }: FileKeySelector,
  { readFile, version }: EnvFiles,
): Promise<string | undefined> {
  const text = await readFile(volumeName, path);
  // As upstream, `optional` covers only the key.
  if (text === undefined) throw new KubeletError('configError', `file "${path}" not found in volume "${volumeName}"`);
  const value = envFileValue(text, key, version);
  // Before 1.38, an empty value counts as a missing key.
  if (value !== undefined && (value !== '' || isAtLeast(version, '1.38'))) return value;
  if (optional === true) return undefined;
  throw new KubeletError('configError', `couldn't find key ${key} in file "${path}" of volume "${volumeName}"`);
}
