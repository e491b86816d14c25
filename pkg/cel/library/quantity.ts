import { nanoScale, parseQuantity, type ParsedQuantity, QuantityError } from '../../base/quantity.ts';
import { type Implementation, type Library, declare, memberOverload, overload } from '../functions.ts';
import { fitsInt64 } from '../numbers.ts';
import { boolType, doubleType, intType, opaqueType, stringType } from '../types.ts';
import { CelOpaque, type CelValue, Failure, type Outcome } from '../values.ts';

export const quantityType = opaqueType('kubernetes.Quantity');

type Held = ParsedQuantity['held'];

/** Upstream's representation decides whether a quantity is an integer: 1000m and 1.5Gi are not. */
class Amount {
  /** The exact value times 10^9. */
  readonly nano: bigint;
  readonly held: Held;
  /** Upstream returns the result of `add` and `sub` as a pointer, which its equality does not recognize. */
  readonly #isSum: boolean;

  constructor({ nano, held }: Pick<ParsedQuantity, 'nano' | 'held'>, { isSum = false } = {}) {
    this.#isSum = isSum;
    this.nano = nano;
    this.held = held;
  }

  equals(other: unknown): boolean | Failure {
    if (!(other instanceof Amount)) return false;
    return other.#isSum ? new Failure('no such overload') : other.nano === this.nano;
  }
}

const amountOf = (value: CelValue | undefined): Amount => (value as CelOpaque).content as Amount;
const nanoOf = (value: CelValue | undefined): bigint => amountOf(value).nano;
const scaled = ({ value, exponent }: Held, to: number): bigint => value * 10n ** BigInt(exponent - to);

/** Returns the value of `quantity(text)`. */
export function quantity(text: string): Outcome {
  try {
    return new CelOpaque(quantityType.name, new Amount(parseQuantity(text)));
  } catch (err) {
    if (err instanceof QuantityError) return new Failure(err.message);
    throw err;
  }
}

function heldSum(left: Held, right: Held): Held {
  const isSmall = left.isSmall && right.isSmall;
  if (isSmall && right.value === 0n) return left;
  if (isSmall && left.value === 0n) return right;
  const exponent = Math.min(left.exponent, right.exponent);
  const terms = [scaled(left, exponent), scaled(right, exponent)] as const;
  const value = terms[0] + terms[1];
  return { value, exponent, isSmall: isSmall && [...terms, value].every(fitsInt64) };
}

/** Adds or subtracts a quantity or an int. */
const sum =
  (sign: bigint): Implementation =>
  (left, right) => {
    const own = amountOf(left);
    const { nano, held } =
      typeof right === 'bigint'
        ? { nano: right * nanoScale, held: { value: right, exponent: 0, isSmall: true } }
        : amountOf(right);
    const total = { nano: own.nano + sign * nano, held: heldSum(own.held, { ...held, value: sign * held.value }) };
    return new CelOpaque(quantityType.name, new Amount(total, { isSum: true }));
  };

function asInteger(value: CelValue | undefined): Outcome {
  const { held } = amountOf(value);
  return held.isSmall && held.exponent >= 0 && fitsInt64(scaled(held, 0))
    ? scaled(held, 0)
    : new Failure('cannot convert value to integer');
}

function asFloat(value: CelValue | undefined): number {
  const { held } = amountOf(value);
  return Number(held.value) * Number(`1e${held.exponent}`);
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
    overload('is_quantity_string', [stringType], boolType, (text) => !(quantity(text as string) instanceof Failure)),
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
  declare('asApproximateFloat', memberOverload('quantity_get_float', [q], doubleType, asFloat)),
  declare('asInteger', memberOverload('quantity_get_int', [q], intType, asInteger)),
  declare(
    'isInteger',
    memberOverload('quantity_is_integer', [q], boolType, (value) => !(asInteger(value) instanceof Failure)),
  ),
  declare(
    'add',
    memberOverload('quantity_add', pair, q, sum(1n)),
    memberOverload('quantity_add_int', [q, intType], q, sum(1n)),
  ),
  declare(
    'sub',
    memberOverload('quantity_sub', pair, q, sum(-1n)),
    memberOverload('quantity_sub_int', [q, intType], q, sum(-1n)),
  ),
];
