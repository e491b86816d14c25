import { type FunctionDeclaration, type Implementation, type Library, declare, overload } from '../functions.ts';
import {
  type CelType,
  boolType,
  bytesType,
  doubleType,
  durationType,
  dynType,
  intType,
  listOf,
  mapOf,
  optionalOf,
  parameterType,
  stringType,
  timestampType,
  uintType,
} from '../types.ts';
import { add, divide, modulo, multiply, negate, subtract } from '../value/arithmetic.ts';
import { equal } from '../value/equality.ts';
import { order } from '../value/order.ts';
import { containsValue, indexValue, optionalIndexValue } from '../value/lookup.ts';
import { type CelValue, Failure, type Outcome } from '../values.ts';

const a = parameterType('A');
const b = parameterType('B');

const unreachable: Implementation = () => new Failure('no such overload');

function operator(
  name: string,
  dispatch: Implementation,
  signatures: readonly (readonly [string, readonly CelType[], CelType])[],
): FunctionDeclaration {
  return {
    name,
    dispatch,
    overloads: signatures.map(([id, parameters, result]) => overload(id, parameters, result, dispatch)),
  };
}

function not(value: CelValue): Outcome {
  return typeof value === 'boolean' ? !value : new Failure('no such overload');
}

/** Declares a comparison for every pair of types that have an order. */
function comparison(name: string, id: string, holds: (order: number) => boolean): FunctionDeclaration {
  const dispatch = (left: CelValue, right: CelValue): Outcome => {
    const result = order(left, right);
    if (result === undefined) return new Failure('no such overload');
    return result instanceof Failure ? result : holds(result);
  };
  const same: readonly (readonly [string, CelType])[] = [
    ['bool', boolType],
    ['int64', intType],
    ['uint64', uintType],
    ['double', doubleType],
    ['string', stringType],
    ['bytes', bytesType],
    ['timestamp', timestampType],
    ['duration', durationType],
  ];
  const numbers = same.slice(1, 4);
  const mixed = numbers.flatMap(([left, leftType]) =>
    numbers
      .filter(([right]) => right !== left)
      .map(([right, rightType]) => [`${id}_${left}_${right}`, [leftType, rightType], boolType] as const),
  );
  return operator(name, dispatch, [
    ...same.map(([type, celType]) => [`${id}_${type}`, [celType, celType], boolType] as const),
    ...mixed,
  ]);
}

function equality(wanted: boolean): Implementation {
  return (left, right) => {
    const same = equal(left as CelValue, right as CelValue);
    // As in cel-go, values that cannot be compared are unequal for `!=`.
    return wanted ? same : same !== true;
  };
}

/**
 * The operators of the language. Those that do not evaluate every operand are only declared here; evaluate/plan.ts
 * implements them.
 */
export const operatorLibrary: Library = [
  operator('_?_:_', unreachable, [['conditional', [boolType, a, a], a]]),
  operator('_&&_', unreachable, [['logical_and', [boolType, boolType], boolType]]),
  operator('_||_', unreachable, [['logical_or', [boolType, boolType], boolType]]),
  operator('@not_strictly_false', unreachable, [['not_strictly_false', [boolType], boolType]]),
  operator('!_', not as Implementation, [['logical_not', [boolType], boolType]]),
  operator('_==_', equality(true), [['equals', [a, a], boolType]]),
  operator('_!=_', equality(false), [['not_equals', [a, a], boolType]]),
  comparison('_<_', 'less', (result) => result < 0),
  comparison('_<=_', 'less_equals', (result) => result <= 0),
  comparison('_>_', 'greater', (result) => result > 0),
  comparison('_>=_', 'greater_equals', (result) => result >= 0),
  operator('_+_', add as Implementation, [
    ['add_bytes', [bytesType, bytesType], bytesType],
    ['add_double', [doubleType, doubleType], doubleType],
    ['add_duration_duration', [durationType, durationType], durationType],
    ['add_duration_timestamp', [durationType, timestampType], timestampType],
    ['add_timestamp_duration', [timestampType, durationType], timestampType],
    ['add_int64', [intType, intType], intType],
    ['add_list', [listOf(a), listOf(a)], listOf(a)],
    ['add_string', [stringType, stringType], stringType],
    ['add_uint64', [uintType, uintType], uintType],
  ]),
  operator('_-_', subtract as Implementation, [
    ['subtract_double', [doubleType, doubleType], doubleType],
    ['subtract_duration_duration', [durationType, durationType], durationType],
    ['subtract_int64', [intType, intType], intType],
    ['subtract_timestamp_duration', [timestampType, durationType], timestampType],
    ['subtract_timestamp_timestamp', [timestampType, timestampType], durationType],
    ['subtract_uint64', [uintType, uintType], uintType],
  ]),
  operator('_*_', multiply as Implementation, numeric('multiply')),
  operator('_/_', divide as Implementation, numeric('divide')),
  operator('_%_', modulo as Implementation, [
    ['modulo_int64', [intType, intType], intType],
    ['modulo_uint64', [uintType, uintType], uintType],
  ]),
  operator('-_', negate as Implementation, [
    ['negate_double', [doubleType], doubleType],
    ['negate_int64', [intType], intType],
  ]),
  operator('@in', containsValue as Implementation, [
    ['in_list', [a, listOf(a)], boolType],
    ['in_map', [a, mapOf(a, b)], boolType],
  ]),
  operator('_[_]', indexValue as Implementation, [
    ['index_list', [listOf(a), intType], a],
    ['index_map', [mapOf(a, b), a], b],
    ['optional_list_index_int', [optionalOf(listOf(a)), intType], optionalOf(a)],
    ['optional_map_index_value', [optionalOf(mapOf(a, b)), a], optionalOf(b)],
  ]),
  operator('_[?_]', optionalIndexValue as Implementation, [
    ['list_optindex_optional_int', [listOf(a), intType], optionalOf(a)],
    ['optional_list_optindex_optional_int', [optionalOf(listOf(a)), intType], optionalOf(a)],
    ['map_optindex_optional_value', [mapOf(a, b), a], optionalOf(b)],
    ['optional_map_optindex_optional_value', [optionalOf(mapOf(a, b)), a], optionalOf(b)],
  ]),
  declare(
    'dyn',
    overload('to_dyn', [a], dynType, (value) => value as CelValue),
  ),
];

function numeric(id: string): readonly (readonly [string, readonly CelType[], CelType])[] {
  return [
    [`${id}_double`, [doubleType, doubleType], doubleType],
    [`${id}_int64`, [intType, intType], intType],
    [`${id}_uint64`, [uintType, uintType], uintType],
  ];
}
