import type { JsonObject, JsonValue } from '../../../pkg/base/json.ts';

/** Returns the value at a path of fields and indexes; undefined when it does not exist. */
export function at(object: JsonValue | undefined, ...path: readonly (string | number)[]): JsonValue | undefined {
  let value = object;
  for (const step of path)
    value =
      typeof value === 'object' && value !== null
        ? (value as Readonly<Record<string | number, JsonValue | undefined>>)[step]
        : undefined;
  return value;
}

export function nameOf(object: JsonObject): string {
  return String(at(object, 'metadata', 'name') ?? '');
}
export function versionOf(object: JsonObject): string {
  return String(at(object, 'metadata', 'resourceVersion') ?? '');
}
export function itemsOf(list: JsonObject): readonly JsonObject[] {
  return (list['items'] ?? []) as readonly JsonObject[];
}

/** Returns the object with these fields added to its metadata. */
export function withMeta(object: JsonObject, metadata: JsonObject): JsonObject {
  return { ...object, metadata: { ...(object['metadata'] as JsonObject), ...metadata } };
}
