import { type FunctionDeclaration, type Implementation, type Library, declare, memberOverload } from '../functions.ts';
import {
  type CelType,
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  intType,
  listOf,
  parameterType,
  stringType,
  timestampType,
  uintType,
} from '../types.ts';
import { add } from '../value/arithmetic.ts';
import { equal, equalOutcomes } from '../value/equality.ts';
import { order } from '../value/order.ts';
import { CelDuration, CelList, CelUint, type CelValue, Failure, type Outcome } from '../values.ts';

/** The element types of sortable lists, with their names in overload ids. */
export const comparableTypes: readonly (readonly [string, CelType])[] = [
  ['int', intType],
  ['uint', uintType],
  ['double', doubleType],
  ['bool', boolType],
  ['duration', durationType],
  ['timestamp', timestampType],
  ['string', stringType],
  ['bytes', bytesType],
];

const summable: readonly (readonly [string, CelType, CelValue])[] = [
  ['int', intType, 0n],
  ['uint', uintType, new CelUint(0n)],
  ['double', doubleType, 0],
  ['duration', durationType, new CelDuration(0n)],
];

/** Upstream takes two values for equal if each has an order, but they cannot be compared with each other. */
function compareItems(left: Outcome, right: Outcome): number | Failure {
  if (left instanceof Failure) return left;
  if (right instanceof Failure) return right;
  const result = order(left, right);
  if (typeof result === 'number') return result;
  return order(left, left) === undefined || order(right, right) === undefined ? new Failure('no such overload') : 0;
}

function isSorted(list: CelList): Outcome {
  for (let index = 1; index < list.size; index++) {
    const result = compareItems(list.at(index - 1), list.at(index));
    if (result instanceof Failure) return result;
    if (result > 0) return false;
  }
  return true;
}

function sum(list: CelList, zero: CelValue): Outcome {
  let total: CelValue = zero;
  for (let index = 0; index < list.size; index++) {
    const item = list.at(index);
    const next: Outcome = item instanceof Failure ? item : add(total, item);
    if (next instanceof Failure) return next;
    total = next;
  }
  return total;
}

function extreme(list: CelList, name: string, sign: 1 | -1): Outcome {
  if (list.size === 0) return new Failure(`${name} called on empty list`);
  let best = list.at(0);
  for (let index = 1; index < list.size; index++) {
    const item = list.at(index);
    const result = compareItems(item, best);
    if (result instanceof Failure) return result;
    if (result * sign > 0) best = item;
  }
  return best;
}

function position(list: CelList, value: CelValue, fromEnd: boolean): Outcome {
  for (let step = 0; step < list.size; step++) {
    const index = fromEnd ? list.size - 1 - step : step;
    if (equalOutcomes(list.at(index), value) === true) return BigInt(index);
  }
  return -1n;
}

function overComparable(
  name: string,
  suffix: string,
  result: (element: CelType) => CelType,
  implementation: (list: CelList) => Outcome,
): FunctionDeclaration {
  return declare(
    name,
    ...comparableTypes.map(([id, type]) =>
      memberOverload(`list_${id}_${suffix}`, [listOf(type)], result(type), implementation as Implementation),
    ),
  );
}

/** List functions of Kubernetes. */
export const listLibrary: Library = [
  overComparable('isSorted', 'is_sorted_bool', () => boolType, isSorted),
  overComparable(
    'max',
    'max_comparable',
    (element) => element,
    (list) => extreme(list, 'max', 1),
  ),
  overComparable(
    'min',
    'min_comparable',
    (element) => element,
    (list) => extreme(list, 'min', -1),
  ),
  declare(
    'sum',
    ...summable.map(([id, type, zero]) =>
      memberOverload(`list_${id}_sum_${id}`, [listOf(type)], type, (list) => sum(list as CelList, zero)),
    ),
  ),
  declare(
    'indexOf',
    memberOverload('list_a_index_of_int', [listOf(parameterType('A')), parameterType('A')], intType, (list, value) =>
      position(list as CelList, value as CelValue, false),
    ),
  ),
  declare(
    'lastIndexOf',
    memberOverload(
      'list_a_last_index_of_int',
      [listOf(parameterType('A')), parameterType('A')],
      intType,
      (list, value) => position(list as CelList, value as CelValue, true),
    ),
  ),
];

/** `includes` reports whether a list has an item, or whether any other value equals it. */
export const includesLibrary: Library = [
  declare(
    'includes',
    memberOverload('list_includes_dyn_dyn', [dynType, dynType], boolType, (target, value) => {
      if (!(target instanceof CelList)) return equal(target as CelValue, value as CelValue) === true;
      for (let index = 0; index < target.size; index++)
        if (equalOutcomes(target.at(index), value as CelValue) === true) return true;
      return false;
    }),
  ),
];
