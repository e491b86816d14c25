import { type Library, declare, memberOverload, overload } from '../functions.ts';
import { fitsInt64 } from '../numbers.ts';
import { boolType, doubleType, intType, opaqueType, stringType } from '../types.ts';
import { CelOpaque, type CelValue, Failure, type Outcome } from '../values.ts';

export const quantityType = opaqueType('kubernetes.Quantity');

const nanoScale = 1_000_000_000n;
const quantityTextMax = 512;
const exponentMax = 40;
const shape = /^([+-]?)([0-9]*)(?:\.([0-9]*))?([eEinumkKMGTP]*[-+]?[0-9]*)$/;
const powersOfTen = new Map([
  ['n', -9],
  ['u', -6],
  ['m', -3],
  ['', 0],
  ['k', 3],
  ['M', 6],
  ['G', 9],
  ['T', 12],
  ['P', 15],
  ['E', 18],
]);
const powersOfTwo = new Map([
  ['Ki', 10n],
  ['Mi', 20n],
  ['Gi', 30n],
  ['Ti', 40n],
  ['Pi', 50n],
  ['Ei', 60n],
]);

/** An exact value in units of 10^-9. */
class Amount {
  readonly nano: bigint;

  constructor(nano: bigint) {
    this.nano = nano;
  }

  equals(other: unknown): boolean {
    return other instanceof Amount && other.nano === this.nano;
  }
}

/** Returns the value of a quantity times 10^9, rounded away from zero; a Failure when the string is invalid. */
export function parseQuantityNano(text: string): bigint | Failure {
  const match = text.length > quantityTextMax ? null : shape.exec(text);
  const [, sign = '', whole = '', fraction = '', suffix = ''] = match ?? [];
  if (match === null || text === '')
    return new Failure("quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'");
  const scale = readSuffix(suffix);
  if (scale === undefined) return new Failure("unable to parse quantity's suffix");
  const digits = BigInt(whole + fraction) << scale.bits;
  const power = Math.max(-quantityTextMax, Math.min(exponentMax, scale.exponent)) - fraction.length + 9;
  const nano = power >= 0 ? digits * 10n ** BigInt(power) : roundUp(digits, 10n ** BigInt(-power));
  return sign === '-' ? -nano : nano;
}

function roundUp(value: bigint, divisor: bigint): bigint {
  return (value + divisor - 1n) / divisor;
}

function readSuffix(suffix: string): { exponent: number; bits: bigint } | undefined {
  const bits = powersOfTwo.get(suffix);
  if (bits !== undefined) return { exponent: 0, bits };
  const exponent = powersOfTen.get(suffix);
  if (exponent !== undefined) return { exponent, bits: 0n };
  const scientific = /^[eE]([-+]?[0-9]{1,9})$/.exec(suffix);
  return scientific === null ? undefined : { exponent: Number(scientific[1]), bits: 0n };
}

function wrap(nano: bigint): CelOpaque {
  return new CelOpaque(quantityType.name, new Amount(nano));
}

function nanoOf(value: CelValue | undefined): bigint {
  const content = value instanceof CelOpaque ? value.content : undefined;
  return content instanceof Amount ? content.nano : 0n;
}

/** Returns the value of `quantity(text)`. */
export function quantity(text: string): Outcome {
  const nano = parseQuantityNano(text);
  return nano instanceof Failure ? nano : wrap(nano);
}

function asInteger(nano: bigint): Outcome {
  return nano % nanoScale === 0n && fitsInt64(nano / nanoScale)
    ? nano / nanoScale
    : new Failure('cannot convert value to integer');
}

function compare(left: bigint, right: bigint): bigint {
  return left < right ? -1n : left > right ? 1n : 0n;
}

const q = quantityType;
const pair = [q, q];

/** Resource quantities. */
export const quantityLibrary: Library = [
  declare(
    'quantity',
    overload('string_to_quantity', [stringType], q, (text) => quantity(text as string)),
  ),
  declare(
    'isQuantity',
    overload(
      'is_quantity_string',
      [stringType],
      boolType,
      (text) => !(parseQuantityNano(text as string) instanceof Failure),
    ),
  ),
  declare(
    'sign',
    overload('quantity_sign', [q], intType, (value) => compare(nanoOf(value), 0n)),
    memberOverload('quantity_sign_member', [q], intType, (value) => compare(nanoOf(value), 0n)),
  ),
  declare(
    'isGreaterThan',
    memberOverload('quantity_is_greater_than', pair, boolType, (left, right) => nanoOf(left) > nanoOf(right)),
  ),
  declare(
    'isLessThan',
    memberOverload('quantity_is_less_than', pair, boolType, (left, right) => nanoOf(left) < nanoOf(right)),
  ),
  declare(
    'compareTo',
    memberOverload('quantity_compare_to', pair, intType, (left, right) => compare(nanoOf(left), nanoOf(right))),
  ),
  declare(
    'asApproximateFloat',
    memberOverload('quantity_get_float', [q], doubleType, (value) => Number(nanoOf(value)) / 1e9),
  ),
  declare(
    'asInteger',
    memberOverload('quantity_get_int', [q], intType, (value) => asInteger(nanoOf(value))),
  ),
  declare(
    'isInteger',
    memberOverload('quantity_is_integer', [q], boolType, (value) => !(asInteger(nanoOf(value)) instanceof Failure)),
  ),
  declare(
    'add',
    memberOverload('quantity_add', pair, q, (left, right) => wrap(nanoOf(left) + nanoOf(right))),
    memberOverload('quantity_add_int', [q, intType], q, (left, right) =>
      wrap(nanoOf(left) + (right as bigint) * nanoScale),
    ),
  ),
  declare(
    'sub',
    memberOverload('quantity_sub', pair, q, (left, right) => wrap(nanoOf(left) - nanoOf(right))),
    memberOverload('quantity_sub_int', [q, intType], q, (left, right) =>
      wrap(nanoOf(left) - (right as bigint) * nanoScale),
    ),
  ),
];
