/** Matches the values of an update with the old ones, for transition rules and for ratcheting. */
import { isJsonObject, type JsonObject, type JsonValue, textsOf } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { sameJson } from '../../base/same-json.ts';
import { spend } from '../../base/work.ts';
import { keysOf, memberOf, asMap } from '../apply/values.ts';

/** An old value and its schema. */
export interface Correlated {
  readonly value: JsonValue;
  readonly schema: JsonObject;
}

/** A field without a schema is not matched. */
export function correlatedMember(old: Correlated | undefined, key: string): Correlated | undefined {
  if (old === undefined || !isJsonObject(old.value)) return undefined;
  const value = memberOf(old.value, key);
  const schema =
    memberOf(old.schema['properties'] as JsonObject | undefined, key) ?? old.schema['additionalProperties'];
  return value === undefined || !isJsonObject(schema) ? undefined : { value, schema };
}

const isKeyed = (schema: JsonObject): boolean => schema['x-kubernetes-list-type'] === 'map';

/** Returns a function that finds the old value of an item. Only lists of type map can match items. */
export function correlatedItems(old: Correlated | undefined): (item: JsonValue) => Correlated | undefined {
  if (old === undefined || !isKeyed(old.schema) || !Array.isArray(old.value)) return () => undefined;
  const schema = old.schema['items'] as JsonObject;
  const keys = textsOf(old.schema['x-kubernetes-list-map-keys']);
  const byKey = new Map((old.value as readonly JsonValue[]).map((value) => [itemKey(value, keys), { value, schema }]));
  byKey.delete(undefined);
  return (item) => byKey.get(itemKey(item, keys));
}

/** An item that lacks a key is not matched. */
function itemKey(item: JsonValue, keys: readonly string[]): string | undefined {
  const values = keys.map((key) => memberOf(asMap(item), key) ?? null);
  return values.some((value) => typeof value === 'object') ? undefined : jsonText(values);
}

/** The order of a keyed list does not count. A map with a field that cannot be matched counts as changed. */
export function isUnchanged(value: JsonValue | undefined, old: Correlated | undefined): boolean {
  if (old === undefined) return false;
  if (isJsonObject(value) && isJsonObject(old.value)) {
    const keys = keysOf(value);
    spend(keys.length);
    return (
      keys.length === keysOf(old.value).length &&
      keys.every((key) => isUnchanged(value[key], correlatedMember(old, key)))
    );
  }
  if (!isKeyed(old.schema) || !Array.isArray(value) || !Array.isArray(old.value)) return sameJson(value, old.value);
  const before = correlatedItems(old);
  return value.length === old.value.length && value.every((item: JsonValue) => isUnchanged(item, before(item)));
}
