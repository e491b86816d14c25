import { compareQuantities, isQuantity } from '../../api/quantity.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { isJsonNumber, type JsonValue } from '../../base/json.ts';
import { Failure } from '../failure.ts';
import type { JsonPathTemplate } from '../../api/jsonpath/template.ts';

/** Sorts by the value at the path, with missing values first. Returns undefined if no item has a value. */
export function sortedBy<T>(
  items: readonly T[],
  path: JsonPathTemplate,
  valueOf: (item: T) => JsonValue,
): readonly T[] | undefined {
  const rows = items.map((item) => ({ item, value: path.find(valueOf(item))[0]?.[0] }));
  if (items.length > 0 && rows.every(({ value }) => value === undefined)) return undefined;
  return rows.sort((a, b) => compare(a.value, b.value)).map(({ item }) => item);
}

function compare(a: JsonValue | undefined, b: JsonValue | undefined): number {
  if (a === undefined || a === null || b === undefined || b === null)
    return Number((a ?? null) !== null) - Number((b ?? null) !== null);
  if (typeof a === 'string' && typeof b === 'string')
    return isQuantity(a) && isQuantity(b) ? compareQuantities(a, b) : compareUtf8(a, b);
  if (
    typeof a === 'object' ||
    typeof b === 'object' ||
    (typeof a !== typeof b && !(isJsonNumber(a) && isJsonNumber(b)))
  )
    throw new Failure('error: the field to sort by is neither a string nor a number');
  return a < b ? -1 : Number(a > b);
}
