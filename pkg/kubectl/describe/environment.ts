import { isZeroQuantity, quantityToInteger, quantityToMilli } from '../../api/quantity.ts';
import type { Container, EnvVar, Pod, ResourceFieldSelector } from '../../generated/types/core-v1.ts';
import type { Lines } from './lines.ts';

export type EnvironmentReader = (fieldPath: string) => string;

const mapText = (texts: Readonly<Record<string, string>> = {}): string =>
  Object.keys(texts)
    .sort()
    .map((key) => `${key}=${JSON.stringify(texts[key])}`)
    .join('\n');

/** Resolves only metadata fields. Other fields are shown as empty. */
export const fieldsOf =
  ({ metadata }: Pick<Pod, 'metadata'>): EnvironmentReader =>
  (fieldPath) => {
    const [, map, key] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(fieldPath) ?? [];
    if (key !== undefined) return (map === 'labels' ? metadata.labels : metadata.annotations)?.[key] ?? '';
    const fields: Readonly<Record<string, () => string | undefined>> = {
      'metadata.annotations': () => mapText(metadata.annotations),
      'metadata.labels': () => mapText(metadata.labels),
      'metadata.name': () => metadata.name,
      'metadata.namespace': () => metadata.namespace,
      'metadata.uid': () => metadata.uid,
    };
    return fields[fieldPath]?.() ?? '';
  };

/** Returns a request or limit of a container in units of the divisor, rounded up. */
export function resourceFieldValue(
  { resources }: Container,
  { resource, divisor = '1' }: ResourceFieldSelector,
): string {
  const [part = '', name = ''] = resource.split('.');
  const amount = (part === 'limits' ? resources?.limits : resources?.requests)?.[name] ?? '0';
  const unit = isZeroQuantity(divisor) ? '1' : divisor;
  const [whole, by] =
    name === 'cpu'
      ? [quantityToMilli(amount), quantityToMilli(unit)]
      : [quantityToInteger(amount), quantityToInteger(unit)];
  return String((whole + by - 1n) / by);
}

function resourceText(container: Container, selector: ResourceFieldSelector): string {
  const value = resourceFieldValue(container, selector);
  return value === '0' && ['limits.cpu', 'limits.memory'].includes(selector.resource) ? 'node allocatable' : value;
}

function variableLines(lines: Lines, container: Container, variable: EnvVar, readField?: EnvironmentReader): void {
  const { name, value = '', valueFrom } = variable;
  const title = `${name}:`;
  if (!valueFrom) {
    const [first, ...more] = value.split('\n');
    lines.add(3, title, first);
    for (const line of more) lines.add(3, '', line);
    return;
  }
  const { fieldRef, resourceFieldRef, secretKeyRef, configMapKeyRef } = valueFrom;
  if (fieldRef) {
    const { apiVersion = 'v1', fieldPath } = fieldRef;
    lines.add(3, title, `${readField?.(fieldPath) ?? ''} (${apiVersion}:${fieldPath})`);
  } else if (resourceFieldRef)
    lines.add(3, title, `${resourceText(container, resourceFieldRef)} (${resourceFieldRef.resource})`);
  else if (secretKeyRef) {
    const { key, name: secret = '', optional = false } = secretKeyRef;
    lines.add(3, title, `<set to the key '${key}' in secret '${secret}'>`, `Optional: ${optional}`);
  } else if (configMapKeyRef) {
    const { key, name: map = '', optional = false } = configMapKeyRef;
    lines.add(3, title, `<set to the key '${key}' of config map '${map}'>`, `Optional: ${optional}`);
  }
}

export function environmentLines(lines: Lines, container: Container, readField?: EnvironmentReader): void {
  const variables = container.env ?? [];
  if (variables.length === 0) lines.add(2, 'Environment:', '<none>');
  else lines.add(2, 'Environment:');
  for (const variable of variables) variableLines(lines, container, variable, readField);
}
