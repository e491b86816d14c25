import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { metadataOf } from '../meta/accessors.ts';
import { sameTyped, sameTypedExcept } from '../../base/same-json.ts';

/**
 * Reports whether two objects are equal except for the times in managedFields: then writing one over the other changes
 * nothing.
 */
export function equalExceptTimes(a: JsonObject, b: JsonObject): boolean {
  if (a === b) return true;
  const [metadata, other] = [metadataOf(a), metadataOf(b)];
  // The managed fields are the largest part, and rarely the only one that changes.
  return (
    sameTypedExcept(metadata, other, 'managedFields') &&
    sameTypedExcept(a, b, 'metadata') &&
    sameTyped(withoutTimes(metadata['managedFields']), withoutTimes(other['managedFields']))
  );
}

function withoutTimes(entries: JsonValue | undefined): JsonValue | undefined {
  if (!Array.isArray(entries)) return entries;
  return (entries as readonly JsonValue[]).map((entry) =>
    isJsonObject(entry) ? { ...entry, time: undefined } : entry,
  );
}
