import { isJsonObject } from '../base/json.ts';
import { sameTyped } from '../base/same-json.ts';
import { compareQuantities, isQuantity } from './quantity.ts';

/** The fields of specs that are quantities, or maps of them. */
const quantityField = /^(limits|requests|hard|overhead|capacity|consumedCapacity|counters|sizeLimit|divisor)$/;

/**
 * Compares parts of built-in objects as upstream does for generations and immutable fields: like `sameTyped`, but
 * quantities are equal if their values are, such as 1Ki and 1024.
 */
export function sameMeaning(left: unknown, right: unknown): boolean {
  return sameTyped(left, right) || sameValues(left, right, false);
}

function sameValues(left: unknown, right: unknown, hasQuantities: boolean): boolean {
  if (Array.isArray(left) && Array.isArray(right))
    return left.length === right.length && left.every((item, index) => sameValues(item, right[index], false));
  if (isJsonObject(left) && isJsonObject(right))
    return Object.keys({ ...left, ...right }).every((key) =>
      sameValues(left[key], right[key], hasQuantities || quantityField.test(key)),
    );
  if (sameTyped(left, right)) return true;
  return hasQuantities && isQuantity(left) && isQuantity(right) && compareQuantities(String(left), String(right)) === 0;
}
