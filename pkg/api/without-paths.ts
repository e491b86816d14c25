import type { JsonObject, JsonValue } from '../base/json.ts';
import { withMembers } from './strategy.ts';

type Path = readonly string[];

export function hasValueAt(value: JsonValue | undefined, path: Path, depth = 0): boolean {
  const step = path[depth];
  if (step === undefined) return value !== undefined;
  if (typeof value !== 'object' || value === null) return false;
  return step === '*'
    ? Object.values(value).some((item) => hasValueAt(item as JsonValue, path, depth + 1))
    : hasValueAt((value as JsonObject)[step], path, depth + 1);
}

function without(value: JsonValue, path: Path): JsonValue {
  if (!hasValueAt(value, path)) return value;
  const [step = '', ...rest] = path;
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => without(item, rest));
  const holder = value as JsonObject;
  if (step === '*')
    return Object.fromEntries(Object.entries(holder).map(([key, item]) => [key, without(item as JsonValue, rest)]));
  return withMembers(holder, { [step]: rest.length === 0 ? undefined : without(holder[step] ?? null, rest) });
}

/** Returns the same object if it has none of the paths. `*` is every item of a list and every value of a map. */
export function withoutPaths(object: JsonObject, paths: readonly Path[]): JsonObject {
  return paths.reduce((result, path) => without(result, path) as JsonObject, object);
}
