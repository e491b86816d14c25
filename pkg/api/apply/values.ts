/**
 * Returns the keys whose value is not undefined. In this package an undefined field is absent, while null is a value.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { spend } from '../../base/work.ts';
import { setMember } from '../map-of.ts';

export function keysOf(object: JsonObject): readonly string[] {
  return Object.keys(object).filter((key) => object[key] !== undefined);
}

/** Reads an own field, also one called __proto__. */
export function memberOf(object: JsonObject | undefined, key: string): JsonValue | undefined {
  return object !== undefined && Object.hasOwn(object, key) ? object[key] : undefined;
}

export function asMap(value: JsonValue | undefined): JsonObject | undefined {
  return isJsonObject(value) ? value : undefined;
}

export function asList(value: JsonValue | undefined): readonly JsonValue[] | undefined {
  return Array.isArray(value) ? (value as readonly JsonValue[]) : undefined;
}

/** Returns the keys of both objects without duplicates. */
export function unionOfKeys(a: JsonObject | undefined, b: JsonObject | undefined): readonly string[] {
  if (a === undefined) return b === undefined ? [] : keysOf(b);
  if (b === undefined) return keysOf(a);
  const keys = [...keysOf(a)];
  for (const key of keysOf(b)) if (memberOf(a, key) === undefined) keys.push(key);
  return keys;
}

export function isEmptyMap(value: JsonObject | undefined): boolean {
  if (value === undefined) return true;
  for (const key in value) if (value[key] !== undefined) return false;
  return true;
}

export function objectFromEntries(entries: readonly (readonly [string, JsonValue])[]): JsonObject {
  spend(2 * entries.length);
  const map: Record<string, JsonValue> = {};
  for (const [key, value] of entries) setMember(map, key, value);
  return map;
}
