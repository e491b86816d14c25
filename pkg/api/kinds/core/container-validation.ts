/**
 * Validation of a container's ports and environment. Mounts, probes, resources and the security context have files of
 * their own.
 */
import type {
  Container,
  ContainerPort,
  EnvFromSource,
  EnvVar,
  EnvVarSource,
  FileKeySelector,
  ObjectFieldSelector,
  ResourceFieldSelector,
} from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { duplicate, invalid, invalidAll, notSupported, oneOf, required } from '../../field-errors.ts';
import {
  checkConfigKey,
  checkPortName,
  checkPortNumber,
  checkQualifiedName,
  checkRelaxedEnvName,
  checkDns1123Label,
  checkDns1123Subdomain,
} from '../../names.ts';
import { maskTrailingDash } from '../../meta/validate.ts';
import { canonicalQuantity, isZeroQuantity } from '../../quantity.ts';

export function portListErrors(ports: readonly ContainerPort[] | undefined, field: string): readonly FieldError[] {
  const names = new Set<string>();
  return (ports ?? []).flatMap((port, index): readonly FieldError[] => {
    const path = `${field}[${String(index)}]`;
    const errors: FieldError[] = [];
    if ((port.name ?? '') !== '') {
      const messages = checkPortName(port.name ?? '');
      if (messages.length > 0) errors.push(...invalidAll(`${path}.name`, port.name, messages));
      else if (names.has(port.name ?? '')) errors.push(duplicate(`${path}.name`, port.name));
      else names.add(port.name ?? '');
    }
    if ((port.containerPort ?? 0) === 0) errors.push(required(`${path}.containerPort`));
    else errors.push(...invalidAll(`${path}.containerPort`, port.containerPort, checkPortNumber(port.containerPort)));
    if ((port.hostPort ?? 0) !== 0)
      errors.push(...invalidAll(`${path}.hostPort`, port.hostPort, checkPortNumber(port.hostPort ?? 0)));
    errors.push(...oneOf(`${path}.protocol`, port.protocol, ['SCTP', 'TCP', 'UDP']));
    return errors;
  });
}

const envFieldPaths = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];
const envResources = [
  'limits.cpu',
  'limits.ephemeral-storage',
  'limits.memory',
  'requests.cpu',
  'requests.ephemeral-storage',
  'requests.memory',
];
/** Fields that a pod has, including those that are not allowed here. */
const knownFieldPaths = new Set([
  ...envFieldPaths,
  'metadata.annotations',
  'metadata.labels',
  'spec.restartPolicy',
  'spec.schedulerName',
  'status.phase',
]);

/** Validates a reference to a field of the pod: a path, metadata.labels['x'] or metadata.annotations['x']. */
export function fieldRefErrors(
  ref: ObjectFieldSelector,
  field: string,
  supported: readonly string[] = envFieldPaths,
): readonly FieldError[] {
  if ((ref.apiVersion ?? '') === '') return [required(`${field}.apiVersion`)];
  if ((ref.fieldPath ?? '') === '') return [required(`${field}.fieldPath`)];
  const unreadable = (reason: string): readonly FieldError[] => [
    invalid(`${field}.fieldPath`, ref.fieldPath, `error converting fieldPath: ${reason}`),
  ];
  if (ref.apiVersion !== 'v1') return unreadable(`unsupported pod version: ${ref.apiVersion ?? ''}`);
  const subscript = /^(.+?)\['(.*)'\]$/.exec(ref.fieldPath);
  if (subscript !== null) {
    const [, path = '', key = ''] = subscript;
    if (path !== 'metadata.annotations' && path !== 'metadata.labels') {
      return unreadable(`field label does not support subscript: ${ref.fieldPath}`);
    }
    return invalidAll(field, key, checkQualifiedName(path === 'metadata.annotations' ? key.toLowerCase() : key));
  }
  // Old clients send the field's former name.
  const path = ref.fieldPath === 'spec.host' ? 'spec.nodeName' : ref.fieldPath;
  if (!knownFieldPaths.has(path)) return unreadable(`field label not supported: ${path}`);
  return supported.includes(path) ? [] : [notSupported(`${field}.fieldPath`, path, supported)];
}

export function resourceFieldRefErrors(
  ref: ResourceFieldSelector,
  field: string,
  needsContainer: boolean,
): readonly FieldError[] {
  const resource = ref.resource ?? '';
  const errors: FieldError[] = [];
  if (needsContainer && (ref.containerName ?? '') === '') errors.push(required(`${field}.containerName`));
  else if (resource === '') errors.push(required(`${field}.resource`));
  else if (!envResources.includes(resource) && !/^(?:limits|requests)\.hugepages-/.test(resource))
    errors.push(notSupported(`${field}.resource`, resource, envResources));
  return [...errors, ...divisorErrors(ref, field)];
}

const divisible = /^(?:limits|requests)\.(?:cpu$|memory$|ephemeral-storage$|hugepages-)/;
const byteUnits = ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];

/** Validates the divisor by its text and not by its value: 1024 is not 1Ki. */
function divisorErrors({ divisor = '0', resource }: ResourceFieldSelector, field: string): readonly FieldError[] {
  if (isZeroQuantity(divisor) || !divisible.test(resource)) return [];
  const isCpu = resource.endsWith('.cpu');
  if ((isCpu ? ['1m', '1'] : byteUnits).includes(canonicalQuantity(divisor))) return [];
  const kind = isCpu
    ? 'cpu'
    : resource.endsWith('.memory')
      ? 'memory'
      : resource.endsWith('.ephemeral-storage')
        ? 'local ephemeral storage'
        : 'hugepages';
  const values = isCpu ? '1m and 1' : byteUnits.join(', ');
  return [
    invalid(`${field}.divisor`, resource, `only divisor's values ${values} are supported with the ${kind} resource`),
  ];
}

