/**
 * Strategic merge patch: a merge patch that uses the schema to merge lists that are sets or maps, and that can contain
 * directives:
 *
 *   {"containers":[{"name":"a","image":"x"}]}              changes container a, leaves b
 *   {"containers":[{"name":"b","$patch":"delete"}]}        removes b
 *   {"containers":[{"name":"c"},{"$patch":"replace"}]}     replaces the list by c
 *   {"strategy":{"$retainKeys":["type"],"type":"Recreate"}}  removes fields that are not listed
 *   {"$deleteFromPrimitiveList/finalizers":["x"]}          removes from a list of scalars
 *   {"$setElementOrder/containers":[{"name":"b"},{"name":"a"}]}  sorts the list
 */
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { jsonKind } from '../decode/scalars.ts';
import { withoutNulls } from '../without-nulls.ts';
import { checkSetElementOrder, elementIdentity, goText, noMergeKey, orderItems, positions } from './element-order.ts';
import { PatchError } from './errors.ts';
import { type MemberSchema, type PatchSchema, patchSchemaOf } from './patch-schema.ts';
import { spend } from '../../base/work.ts';
import { mapOfKeys } from '../map-of.ts';

const directive = '$patch';
const retainKeys = '$retainKeys';
const deletePrefix = '$deleteFromPrimitiveList/';
const orderPrefix = '$setElementOrder/';

/**
 * Applies a patch and returns a new document. Throws PatchError. `typeName` is the full name of the document's type in
 * the schema tables.
 */
export function applyStrategicMergePatch(document: JsonObject, patch: JsonValue, typeName: string): JsonObject {
  if (patch === null) return document;
  if (!isJsonObject(patch))
    throw new PatchError(
      'badRequest',
      `json: cannot unmarshal ${jsonKind(patch)} into Go value of type map[string]interface {}`,
    );
  return mergeObject(document, patch, patchSchemaOf(typeName));
}

function mergeObject(original: JsonObject, patch: JsonObject, schema: PatchSchema): JsonObject {
  const order = Object.hasOwn(patch, directive) ? patch[directive] : undefined;
  if (order === 'replace') return withoutMember(patch, directive);
  if (order === 'delete') return {};
  if (order !== undefined)
    throw new PatchError('internal', `unknown patch type: ${goText(order)} in map: ${goText(patch)}`);
  const result = membersOf(retained(original, patch));
  const changes = membersOf(patch);
  changes.delete(retainKeys);
  applyElementOrders(result, changes, schema);
  for (const [key, change] of changes) {
    if (`${key}/` === deletePrefix) throw new PatchError('badRequest', 'invalid patch format of primitive list');
    if (key.startsWith(deletePrefix))
      deleteFromPrimitives(result, key.slice(deletePrefix.length), change ?? null, schema);
    else mergeMember(result, key, change ?? null, schema);
  }
  return mapOfKeys([...result.keys()], (key) => result.get(key));
}

function membersOf(object: JsonObject): Map<string, JsonValue | undefined> {
  const members = new Map<string, JsonValue | undefined>();
  for (const key of Object.keys(object)) members.set(key, object[key]);
  spend(10 + 4 * members.size);
  return members;
}

function mergeMember(
  result: Map<string, JsonValue | undefined>,
  key: string,
  change: JsonValue,
  schema: PatchSchema,
): void {
  if (change === null) {
    result.delete(key);
    return;
  }
  const current = result.get(key);
  if (isJsonObject(current) && isJsonObject(change)) {
    const member = schema.member(key);
    result.set(key, member.replace ? change : mergeObject(current, change, member.schema));
  } else if (Array.isArray(current) && Array.isArray(change)) {
    result.set(key, mergeList(current as readonly JsonValue[], change as readonly JsonValue[], schema.member(key)));
  } else {
    const clean = withoutDirectives(withoutNulls({ change })['change'] ?? null);
    if (clean === undefined) result.delete(key);
    else result.set(key, clean);
  }
}

