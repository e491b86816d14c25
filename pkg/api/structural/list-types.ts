/** Returns errors for duplicate items in lists of the types set and map. */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';
import type { FieldError } from '../behavior.ts';
import { duplicate, invalid } from '../field-errors.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';
import { spend } from '../../base/work.ts';

export function listTypeErrors(
  value: JsonValue,
  schema: StructuralSchema | undefined,
  path = '',
): readonly FieldError[] {
  if (schema === undefined || typeof value !== 'object') return [];
  if (Array.isArray(value)) {
    const items = value as readonly JsonValue[];
    return [
      ...duplicateErrors(items, schema, path),
      ...items.flatMap((item, index) => listTypeErrors(item, schema.items, `${path}[${String(index)}]`)),
    ];
  }
  if (!isJsonObject(value)) return [];
  return Object.keys(value).flatMap((key) => {
    const member = value[key];
    const own = schema.properties.get(key) ?? elementSchema(schema);
    if (member === undefined || own === undefined) return [];
    const below = schema.properties.has(key) ? (path === '' ? key : `${path}.${key}`) : `${path}[${key}]`;
    return listTypeErrors(member, own, below);
  });
}

function duplicateErrors(
  items: readonly JsonValue[],
  { listType, mapKeys }: StructuralSchema,
  path: string,
): readonly FieldError[] {
  if (listType !== 'set' && listType !== 'map') return [];
  const stranger = listType === 'set' ? -1 : items.findIndex((item) => item !== null && !isJsonObject(item));
  if (stranger >= 0)
    return [
      invalid(
        `${path}[${String(stranger)}]`,
        items[stranger] ?? null,
        'must be an object for an array of list-type map',
      ),
    ];
  const counts = new Map<string, number>();
  return items.flatMap((item, index) => {
    const value = listType === 'set' ? item : keysOf(item, mapKeys);
    const text = jsonText(withSortedKeys(value));
    spend(10 + text.length / 8);
    const count = (counts.get(text) ?? 0) + 1;
    counts.set(text, count);
    // Reports each duplicate once, at its second occurrence.
    return count === 2 ? [duplicate(`${path}[${String(index)}]`, value)] : [];
  });
}

function keysOf(item: JsonValue, mapKeys: readonly string[]): JsonObject {
  spend(2 * mapKeys.length);
  const map = isJsonObject(item) ? item : {};
  return Object.fromEntries(
    [...mapKeys]
      .sort()
      .filter((key) => map[key] !== undefined)
      .map((key) => [key, map[key]]),
  );
}
