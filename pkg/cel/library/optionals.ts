import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { boolType, listOf, optionalOf, parameterType } from '../types.ts';
import {
  CelDuration,
  CelList,
  CelMap,
  CelOptional,
  CelTimestamp,
  CelUint,
  type CelValue,
  Failure,
  type Outcome,
  optionalNone,
} from '../values.ts';
import { timestampMin } from '../value/time.ts';

/** Reports whether the value is the zero value of its type: 0, '', [], {}, false, null. */
export function isZero(value: CelValue): boolean {
  switch (typeof value) {
    case 'boolean':
      return !value;
    case 'bigint':
      return value === 0n;
    case 'number':
      return value === 0;
    case 'string':
      return value === '';
    default:
      break;
  }
  if (value === null) return true;
  if (value instanceof CelList || value instanceof CelMap) return value.size === 0;
  if (value instanceof CelUint) return value.value === 0n;
  if (value instanceof CelDuration) return value.nanos === 0n;
  if (value instanceof CelTimestamp) return value.nanos === timestampMin;
  return value instanceof Uint8Array && value.length === 0;
}

function valueOf(optional: CelOptional): Outcome {
  return optional.value === undefined ? new Failure('optional.none() dereference') : optional.value;
}

function orValue(optional: CelOptional, other: CelValue): CelValue {
  return optional.value === undefined ? other : optional.value;
}

function unwrapAll(list: CelList): Outcome {
  const values: CelValue[] = [];
  for (let index = 0; index < list.size; index++) {
    const item = list.at(index);
    if (item instanceof Failure) return item;
    if (!(item instanceof CelOptional)) return new Failure('no such overload');
    if (item.value !== undefined) values.push(item.value);
  }
  return new CelList(values);
}

function element(list: CelList, index: number): Outcome {
  if (list.size === 0) return optionalNone;
  const item = list.at(index);
  return item instanceof Failure ? item : new CelOptional(item);
}

const t = parameterType('T');
const optional = optionalOf(t);

/** Optional values. `or` and `orValue` evaluate their argument only when needed, in evaluate/logic.ts. */
export const optionalLibrary: Library = [
  declare(
    'optional.of',
    overload('optional_of', [t], optional, (value) => new CelOptional(value as CelValue)),
  ),
  declare(
    'optional.none',
    overload('optional_none', [], optional, () => optionalNone),
  ),
  declare(
    'optional.ofNonZeroValue',
    overload('optional_ofNonZeroValue', [t], optional, (value) =>
      isZero(value as CelValue) ? optionalNone : new CelOptional(value),
    ),
  ),
  declare(
    'value',
    memberOverload('optional_value', [optional], t, (value) => valueOf(value as CelOptional)),
  ),
  declare(
    'hasValue',
    memberOverload('optional_hasValue', [optional], boolType, (value) => (value as CelOptional).value !== undefined),
  ),
  declare(
    'or',
    memberOverload('optional_or_optional', [optional, optional], optional, (left, right) =>
      (left as CelOptional).value === undefined ? (right as CelValue) : (left as CelValue),
    ),
  ),
  declare(
    'orValue',
    memberOverload('optional_orValue_value', [optional, t], t, (left, right) =>
      orValue(left as CelOptional, right as CelValue),
    ),
  ),
  declare(
    'optional.unwrap',
    overload('optional_unwrap', [listOf(optional)], listOf(t), (list) => unwrapAll(list as CelList)),
  ),
  declare(
    'unwrapOpt',
    memberOverload('optional_unwrapOpt', [listOf(optional)], listOf(t), (list) => unwrapAll(list as CelList)),
  ),
  declare(
    'first',
    memberOverload('list_first', [listOf(t)], optional, (list) => element(list as CelList, 0)),
  ),
  declare(
    'last',
    memberOverload('list_last', [listOf(t)], optional, (list) => element(list as CelList, (list as CelList).size - 1)),
  ),
];