/** Removes the fields that $retainKeys does not list. */
function retained(original: JsonObject, patch: JsonObject): JsonObject {
  const list = Object.hasOwn(patch, retainKeys) ? patch[retainKeys] : undefined;
  if (list === undefined) return original;
  if (!Array.isArray(list)) throw new PatchError('badRequest', 'invalid patch format of retainKeys');
  const kept = new Set<JsonValue>(list as readonly JsonValue[]);
  for (const [key, value] of Object.entries(patch)) {
    if (key === retainKeys || value === null || key.startsWith(deletePrefix) || key.startsWith(orderPrefix)) continue;
    if (!kept.has(key)) throw new PatchError('badRequest', 'invalid patch format of retainKeys');
  }
  return Object.fromEntries(Object.entries(original).filter(([key]) => kept.has(key)));
}

/** Applies every $setElementOrder/x together with the list x of the same patch, and removes both from `changes`. */
function applyElementOrders(
  result: Map<string, JsonValue | undefined>,
  changes: Map<string, JsonValue | undefined>,
  schema: PatchSchema,
): void {
  for (const [key, order] of [...changes]) {
    if (!key.startsWith(orderPrefix)) continue;
    changes.delete(key);
    const name = key.slice(orderPrefix.length);
    const [wanted, original, change] = [
      listOf(order ?? null),
      optionalList(result.get(name)),
      optionalList(changes.get(name)),
    ];
    const member = schema.member(name);
    if (change !== undefined) checkSetElementOrder(change, wanted, member.mergeKey);
    if (original === undefined && change === undefined) continue;
    let merged: JsonValue;
    if (change === undefined) merged = original ?? [];
    else if (original === undefined) merged = withoutDirectives(change) ?? [];
    else merged = mergeList(original, change, member);
    changes.delete(name);
    const items = merged as readonly JsonValue[];
    result.set(name, orderItems(items, wanted, serverOrder(original ?? [], items, member), member.mergeKey));
  }
}

/** Upstream merges in place, so new items count as the server's last ones, up to the number of deleted items. */
function serverOrder(
  original: readonly JsonValue[],
  merged: readonly JsonValue[],
  { mergeKey, mergeLists }: MemberSchema,
): readonly JsonValue[] {
  if (!mergeLists || mergeKey === '') return original;
  const before = positions(original, mergeKey);
  const after = positions(merged, mergeKey);
  const kept = original.filter((item) => after.has(elementIdentity(item, mergeKey)));
  return [...kept, ...merged.filter((item) => !before.has(elementIdentity(item, mergeKey)))].slice(0, original.length);
}

function listOf(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value as readonly JsonValue[];
  const kind = jsonKind(value);
  const found =
    kind === 'object'
      ? 'map[string]interface {}'
      : kind === 'number'
        ? typeof value === 'bigint' || Number.isSafeInteger(value)
          ? 'int64'
          : 'float64'
        : kind;
  throw new PatchError('internal', `expected a []interface {}, but received a ${found}`);
}

function optionalList(value: JsonValue | undefined): readonly JsonValue[] | undefined {
  return value === undefined || value === null ? undefined : listOf(value);
}

/**
 * Removes items from a list of scalars. Null removes the whole list; anything else that is no list, or an absent
 * target, has no effect.
 */
function deleteFromPrimitives(
  result: Map<string, JsonValue | undefined>,
  name: string,
  change: JsonValue,
  schema: PatchSchema,
): void {
  if (change === null) result.delete(name);
  const current = result.get(name);
  if (!Array.isArray(change) || !Array.isArray(current)) return;
  const [list, unwanted] = [current as readonly JsonValue[], change as readonly JsonValue[]];
  if ((list.length === 0 ? unwanted : list).some(isJsonObject)) {
    // Upstream merges lists of objects here, whatever strategy the schema has.
    result.set(name, mergeList(list, unwanted, { ...schema.member(name), mergeLists: true }));
    return;
  }
  checkItems(list, unwanted);
  const gone = new Set(unwanted.map((item) => jsonText(item)));
  result.set(
    name,
    list.filter((item) => !gone.has(jsonText(item))),
  );
}

