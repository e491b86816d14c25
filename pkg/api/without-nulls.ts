import type { JsonObject, JsonValue } from '../base/json.ts';

/**
 * Returns the object without null fields, at any depth; nulls in lists stay. Returns the same object when there are
 * none.
 */
export function withoutNulls(object: JsonObject): JsonObject {
  return stripped(object) as JsonObject;
}

function stripped(value: JsonValue): JsonValue {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const list = value as readonly JsonValue[];
    let next: JsonValue[] | undefined;
    for (let index = 0; index < list.length; index++) {
      const item = list[index] as JsonValue;
      const kept = stripped(item);
      if (kept !== item) (next ??= [...list])[index] = kept;
    }
    return next ?? value;
  }
  return strippedMap(value as JsonObject);
}

function strippedMap(map: JsonObject): JsonObject {
  let next: Record<string, JsonValue> | undefined;
  for (const key in map) {
    const member = map[key];
    if (member === undefined) continue;
    const kept = typeof member === 'object' ? stripped(member) : member;
    if (next === undefined && (kept !== member || kept === null)) next = membersBefore(map, key);
    if (next !== undefined && kept !== null) next[key] = kept;
  }
  return next ?? map;
}

function membersBefore(map: JsonObject, end: string): Record<string, JsonValue> {
  const members: Record<string, JsonValue> = {};
  for (const key of Object.keys(map)) {
    if (key === end) break;
    const member = map[key];
    if (member !== undefined) members[key] = member;
  }
  return members;
}
