/**
 * Computes strategic merge patches as upstream's kubectl does. It compares JSON as it is written, without defaults, so
 * `cpu: 0.5` differs from `cpu: 500m`. That decides whether `apply` says "configured" or "unchanged".
 */
import { PatchError } from '../../api/patch/errors.ts';
import { type MemberSchema, type PatchSchema, patchSchemaOf } from '../../api/patch/patch-schema.ts';
import { isJsonObject, type JsonObject, jsonObjects, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { goValue } from '../../api/jsonpath/go-values.ts';
import { withSortedKeys } from '../../base/sort-keys.ts';

/** The kinds of differences to include in a patch. */
interface Wanted {
  readonly changes: boolean;
  readonly deletions: boolean;
}
type Members = Map<string, JsonValue | undefined>;

const isSame = (a: JsonValue | undefined, b: JsonValue | undefined): boolean =>
  jsonText(withSortedKeys(a)) === jsonText(withSortedKeys(b));
const has = (object: JsonObject, key: string): boolean => Object.hasOwn(object, key) && object[key] !== undefined;
const keysOf = (object: JsonObject): readonly string[] => Object.keys(object).filter((key) => has(object, key));

/** Upstream sorts only the old side of a merged list of strings, so an unsorted list always seems to be reordered. */
function hasUnsortedSet(value: JsonValue | undefined, key: string, schema: PatchSchema): boolean {
  if (typeof value !== 'object' || value === null) return false;
  try {
    const field = schema.member(key);
    if (isJsonObject(value))
      return !field.replace && keysOf(value).some((name) => hasUnsortedSet(value[name], name, field.schema));
    return field.mergeLists && typeof value[0] === 'string' && !isSame([...value].sort(), value);
  } catch (err) {
    if (err instanceof PatchError) return false;
    throw err;
  }
}

function diffMaps(
  from: JsonObject,
  to: JsonObject,
  schema: PatchSchema,
  wanted: Wanted,
  retainsKeys = false,
): JsonObject {
  const patch: Members = new Map();
  for (const key of keysOf(to)) {
    const [before, after] = [has(from, key) ? from[key] : undefined, to[key]];
    if (before !== undefined && isSame(before, after) && !hasUnsortedSet(after, key, schema)) continue;
    const areMaps = isJsonObject(before) && isJsonObject(after);
    const member = areMaps || (Array.isArray(before) && Array.isArray(after)) ? schema.member(key) : undefined;
    if (areMaps && member?.replace === false) {
      const inner = diffMaps(before, after, member.schema, wanted, member.retainKeys);
      if (Object.keys(inner).length > 0) patch.set(key, inner);
    } else if (!areMaps && member?.mergeLists === true)
      diffLists(patch, key, before as readonly JsonValue[], after as readonly JsonValue[], member, wanted);
    else if (wanted.changes) patch.set(key, after);
  }
  if (wanted.deletions) for (const key of keysOf(from)) if (!has(to, key)) patch.set(key, null);
  const retained = keysOf(to).filter((key) => to[key] !== null);
  const hasOthers = keysOf(from).some((key) => from[key] !== null && !has(to, key));
  if (retainsKeys && retained.length > 0 && (patch.size > 0 || hasOthers)) patch.set('$retainKeys', retained.sort());
  return Object.fromEntries(patch);
}

function diffLists(
  patch: Members,
  key: string,
  from: readonly JsonValue[],
  to: readonly JsonValue[],
  member: MemberSchema,
  wanted: Wanted,
): void {
  const put = (name: string, list: readonly JsonValue[]): void => void (list.length > 0 && patch.set(name, list));
  if (from.length === 0) return put(key, wanted.changes ? to : []);
  if (!isJsonObject(from[0])) {
    const gone = wanted.deletions ? from.filter((item) => !to.includes(item)).sort() : [];
    put(key, wanted.changes ? to.filter((item) => !from.includes(item)) : []);
    put(`$deleteFromPrimitiveList/${key}`, gone);
    return put(
      `$setElementOrder/${key}`,
      gone.length > 0 || (wanted.changes && !isSame([...from].sort(), to)) ? to : [],
    );
  }
  const { mergeKey, schema, retainKeys } = member;
  const identity = (item: JsonValue): JsonObject => {
    if (isJsonObject(item) && has(item, mergeKey)) return { [mergeKey]: item[mergeKey] };
    throw new PatchError('badRequest', `map: ${goValue(item)} does not contain declared merge key: ${mergeKey}`);
  };
  const nameOf = (item: JsonValue): string => goValue(identity(item)[mergeKey]);
  // Items that share a key are paired in their order.
  const unmatched = new Map<string, JsonObject[]>();
  for (const item of from) unmatched.set(nameOf(item), [...(unmatched.get(nameOf(item)) ?? []), item as JsonObject]);
  const changed = to.flatMap((item) => {
    const before = unmatched.get(nameOf(item))?.shift();
    if (before === undefined) return wanted.changes ? [item] : [];
    const inner = diffMaps(before, item as JsonObject, schema, wanted, retainKeys);
    return Object.keys(inner).length === 0 ? [] : [{ ...inner, ...identity(item) }];
  });
  const gone = [...unmatched.keys()].sort().flatMap((name) => (wanted.deletions ? (unmatched.get(name) ?? []) : []));
  const items = [...changed, ...gone.map((item) => ({ ...identity(item), $patch: 'delete' }))];
  put(key, items);
  if (items.length > 0 || (wanted.changes && !isSame(from.map(nameOf), to.map(nameOf))))
    put(`$setElementOrder/${key}`, to.map(identity));
}

/** Merges a patch of deletions with a patch of changes. */
function joinPatches(deletions: JsonObject, changes: JsonObject, schema: PatchSchema): JsonObject {
  const patch: Members = new Map(Object.entries(deletions));
  for (const [key, change] of Object.entries(changes)) {
    const deletion = patch.get(key);
    patch.set(key, change);
    if (isJsonObject(deletion) && isJsonObject(change))
      patch.set(key, joinPatches(deletion, change, schema.member(key).schema));
    if (key.startsWith('$') || !Array.isArray(deletion) || !Array.isArray(change)) continue;
    const { mergeKey, schema: itemSchema } = schema.member(key);
    const items = [...(deletion as readonly JsonObject[])];
    for (const item of change as readonly JsonObject[]) {
      const at = items.findIndex((other) => other[mergeKey] === item[mergeKey] && other['$patch'] === undefined);
      if (at < 0) items.push(item);
      else items[at] = joinPatches(items[at] ?? {}, item, itemSchema);
    }
    const order = jsonObjects(changes[`$setElementOrder/${key}`] ?? deletions[`$setElementOrder/${key}`]).map(
      (item) => item[mergeKey],
    );
    const rank = (item: JsonObject): number =>
      item['$patch'] === undefined ? order.indexOf(item[mergeKey]) : order.length;
    patch.set(
      key,
      items.sort((a, b) => rank(a) - rank(b)),
    );
  }
  return Object.fromEntries(patch);
}

/** Returns the patch from one object to another. Throws PatchError. */
export function twoWayStrategicPatch(from: JsonObject, to: JsonObject, typeName: string): JsonObject {
  return diffMaps(from, to, patchSchemaOf(typeName), { changes: true, deletions: true });
}

/** Whether two patches give one field different values. */
export function patchesConflict(left: JsonObject, right: JsonObject, schema: PatchSchema): boolean {
  if (left['$patch'] !== right['$patch']) return true;
  return keysOf(left).some((key) => {
    if (key.startsWith('$') || !has(right, key)) return false;
    const [a, b] = [left[key], right[key]];
    if (isJsonObject(a) && isJsonObject(b))
      return !schema.member(key).replace && patchesConflict(a, b, schema.member(key).schema);
    if (!Array.isArray(a) || !Array.isArray(b)) return !isSame(a, b);
    return listsConflict(a as readonly JsonValue[], b as readonly JsonValue[], schema.member(key));
  });
}

function listsConflict(left: readonly JsonValue[], right: readonly JsonValue[], member: MemberSchema): boolean {
  const { mergeLists, mergeKey, schema } = member;
  const [items, others] = [left.filter(isJsonObject), right.filter(isJsonObject)];
  if (mergeLists) {
    const byKey = new Map(others.map((other) => [other[mergeKey], other]));
    return items.some((item) => patchesConflict(item, byKey.get(item[mergeKey]) ?? item, schema));
  }
  if (left.length !== right.length) return true;
  if (items.length === 0) return !isSame([...new Set(left)].sort(), [...new Set(right)].sort());
  return items.some((item, at) => patchesConflict(item, others[at] ?? item, schema));
}

/**
 * Returns the patch that gives `live` everything in `wanted`, and removes what only `before` has. Throws PatchError.
 */
export function threeWayStrategicPatch(
  before: JsonObject,
  wanted: JsonObject,
  live: JsonObject,
  typeName: string,
): JsonObject {
  const schema = patchSchemaOf(typeName);
  const deletions = diffMaps(before, wanted, schema, { changes: false, deletions: true });
  return joinPatches(deletions, diffMaps(live, wanted, schema, { changes: true, deletions: false }), schema);
}
