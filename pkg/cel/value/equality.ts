import {
  CelDuration,
  CelList,
  CelMap,
  CelOpaque,
  CelOptional,
  CelTimestamp,
  CelTypeValue,
  CelUint,
  type CelValue,
  Failure,
  type Outcome,
} from '../values.ts';
import { mapKey } from './map-key.ts';
import { equalOpaque } from './opaque-equality.ts';
import { compareBytes } from '../../base/bytes.ts';
import { spend } from '../../base/work.ts';

/** Compares two values: numbers by value across types, everything else by type and contents. */
export function equal(left: CelValue, right: CelValue): boolean | Failure {
  spend(typeof left === 'string' ? 0.5 + left.length / 512 : 0.5);
  if (typeof left === 'string' || typeof left === 'boolean' || left === null) return left === right;
  if (typeof left === 'bigint' || typeof left === 'number') return equalNumber(left, right);
  if (left instanceof CelUint) return equalNumber(left.value, right);
  if (left instanceof CelList) return right instanceof CelList && equalLists(left, right);
  if (left instanceof CelMap) return right instanceof CelMap && equalMaps(left, right);
  if (left instanceof Uint8Array) return right instanceof Uint8Array && compareBytes(left, right) === 0;
  if (left instanceof CelTimestamp) return right instanceof CelTimestamp && left.nanos === right.nanos;
  if (left instanceof CelDuration) return right instanceof CelDuration && left.nanos === right.nanos;
  if (left instanceof CelTypeValue) return right instanceof CelTypeValue && left.name === right.name;
  if (left instanceof CelOptional) return right instanceof CelOptional && equalOptionals(left, right);
  return right instanceof CelOpaque && left.typeName === right.typeName && equalOpaque(left, right);
}

function equalNumber(left: bigint | number, right: CelValue): boolean {
  const other = right instanceof CelUint ? right.value : right;
  if (typeof other === typeof left) return left === other;
  // As in cel-go, the integer is rounded to a double.
  return (typeof other === 'bigint' || typeof other === 'number') && Number(left) === Number(other);
}

function equalOptionals(left: CelOptional, right: CelOptional): boolean | Failure {
  if (left.value === undefined || right.value === undefined) return left.value === right.value;
  return equal(left.value, right.value);
}

export function equalOutcomes(left: Outcome, right: Outcome): boolean | Failure {
  if (left instanceof Failure) return left;
  if (right instanceof Failure) return right;
  return equal(left, right);
}

function equalLists(left: CelList, right: CelList): boolean | Failure {
  if (left.size !== right.size) return false;
  if (left.identity !== undefined)
    return equalUnordered(left, right, left.identity.kind === 'set' ? undefined : left.identity.keys);
  for (let index = 0; index < left.size; index++) {
    const same = equalOutcomes(left.at(index), right.at(index));
    if (same !== true) return same;
  }
  return true;
}

/** Compares sets by membership, and map-like lists by the items with the same keys. */
function equalUnordered(left: CelList, right: CelList, keys: readonly string[] | undefined): boolean | Failure {
  spend(4 * left.size);
  const byKey = new Map<unknown, Outcome>();
  for (let index = 0; index < left.size; index++) {
    const item = left.at(index);
    if (needsScalar(left, item)) return notScalar;
    byKey.set(elementKey(item, keys), item);
  }
  const seen = new Set<unknown>();
  for (let index = 0; index < right.size; index++) {
    const item = right.at(index);
    if (needsScalar(left, item)) return notScalar;
    const key = elementKey(item, keys);
    seen.add(key);
    const own = byKey.get(key);
    if (own === undefined) return false;
    const same = equalOutcomes(own, item);
    if (same !== true) return same;
  }
  return left.identity?.isStrict !== true || seen.size === byKey.size;
}

export const notScalar: Failure = new Failure('listSet operations are only supported on lists of scalar values');

/** Reports whether the item prevents `==` and `+` on this list. */
export function needsScalar({ identity }: CelList, item: Outcome): boolean {
  return identity?.kind === 'set' && identity.isStrict === true && (item instanceof CelList || item instanceof CelMap);
}

/** Returns the identity of an item in a set or a map-like list. */
export function elementKey(item: Outcome, keys: readonly string[] | undefined): unknown {
  if (item instanceof Failure) return item;
  if (keys === undefined) return mapKey(item) ?? item;
  if (!(item instanceof CelMap)) return item;
  return JSON.stringify(
    keys.map((name) => {
      const value = item.source.field(name);
      return value === undefined || value instanceof Failure ? null : String(mapKey(value));
    }),
  );
}

function equalMaps(left: CelMap, right: CelMap): boolean | Failure {
  if (left.size !== right.size || left.objectName !== right.objectName) return false;
  spend(4 + 6 * left.size);
  for (const key of left.source.keys()) {
    const own = left.source.get(key);
    const other = right.source.get(key);
    if (own === undefined && other === undefined) continue;
    if (own === undefined || other === undefined) return false;
    const same = equalOutcomes(own, other);
    if (same !== true) return same;
  }
  return left.source.equalUndeclared?.(right.source) ?? true;
}
