/**
 * Validates resources embedded in a custom object: apiVersion and kind are required, and the metadata follow the rules
 * of every object.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { invalid, required } from '../field-errors.ts';
import { validateObjectMeta } from '../meta/validate.ts';
import { checkDns1035Label, checkPathSegment } from '../names.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';

export function embeddedErrors(
  value: JsonValue,
  schema: StructuralSchema | undefined,
  path = '',
  isRoot = true,
): readonly FieldError[] {
  if (schema === undefined) return [];
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).flatMap((item, index) =>
      embeddedErrors(item, schema.items, `${path}[${String(index)}]`, false),
    );
  if (!isJsonObject(value)) return [];
  const own = schema.embeddedResource && !isRoot ? resourceErrors(value, path) : [];
  const below = Object.entries(value).flatMap(([key, member]) => {
    if (member === undefined) return [];
    const property = schema.properties.get(key);
    if (property !== undefined) return embeddedErrors(member, property, path === '' ? key : `${path}.${key}`, false);
    return embeddedErrors(member, elementSchema(schema), `${path}[${key}]`, false);
  });
  return [...own, ...below];
}

function resourceErrors(object: JsonObject, path: string): readonly FieldError[] {
  const { apiVersion, kind } = object;
  const absent = (['apiVersion', 'kind'] as const)
    .filter((name) => object[name] === undefined)
    .map((name) => required(`${path}.${name}`));
  const metadata = isJsonObject(object['metadata']) ? object['metadata'] : {};
  // Embedded resources are not stored on their own, so they need no name.
  const named = { metadata: { ...metadata, name: metadata['name'] ?? 'any' } };
  const meta = validateObjectMeta(named, {
    group: '',
    kind: '',
    namespaced: metadata['namespace'] !== undefined,
    checkName: checkPathSegment,
  });
  return [
    ...absent,
    ...versionErrors(apiVersion, `${path}.apiVersion`),
    ...kindErrors(kind, `${path}.kind`),
    ...meta.map((error) => ({ ...error, field: `${path}.${error.field}` })),
  ];
}

function versionErrors(apiVersion: JsonValue | undefined, field: string): readonly FieldError[] {
  if (apiVersion === undefined) return [];
  if (typeof apiVersion !== 'string') return [invalid(field, apiVersion, 'must be a string')];
  if (apiVersion === '') return [invalid(field, apiVersion, 'must not be empty')];
  return apiVersion.split('/').length > 2
    ? [invalid(field, apiVersion, `unexpected GroupVersion string: ${apiVersion}`)]
    : [];
}

function kindErrors(kind: JsonValue | undefined, field: string): readonly FieldError[] {
  if (kind === undefined) return [];
  if (typeof kind !== 'string') return [invalid(field, kind, 'must be a string')];
  if (kind === '') return [invalid(field, kind, 'must not be empty')];
  const problems = checkDns1035Label(kind.toLowerCase());
  return problems.length === 0
    ? []
    : [invalid(field, kind, `may have mixed case, but should otherwise match: ${problems.join(',')}`)];
}
