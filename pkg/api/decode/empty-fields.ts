/**
 * Go distinguishes an empty list or map from an absent one, until the object is stored. Decoding drops them, and notes
 * where they were, for the few steps of a write in which upstream sees the difference.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { at } from '../behavior.ts';

export interface EmptyField {
  readonly path: readonly (string | number)[];
  readonly value: JsonValue;
  /** Field managers see it: JSON does not omit it, or it is part of an atomic list. */
  readonly isTracked: boolean;
}

/** Restoring a field copies its parents, so the number is limited. */
export const emptyFieldsMax = 100;

/** Restores the fields that have not got a default, and whose parent still exists. */
export function withEmptyFields(object: JsonObject, fields: readonly EmptyField[] = []): JsonObject {
  return fields.reduce((result, { path, value }) => restored(result, path, value) as JsonObject, object);
}

function restored(
  parent: JsonValue | undefined,
  [key, ...rest]: EmptyField['path'],
  value: JsonValue,
): JsonValue | undefined {
  if (key === undefined) return parent ?? value;
  if (isJsonObject(parent)) return { ...parent, [key]: restored(at(parent, key), rest, value) };
  return Array.isArray(parent)
    ? (parent as readonly JsonValue[]).map((item, index) =>
        index === key ? (restored(item, rest, value) ?? item) : item,
      )
    : parent;
}
