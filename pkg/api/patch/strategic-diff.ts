/**
 * Computes a strategic merge patch from two documents, the inverse of `strategic-merge.ts`.
 *
 *   podIPs [{ip: a}] -> [{ip: b}]
 *   {"podIPs":[{"ip":"b"},{"ip":"a","$patch":"delete"}],"$setElementOrder/podIPs":[{"ip":"b"}]}
 *   args   [x]       -> [y]             {"args":["y"]}                          a list that is not merged is sent whole
 *   phase  Pending   -> nothing         {"phase":null}
 */
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { elementIdentity } from './element-order.ts';
import { type MemberSchema, type PatchSchema, patchSchemaOf } from './patch-schema.ts';
import { sameTyped } from '../../base/same-json.ts';

type Members = Record<string, JsonValue>;

/**
 * Returns the patch that turns `source` into `target`; {} when they are equal. Null fields count as absent. When items
 * share a merge key, which some lists allow (a node's two InternalIPs), the whole list is sent with `$patch: replace`,
 * and the server puts such items next to one another. Throws PatchError when an item of a merged list lacks its key, as
 * applying would.
 */
export function strategicMergePatchBetween(source: JsonObject, target: JsonObject, typeName: string): JsonObject {
  return objectDifference(source, target, patchSchemaOf(typeName));
}

function objectDifference(source: JsonObject, target: JsonObject, schema: PatchSchema): JsonObject {
  const patch = new Map<string, JsonValue>();
  for (const key of new Set([...Object.keys(source), ...Object.keys(target)])) {
    const [before, after] = [memberOf(source, key), memberOf(target, key)];
    if (sameTyped(before, after)) continue;
    for (const [name, value] of Object.entries(memberDifference(key, before, after, schema.member(key))))
      patch.set(name, value);
  }
  return Object.fromEntries(patch);
}

function memberOf(object: JsonObject, key: string): JsonValue {
  return Object.hasOwn(object, key) ? (object[key] ?? null) : null;
}

function memberDifference(key: string, before: JsonValue, after: JsonValue, member: MemberSchema): Members {
  const whole: Members = Object.fromEntries([[key, after]]);
  if (isJsonObject(before) && isJsonObject(after) && !member.replace)
    return Object.fromEntries([[key, objectDifference(before, after, member.schema)]]);
  if (!Array.isArray(before) || !Array.isArray(after) || !member.mergeLists) return whole;
  const [old, next] = [before as readonly JsonValue[], after as readonly JsonValue[]];
  if (![...old, ...next].some(isJsonObject)) return scalarsDifference(key, old, next);
  return old.every(isJsonObject) && next.every(isJsonObject) ? itemsDifference(key, old, next, member) : whole;
}

function scalarsDifference(key: string, before: readonly JsonValue[], after: readonly JsonValue[]): Members {
  const added = after.filter((item) => !before.includes(item));
  const gone = before.filter((item) => !after.includes(item));
  return {
    ...(added.length === 0 ? {} : { [key]: added }),
    ...(gone.length === 0 ? {} : { [`$deleteFromPrimitiveList/${key}`]: gone }),
    [`$setElementOrder/${key}`]: after,
  };
}

function itemsDifference(
  key: string,
  before: readonly JsonObject[],
  after: readonly JsonObject[],
  { schema, mergeKey }: MemberSchema,
): Members {
  const old = new Map(before.map((item) => [elementIdentity(item, mergeKey), item]));
  const next = new Map(after.map((item) => [elementIdentity(item, mergeKey), item]));
  if (old.size < before.length || next.size < after.length) return { [key]: [...after, { $patch: 'replace' }] };
  const keyOf = (item: JsonObject): JsonObject => ({ [mergeKey]: item[mergeKey] ?? null });
  const changed = after.flatMap((item) => {
    const was = old.get(elementIdentity(item, mergeKey));
    if (was === undefined) return [item];
    return sameTyped(was, item) ? [] : [{ ...objectDifference(was, item, schema), ...keyOf(item) }];
  });
  const gone = before
    .filter((item) => !next.has(elementIdentity(item, mergeKey)))
    .map((item) => ({ ...keyOf(item), $patch: 'delete' }));
  return {
    ...(changed.length + gone.length === 0 ? {} : { [key]: [...changed, ...gone] }),
    [`$setElementOrder/${key}`]: after.map(keyOf),
  };
}
