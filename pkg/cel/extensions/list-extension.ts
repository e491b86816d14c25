import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { runtimeTypeName } from '../type-names.ts';
import { dynType, intType, listOf, parameterType } from '../types.ts';
import { equalOutcomes } from '../value/equality.ts';
import { order } from '../value/order.ts';
import { CelList, type CelValue, Failure, type Outcome } from '../values.ts';
import { comparableTypes } from '../library/lists.ts';
import { spend } from '../../base/work.ts';

/**
 * The longest list that lists.range() makes. Its cost is checked only afterwards, so a longer one would exhaust the
 * memory first.
 */
export const rangeSizeMax = 1_000_000;

function itemsOf(list: CelList): CelValue[] | Failure {
  spend(4 * list.size);
  const items: CelValue[] = [];
  for (let index = 0; index < list.size; index++) {
    const item = list.at(index);
    if (item instanceof Failure) return item;
    items.push(item);
  }
  return items;
}

function slice(list: CelList, start: bigint, end: bigint): Outcome {
  if (start < 0n || end < 0n) return new Failure(`cannot slice(${start}, ${end}), negative indexes not supported`);
  if (start > end)
    return new Failure(`cannot slice(${start}, ${end}), start index must be less than or equal to end index`);
  if (BigInt(list.size) < end) return new Failure(`cannot slice(${start}, ${end}), list is length ${list.size}`);
  return new CelList(list.items.slice(Number(start), Number(end)), list.convert);
}

function reverse(list: CelList): Outcome {
  return new CelList(list.items.slice(0, list.size).reverse(), list.convert);
}

function flatten(list: CelList, depth: bigint): Outcome {
  if (depth < 0n) return new Failure('level must be non-negative');
  const flat: CelValue[] = [];
  const visit = (part: CelList, left: bigint): Failure | undefined => {
    spend(1 + part.size);
    for (let index = 0; index < part.size; index++) {
      const item = part.at(index);
      if (item instanceof Failure) return item;
      if (item instanceof CelList && left > 0n) {
        const failure = visit(item, left - 1n);
        if (failure !== undefined) return failure;
      } else flat.push(item);
    }
    return undefined;
  };
  return visit(list, depth) ?? new CelList(flat);
}

/** Sorts a list by a list of keys; items with equal keys keep their order. */
function sortByKeys(list: CelValue | undefined, keyList = list): Outcome {
  if (!(list instanceof CelList && keyList instanceof CelList)) return new Failure('no such overload');
  const items = itemsOf(list);
  const keys = itemsOf(keyList);
  if (items instanceof Failure) return items;
  if (keys instanceof Failure) return keys;
  const first = keys[0];
  if (first === undefined) return list;
  if (order(first, first) === undefined) return new Failure('list elements must be comparable');
  if (keys.some((key) => runtimeTypeName(key) !== runtimeTypeName(first)))
    return new Failure('list elements must have the same type');
  const positions = keys
    .map((_, index) => index)
    .sort((left, right) => {
      const result = order(keys[left] as CelValue, keys[right] as CelValue);
      return typeof result === 'number' ? result : 0;
    });
  return new CelList(positions.map((index) => items[index]));
}

function range(size: bigint): Outcome {
  if (size > BigInt(rangeSizeMax)) return new Failure(`lists.range(${size}) is longer than ${rangeSizeMax}`);
  spend(Math.max(0, Number(size)));
  return new CelList(Array.from({ length: Math.max(0, Number(size)) }, (_, index) => BigInt(index)));
}

function distinct(list: CelList): Outcome {
  const items = itemsOf(list);
  if (items instanceof Failure) return items;
  // Finds simple values in a set, and compares all others with the items kept so far.
  const seen = new Set<unknown>();
  const kept: CelValue[] = [];
  for (const item of items) {
    const simple = typeof item === 'string' || typeof item === 'boolean' || typeof item === 'bigint' || item === null;
    if (simple ? seen.has(item) : kept.some((other) => equalOutcomes(item, other) === true)) continue;
    if (
      simple &&
      typeof item === 'bigint' &&
      kept.some((other) => typeof other !== 'bigint' && equalOutcomes(item, other) === true)
    )
      continue;
    if (simple) seen.add(item);
    kept.push(item);
  }
  return new CelList(kept);
}

/** Takes flat lists, too, when their type is known only at run time. */
function flattenAny(list: CelValue | undefined, depth?: CelValue): Outcome {
  return list instanceof CelList && (depth === undefined || typeof depth === 'bigint')
    ? flatten(list, depth ?? 1n)
    : new Failure('no such overload');
}

const t = parameterType('T');

/** slice, flatten, sort, sortBy, range, reverse and distinct. */
export const listExtensionLibrary: Library = [
  declare(
    'slice',
    memberOverload('list_slice', [listOf(t), intType, intType], listOf(t), (list, start, end) =>
      slice(list as CelList, start as bigint, end as bigint),
    ),
  ),
  {
    name: 'flatten',
    overloads: [
      memberOverload('list_flatten', [listOf(listOf(t))], listOf(t), flattenAny),
      memberOverload('list_flatten_int', [listOf(dynType), intType], listOf(dynType), flattenAny),
    ],
    dispatch: flattenAny,
  },
  {
    name: 'sort',
    overloads: comparableTypes.map(([id, type]) =>
      memberOverload(`list_${id}_sort`, [listOf(type)], listOf(type), sortByKeys),
    ),
    dispatch: sortByKeys,
  },
  {
    name: '@sortByAssociatedKeys',
    overloads: comparableTypes.map(([id, type]) =>
      memberOverload(`list_${id}_sortByAssociatedKeys`, [listOf(t), listOf(type)], listOf(t), sortByKeys),
    ),
    dispatch: sortByKeys,
  },
  declare(
    'lists.range',
    overload('lists_range', [intType], listOf(intType), (size) => range(size as bigint)),
  ),
  declare(
    'reverse',
    memberOverload('list_reverse', [listOf(t)], listOf(t), (list) => reverse(list as CelList)),
  ),
  declare(
    'distinct',
    memberOverload('list_distinct', [listOf(t)], listOf(t), (list) => distinct(list as CelList)),
  ),
];
