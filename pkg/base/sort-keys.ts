import { isJsonObject, type JsonValue } from './json.ts';

/** Returns a copy with the keys of every object sorted, as Go encodes maps. */
export function withSortedKeys(value: JsonValue | undefined): JsonValue | undefined {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => withSortedKeys(item) ?? null);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((key) => [key, withSortedKeys(value[key])]),
  );
}
