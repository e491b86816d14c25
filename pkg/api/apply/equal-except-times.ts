import { type JsonObject, type JsonValue, jsonObjects } from '../../base/json.ts';
import { compareUtf8 } from '../../base/bytes.ts';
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

/** The order of the entries depends on the seconds of their times, except that those without a time come first. */
function withoutTimes(entries: JsonValue | undefined): JsonValue {
  const rank = ({ operation, time, manager, apiVersion, subresource }: JsonObject): string =>
    [operation, typeof time === 'string', manager, apiVersion, subresource].join();
  return jsonObjects(entries)
    .toSorted((a, b) => compareUtf8(rank(a), rank(b)))
    .map((entry) => ({ ...entry, time: undefined }));
}
