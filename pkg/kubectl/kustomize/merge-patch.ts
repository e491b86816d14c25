import { typeNameOf } from '../../api/codec/find-type.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { type MemberSchema, type PatchSchema, patchSchemaOf } from '../../api/patch/patch-schema.ts';
import { attempt } from '../../base/errors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { BuildError } from './build-error.ts';

const directive = '$patch';

/**
 * Applies a strategic merge patch. Unlike on the server, the list items in the patch come first in the result. Returns
 * undefined if the patch deletes the object.
 */
export function mergePatch(object: JsonObject, patch: JsonObject): JsonObject | undefined {
  const { apiVersion, kind } = object;
  const { group, version } = splitApiVersion(String(apiVersion));
  const typeName = typeNameOf(group, version, String(kind));
  return mergeMaps(object, patch, typeName === undefined ? undefined : patchSchemaOf(typeName));
}

/** Unknown fields have no schema, so their maps are merged and their lists replaced. */
function memberOf(schema: PatchSchema | undefined, name: string): MemberSchema | undefined {
  return attempt(() => schema?.member(name));
}

function mergeMaps(target: JsonObject, patch: JsonObject, schema: PatchSchema | undefined): JsonObject | undefined {
  const { [directive]: order, ...members } = patch;
  if (order === 'delete') return undefined;
  if (order === 'replace') return plain(members) as JsonObject;
  if (order !== undefined && order !== 'merge')
    throw new BuildError(`unknown patch strategy '${typeof order === 'string' ? order : JSON.stringify(order)}'`);
  const merged: Record<string, JsonValue | undefined> = { ...target };
  for (const [name, value] of Object.entries(members)) {
    const next = mergeValues(target[name], value, memberOf(schema, name));
    if (next === undefined) delete merged[name];
    else merged[name] = next;
  }
  return merged;
}

function mergeValues(
  target: JsonValue | undefined,
  patch: JsonValue | undefined,
  member: MemberSchema | undefined,
): JsonValue | undefined {
  if (patch === null || patch === undefined) return undefined;
  if (isJsonObject(patch)) return mergeMaps(isJsonObject(target) ? target : {}, patch, member?.schema);
  if (!Array.isArray(patch)) return patch;
  const items = patch as readonly JsonValue[];
  const before = Array.isArray(target) ? (target as readonly JsonValue[]) : [];
  return member?.mergeLists === true ? mergeLists(before, items, member) : plain(items);
}

function mergeLists(
  target: readonly JsonValue[],
  patch: readonly JsonValue[],
  { mergeKey, schema }: MemberSchema,
): JsonValue | undefined {
  // An item with only a $patch directive applies to the whole list.
  const order = patch.find((item) => isJsonObject(item) && Object.keys(item).join() === directive);
  const items = patch.filter((item) => item !== order);
  if (isJsonObject(order) && order[directive] === 'delete') return undefined;
  if (isJsonObject(order) && order[directive] === 'replace') return plain(items);
  if (mergeKey === '') return [...new Set([...items, ...target])];
  const keyOf = (item: JsonValue): JsonValue | undefined => (isJsonObject(item) ? item[mergeKey] : undefined);
  const used = new Set<JsonValue>();
  const first = items.flatMap((item) => {
    const found = target.find((each) => keyOf(each) !== undefined && keyOf(each) === keyOf(item));
    if (found !== undefined) used.add(found);
    const merged = isJsonObject(item) ? mergeMaps(isJsonObject(found) ? found : {}, item, schema) : item;
    return merged === undefined ? [] : [merged];
  });
  return [...first, ...target.filter((item) => !used.has(item))];
}

/** Removes directives and nulls, which only apply to existing values. */
function plain(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map(plain);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.entries(value).flatMap(([name, member]) =>
      name === directive || member === null || member === undefined ? [] : [[name, plain(member)]],
    ),
  );
}