function keyErrors(
  { name = '', key }: { readonly name?: string | undefined; readonly key?: string },
  field: string,
): readonly FieldError[] {
  return [...invalidAll(`${field}.name`, name, checkDns1123Subdomain(name)), ...keyTextErrors(key, field)];
}

function keyTextErrors(key: string | undefined, field: string): readonly FieldError[] {
  return (key ?? '') === '' ? [required(`${field}.key`)] : invalidAll(`${field}.key`, key, checkConfigKey(key ?? ''));
}

/** Validates a variable that is read from a file in a volume. */
function fileKeyErrors({ key, volumeName, path }: FileKeySelector, field: string): readonly FieldError[] {
  return [
    ...(key === '' ? [required(`${field}.key`)] : invalidAll(`${field}.key`, key, checkRelaxedEnvName(key))),
    ...(volumeName === ''
      ? [required(`${field}.volumeName`)]
      : invalidAll(`${field}.volumeName`, volumeName, checkDns1123Label(volumeName))),
    ...(path === '' ? [required(`${field}.path`)] : backstepErrors(path, `${field}.path`)),
  ];
}

function envSourceErrors(env: EnvVar, source: EnvVarSource, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  let count = 0;
  if (source.fieldRef !== undefined) {
    count++;
    errors.push(...fieldRefErrors(source.fieldRef, `${field}.fieldRef`));
  }
  if (source.resourceFieldRef !== undefined) {
    count++;
    errors.push(...resourceFieldRefErrors(source.resourceFieldRef, `${field}.resourceFieldRef`, false));
  }
  if (source.configMapKeyRef !== undefined) {
    count++;
    errors.push(...keyErrors(source.configMapKeyRef, `${field}.configMapKeyRef`));
  }
  if (source.secretKeyRef !== undefined) {
    count++;
    errors.push(...keyErrors(source.secretKeyRef, `${field}.secretKeyRef`));
  }
  if (source.fileKeyRef !== undefined) {
    count++;
    errors.push(...fileKeyErrors(source.fileKeyRef, `${field}.fileKeyRef`));
  }
  if (count === 0)
    errors.push(
      invalid(
        field,
        '',
        'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`',
      ),
    );
  else if ((env.value ?? '') !== '') errors.push(invalid(field, '', 'may not be specified when `value` is not empty'));
  else if (count > 1) errors.push(invalid(field, '', 'may not have more than one field specified at a time'));
  return errors;
}

export function envErrors(list: readonly EnvVar[] | undefined, field: string): readonly FieldError[] {
  return (list ?? []).flatMap((env, index): readonly FieldError[] => {
    const path = `${field}[${String(index)}]`;
    const named =
      env.name === ''
        ? [required(`${path}.name`)]
        : invalidAll(`${path}.name`, env.name, checkRelaxedEnvName(env.name));
    return [...named, ...(env.valueFrom === undefined ? [] : envSourceErrors(env, env.valueFrom, `${path}.valueFrom`))];
  });
}

export function envFromErrors(list: readonly EnvFromSource[] | undefined, field: string): readonly FieldError[] {
  return (list ?? []).flatMap((source, index): readonly FieldError[] => {
    const path = `${field}[${String(index)}]`;
    const errors: FieldError[] = [];
    if ((source.prefix ?? '') !== '')
      errors.push(...invalidAll(`${path}.prefix`, source.prefix, checkRelaxedEnvName(source.prefix ?? '')));
    let count = 0;
    for (const name of ['configMapRef', 'secretRef'] as const) {
      const ref = source[name];
      if (ref === undefined) continue;
      count++;
      const target = ref.name ?? '';
      errors.push(
        ...(target === ''
          ? [required(`${path}.${name}.name`)]
          : invalidAll(`${path}.${name}.name`, target, checkDns1123Subdomain(maskTrailingDash(target)))),
      );
    }
    if (count === 0) errors.push(invalid(field, '', 'must specify one of: `configMapRef` or `secretRef`'));
    else if (count > 1) errors.push(invalid(field, '', 'may not have more than one field specified at a time'));
    return errors;
  });
}

/** Validates a path inside a volume, which must be relative and without `..`. */
export function localPathErrors(path: string, field: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (path.startsWith('/')) errors.push(invalid(field, path, 'must be a relative path'));
  return [...errors, ...backstepErrors(path, field)];
}

export function backstepErrors(path: string, field: string): readonly FieldError[] {
  return path.split('/').includes('..') ? [invalid(field, path, "must not contain '..'")] : [];
}

/** Validates resizePolicy: whether resizing a resource restarts the container. */
export function resizePolicyErrors(
  container: Container,
  field: string,
  podRestart: string | undefined,
): readonly FieldError[] {
  const seen = new Set<string>();
  return (container.resizePolicy ?? []).flatMap(({ resourceName, restartPolicy }, index): readonly FieldError[] => {
    const errors: FieldError[] = seen.has(resourceName) ? [duplicate(`${field}[${String(index)}]`, resourceName)] : [];
    seen.add(resourceName);
    errors.push(
      ...oneOf(field, resourceName, ['cpu', 'memory']),
      ...oneOf(field, restartPolicy, ['NotRequired', 'RestartContainer']),
    );
    if (podRestart === 'Never' && restartPolicy !== 'NotRequired')
      errors.push(invalid(field, restartPolicy, "must be 'NotRequired' when pod `restartPolicy` is 'Never'"));
    return errors;
  });
}
