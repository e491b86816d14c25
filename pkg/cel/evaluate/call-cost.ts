import { traversalCost } from './traversal-cost.ts';
import { CelList, CelOpaque, CelOptional, Failure, type Outcome } from '../values.ts';
import { sizeOf } from '../library/standard.ts';
import { foldedFunctions } from '../library/conversions.ts';

/** Cost units per character of a text that is read, and per character of a pattern. */
export const textFactor = 0.1;
export const patternFactor = 0.25;
export const listCost = 10;
export const mapCost = 30;
export const structCost = 40;

/** Returns the cost of a finished call from its arguments (the target first) and its result. A Failure has size 1. */
export type CallCost = (first: Outcome | undefined, second: Outcome | undefined, result: Outcome) => number;

/** Returns the length of a string, list, map or address; 1 for every other value. */
export function actualSize(value: Outcome | undefined): number {
  if (value === undefined || value instanceof Failure) return 1;
  if (value instanceof CelOptional) return actualSize(value.value);
  if (value instanceof CelOpaque) {
    const content = value.content;
    return typeof content === 'object' && content !== null && 'size' in content && typeof content.size === 'number'
      ? content.size
      : 1;
  }
  return sizeOf(value) ?? 1;
}

const read =
  (factor: number): CallCost =>
  (first) =>
    Math.ceil(actualSize(first) * factor * textFactor);
const fixed =
  (units: number): CallCost =>
  () =>
    units;
const one: CallCost = () => 1;

const match: CallCost = (text, pattern) =>
  Math.ceil((1 + actualSize(text)) * textFactor) * Math.ceil(actualSize(pattern) * patternFactor);
const compare: CallCost = (left, right) => Math.ceil(Math.min(actualSize(left), actualSize(right)) * textFactor);
const join: CallCost = (left, right) => Math.ceil((actualSize(left) + actualSize(right)) * textFactor);
const traverse: CallCost = (first) => (first === undefined ? 0 : traversalCost(first));
const copy: CallCost = (_first, _second, result) => actualSize(result) + listCost + 1;

/**
 * Returns the cost of parsing a selector. It has at most one requirement per two characters, each a structure with a
 * list.
 */
export function selectorCost(length: number): number {
  return listCost + Math.ceil(length * textFactor) + Math.ceil(Math.ceil(length * 0.5) * (listCost + structCost));
}

/** Returns the cost of comparing each item of a list with each other one. Fractions are dropped here alone. */
function mutualCost(list: Outcome | undefined): number {
  const size = actualSize(list);
  const first = list instanceof CelList && list.size > 0 ? list.at(0) : undefined;
  const factor = typeof first === 'string' || first instanceof Uint8Array ? 2 + textFactor : 2;
  return Math.floor(size * size * factor) + listCost + 1;
}

const validate: CallCost = (format, text) => {
  const size = format instanceof CelOpaque ? (format.content as { readonly patternSize: number }).patternSize : 1;
  return Math.ceil((1 + actualSize(text)) * textFactor) * Math.ceil(size * patternFactor);
};

function containsCost(extra: (network: number) => number): (parses: boolean) => CallCost {
  return (parses) => (network, other) => {
    const size = actualSize(network);
    return Math.ceil(2 * size * textFactor) + extra(size) + (parses ? Math.ceil(actualSize(other) * textFactor) : 0);
  };
}

const containsIp = containsCost(() => 0);
const containsCidr = containsCost((size) => Math.ceil(size * textFactor) + 1);

const sets =
  (factor: number): CallCost =>
  (left, right) =>
    Math.ceil(actualSize(left) * actualSize(right) * factor) + 1;

/** Cost by overload id. A call that may use several overloads has an empty id and is in none of these tables. */
const byOverload: Readonly<Record<string, CallCost | undefined>> = Object.assign(Object.create(null) as object, {
  list_slice: copy,
  lists_range: copy,
  list_reverse: copy,
  list_flatten: (list) => actualSize(list) + listCost + 1,
  list_flatten_int: (list, depth) => actualSize(list) * Math.max(0, Number(depth)) + listCost + 1,
  list_distinct: mutualCost,
  list_sets_contains_list: sets(1),
  list_sets_intersects_list: sets(1),
  list_sets_equivalent_list: sets(2),
  cidr_ip: one,
  cidr_contains_ip_string: containsIp(true),
  cidr_contains_cidr_string: containsCidr(true),
  starts_with_string: read(1),
  ends_with_string: read(1),
  string_to_bytes: read(1),
  bytes_to_string: read(1),
  string_format: read(1),
  strings_quote: read(1),
  in_list: (_value, list) => actualSize(list),
  add_string: join,
  add_bytes: join,
  matches_string: match,
  contains_string: (text, part) => Math.ceil(actualSize(text) * textFactor) * Math.ceil(actualSize(part) * textFactor),
} satisfies Record<string, CallCost>);

const byFunction: Readonly<Record<string, CallCost | undefined>> = Object.assign(Object.create(null) as object, {
  check: fixed(350_000),
  fieldSelector: (_check, text) => selectorCost(actualSize(text)),
  labelSelector: (_check, text) => selectorCost(actualSize(text)),
  isSorted: traverse,
  sum: traverse,
  max: traverse,
  min: traverse,
  indexOf: traverse,
  includes: traverse,
  lastIndexOf: traverse,
  url: read(1),
  lowerAscii: read(1),
  upperAscii: read(1),
  substring: read(1),
  trim: read(1),
  'jsonpatch.escapeKey': read(1),
  replace: read(2),
  split: read(2),
  join: (_list, _separator, result) => Math.ceil(actualSize(result) * 2 * textFactor),
  find: match,
  findAll: match,
  cidr: read(1),
  isIP: read(1),
  isCIDR: read(1),
  ip: read(1),
  'ip.isCanonical': read(2),
  containsIP: containsIp(false),
  containsCIDR: containsCidr(false),
  quantity: read(1),
  isQuantity: read(1),
  semver: read(1),
  isSemver: read(1),
  validate,
  '_==_': (left, right) => (left instanceof CelOpaque ? 1 : compare(left, right, true)),
  '_!=_': compare,
} satisfies Record<string, CallCost>);

/** Returns the cost function of a call. `overloadId` is empty when the argument types allow several overloads. */
export function callCostOf(functionName: string, overloadId: string): CallCost {
  const special = byOverload[overloadId];
  if (special !== undefined) return special;
  if (/^list_\w+_sort$/.test(overloadId)) return (list) => mutualCost(list);
  if (/^list_\w+_sortByAssociatedKeys$/.test(overloadId)) return (_list, keys) => mutualCost(keys);
  if (/^(less|greater)(_equals)?_(string|bytes)$/.test(overloadId)) return compare;
  if (foldedFunctions.has(functionName)) return one;
  return byFunction[functionName] ?? one;
}
