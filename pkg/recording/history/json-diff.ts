/**
 * What turns one JSON value into another: `[value]` in place of it, nothing but the members that differ, or 0 for one that is
 * gone. Arrays that do not shrink are compared place by place.
 *
 *     {"a": 1, "b": [1, 2], "c": 3}  ->  {"a": 1, "b": [1, 5, 6]}
 *     {"b": {"1": [5], "2": [6]}, "c": 0}
 */
export type JsonDiff = readonly [unknown] | { readonly [member: string]: JsonDiff | 0 };

type Members = Readonly<Record<string, unknown>>;

const isMembers = (value: unknown): value is Members =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Whether two values can be compared member by member. */
const areAlike = (before: unknown, after: unknown): boolean =>
  (isMembers(before) && isMembers(after)) ||
  (Array.isArray(before) && Array.isArray(after) && after.length >= before.length);

/** Undefined if both are the same. */
export function diffJson(before: unknown, after: unknown): JsonDiff | undefined {
  if (Object.is(before, after)) return undefined;
  if (!areAlike(before, after)) return [after];
  const [old, now] = [before as Members, after as Members];
  const members: [string, JsonDiff | 0][] = [];
  for (const [name, value] of Object.entries(now)) {
    const difference = Object.hasOwn(old, name) ? diffJson(old[name], value) : ([value] as const);
    if (difference !== undefined) members.push([name, difference]);
  }
  for (const name of Object.keys(old)) if (!Object.hasOwn(now, name)) members.push([name, 0]);
  // fromEntries, since a member may be called "__proto__".
  return members.length === 0 ? undefined : Object.fromEntries(members);
}

/** Shares with `before` what did not change. Throws for a difference that is not one of this value. */
export function applyJsonDiff(before: unknown, difference: JsonDiff | undefined): unknown {
  if (difference === undefined) return before;
  if (Array.isArray(difference)) return difference[0];
  if (typeof before !== 'object' || before === null) throw new TypeError('a difference does not fit its value');
  const changed = Object.entries(difference as Readonly<Record<string, JsonDiff | 0>>);
  const members = new Map(Object.entries(before));
  for (const [name, value] of changed)
    if (value === 0) members.delete(name);
    else members.set(name, applyJsonDiff(members.get(name), value));
  return Array.isArray(before) ? [...members.values()] : Object.fromEntries(members);
}