/** The items of merged lists must all have one type and must not be lists. */
function checkItems(original: readonly JsonValue[], patch: readonly JsonValue[]): void {
  spend(2 * (original.length + patch.length));
  if (Array.isArray(original[0] ?? patch[0])) throw new PatchError('invalid', 'lists of lists are not supported');
  if (new Set([...original, ...patch].map(jsonKind)).size > 1)
    throw new PatchError('internal', `list element types are not identical: ${goText([original, patch])}`);
}

function mergeList(
  original: readonly JsonValue[],
  patch: readonly JsonValue[],
  member: MemberSchema,
): readonly JsonValue[] {
  if (!member.mergeLists) return patch;
  if (original.length === 0 && patch.length === 0) return original;
  checkItems(original, patch);
  if (![...original, ...patch].some(isJsonObject)) {
    const merged = [...new Map([...original, ...patch].map((item) => [jsonText(item), item])).values()];
    return orderItems(merged, patch, original, '');
  }
  if (member.mergeKey === '')
    throw new PatchError('internal', `cannot merge lists without merge key for ${member.schema.name}`);
  const { kept, changes } = applyItemDirectives(original, patch, member.mergeKey);
  const merged: JsonValue[] = [...kept];
  const places = positions(changes.length === 0 ? [] : kept, member.mergeKey);
  for (const change of changes) {
    const identity = elementIdentity(change, member.mergeKey);
    const index = places.get(identity);
    const current = index === undefined ? undefined : merged[index];
    if (index !== undefined && isJsonObject(current)) merged[index] = mergeObject(current, change, member.schema);
    else places.set(identity, merged.push(change) - 1);
  }
  return orderItems(merged, changes, kept, member.mergeKey);
}

/** Separates the items with $patch, which are directives about the list, from the changed items. */
function applyItemDirectives(
  original: readonly JsonValue[],
  patch: readonly JsonValue[],
  mergeKey: string,
): { readonly kept: readonly JsonValue[]; readonly changes: readonly JsonObject[] } {
  const deleted = new Set<string>();
  let replace = false;
  const changes: JsonObject[] = [];
  for (const item of patch) {
    if (!isJsonObject(item)) continue;
    const order = Object.hasOwn(item, directive) ? item[directive] : undefined;
    if (order === undefined) changes.push(item);
    else if (order === 'delete') {
      if (!Object.hasOwn(item, mergeKey)) throw noMergeKey(item, mergeKey);
      deleted.add(elementIdentity(item, mergeKey));
    } else if (order === 'replace') replace = true;
    else if (order === 'merge') throw new PatchError('internal', 'merging lists cannot yet be specified in the patch');
    else throw new PatchError('internal', `unknown patch type: ${goText(order)} in map: ${goText(item)}`);
  }
  const kept = deleted.size === 0 ? original : original.filter((item) => !deleted.has(elementIdentity(item, mergeKey)));
  return replace ? { kept: changes, changes: [] } : { kept, changes };
}

/**
 * Cleans a value that the patch adds where nothing, or a value of another type, was. Parts with $patch are dropped
 * because they have nothing to act on; other directives stay as unknown fields.
 */
function withoutDirectives(value: JsonValue): JsonValue | undefined {
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map(withoutDirectives).filter((item) => item !== undefined);
  if (!isJsonObject(value)) return value;
  if (Object.hasOwn(value, directive)) return undefined;
  const isDirective = (item: JsonValue | undefined): boolean => isJsonObject(item) && Object.hasOwn(item, directive);
  return mapOfKeys(
    Object.keys(value).filter((key) => !isDirective(value[key])),
    (key) => withoutDirectives(value[key] ?? null),
  );
}

function withoutMember(object: JsonObject, name: string): JsonObject {
  return Object.fromEntries(Object.entries(object).filter(([key]) => key !== name));
}
