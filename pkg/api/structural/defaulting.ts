/**
 * Sets the defaults of a structural schema, and drops nulls that it does not allow. Both functions return the same
 * value when nothing changes.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { pruneValue } from './prune.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';
import { spend } from '../../base/work.ts';
import { memberOf, objectFromEntries } from '../apply/values.ts';

function isForbiddenNull(value: JsonValue | undefined, schema: StructuralSchema | undefined): boolean {
  return value === null && schema !== undefined && !schema.nullable;
}

/** Drops nulls that are not allowed and that no default replaces. */
export function dropForbiddenNulls(value: JsonValue, schema: StructuralSchema | undefined): JsonValue {
  if (schema === undefined) return value;
  if (Array.isArray(value))
    return eachItem(value as readonly JsonValue[], (item) => dropForbiddenNulls(item, schema.items));
  if (!isJsonObject(value)) return value;
  return eachMember(value, (key, member) => {
    const own = schema.properties.get(key) ?? elementSchema(schema);
    return isForbiddenNull(member, own) && own?.default === undefined ? undefined : dropForbiddenNulls(member, own);
  });
}

/** Sets the default of fields that are absent or a forbidden null, then the defaults inside those defaults. */
export function setSchemaDefaults(value: JsonValue, schema: StructuralSchema | undefined): JsonValue {
  if (schema === undefined) return value;
  // A default below additionalProperties may have fields that its own schema does not declare.
  if (isForbiddenNull(value, schema)) value = pruneValue(schema.default ?? null, schema);
  if (Array.isArray(value))
    return eachItem(value as readonly JsonValue[], (item) => setSchemaDefaults(item, schema.items));
  if (!isJsonObject(value)) return value;
  return eachMember(withAbsent(value, schema), (key, member) =>
    setSchemaDefaults(member, schema.properties.get(key) ?? elementSchema(schema)),
  );
}

function withAbsent(map: JsonObject, schema: StructuralSchema): JsonObject {
  const missing: [string, JsonValue][] = [];
  spend(schema.properties.size / 4);
  for (const [name, own] of schema.properties) {
    if (own.default !== undefined && memberOf(map, name) === undefined)
      missing.push([name, pruneValue(own.default, own)]);
  }
  spend(6 * missing.length);
  return missing.length === 0 ? map : Object.fromEntries([...Object.entries(map), ...missing]);
}

function eachItem(items: readonly JsonValue[], change: (item: JsonValue) => JsonValue): readonly JsonValue[] {
  spend(items.length);
  let changed = false;
  const next = items.map((item) => {
    const made = change(item);
    changed ||= made !== item;
    return made;
  });
  return changed ? next : items;
}

function eachMember(map: JsonObject, change: (key: string, member: JsonValue) => JsonValue | undefined): JsonObject {
  let changed = false;
  const entries: [string, JsonValue][] = [];
  for (const key of Object.keys(map)) {
    const member = map[key];
    if (member === undefined) continue;
    const made = change(key, member);
    changed ||= made !== member;
    if (made !== undefined) entries.push([key, made]);
  }
  spend(2 + entries.length);
  return changed ? objectFromEntries(entries) : map;
}
