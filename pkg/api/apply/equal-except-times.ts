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

/** The order of the entries follows from their times. */
function withoutTimes(entries: JsonValue | undefined): JsonValue {
  const writer = ({ operation, apiVersion, subresource, manager }: JsonObject): string =>
    [operation, apiVersion, subresource, manager].join();
  return jsonObjects(entries)
    .map((entry): JsonObject => ({ ...entry, time: undefined }))
    .sort((a, b) => compareUtf8(writer(a), writer(b)));
}
