import { isJsonObject } from '../../base/json.ts';

/**
 * A diff between two JSON values. `[value]` replaces the value, an object holds the diffs of the changed fields, and 0
 * removes a field. Arrays that do not shrink are compared by index.
 *
 *     {"a": 1, "b": [1, 2], "c": 3}  ->  {"a": 1, "b": [1, 5, 6]}
 *     {"b": {"1": [5], "2": [6]}, "c": 0}
 */
export type JsonDiff = readonly [unknown] | { readonly [member: string]: JsonDiff | 0 };

type Fields = Readonly<Record<string, unknown>>;

/** Reports whether two values can be compared field by field. */
const areAlike = (before: unknown, after: unknown): boolean =>
  (isJsonObject(before) && isJsonObject(after)) ||
  (Array.isArray(before) && Array.isArray(after) && after.length >= before.length);

/** Returns undefined if the values are equal. */
export function diffJson(before: unknown, after: unknown): JsonDiff | undefined {
  if (Object.is(before, after)) return undefined;
  if (!areAlike(before, after)) return [after];
  const [old, now] = [before as Fields, after as Fields];
  const fields: [string, JsonDiff | 0][] = [];
  for (const [name, value] of Object.entries(now)) {
    const difference = Object.hasOwn(old, name) ? diffJson(old[name], value) : ([value] as const);
    if (difference !== undefined) fields.push([name, difference]);
  }
  for (const name of Object.keys(old)) if (!Object.hasOwn(now, name)) fields.push([name, 0]);
  // Object.fromEntries is safe for a key named "__proto__".
  return fields.length === 0 ? undefined : Object.fromEntries(fields);
}

/** The result shares unchanged parts with `before`. Throws if the diff does not apply. */
export function applyJsonDiff(before: unknown, difference: JsonDiff | undefined): unknown {
  if (difference === undefined) return before;
  if (Array.isArray(difference)) return difference[0];
  if (typeof before !== 'object' || before === null) throw new TypeError('the diff does not apply to this value');
  const changed = Object.entries(difference as Readonly<Record<string, JsonDiff | 0>>);
  const fields = new Map(Object.entries(before));
  for (const [name, value] of changed)
    if (value === 0) fields.delete(name);
    else fields.set(name, applyJsonDiff(fields.get(name), value));
  return Array.isArray(before) ? [...fields.values()] : Object.fromEntries(fields);
}
