/** Formats and computes resource quantities. */
import { BoundedCache } from '../base/collections/bounded-cache.ts';
import {
  decimalSuffixes,
  nanoScale,
  type ParsedQuantity,
  parseQuantity,
  type Quantity,
  QuantityError,
  type QuantityFormat,
} from '../base/quantity.ts';
import { spend } from '../base/work.ts';

export { parseQuantity, type Quantity, QuantityError };

const suffixOfExponent = new Map([...decimalSuffixes].map(([suffix, exponent]) => [exponent, suffix]));
const suffixOfBits = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];
const canonical = new BoundedCache<string, string>(1000);

export function isQuantity(text: unknown): boolean {
  if (typeof text !== 'string' && typeof text !== 'number') return false;
  try {
    parseQuantity(text);
    return true;
  } catch (error) {
    if (error instanceof QuantityError) return false;
    throw error;
  }
}

/** Returns the canonical text of a value in its format. */
export function formatQuantity({ nano, format }: Quantity): string {
  if (nano === 0n) return '0';
  const whole = nano % nanoScale === 0n;
  const large = nano >= 1024n * nanoScale || nano <= -1024n * nanoScale;
  if (format === 'BinarySI' && whole && large) {
    let value = nano / nanoScale;
    let step = 0;
    while (value % 1024n === 0n && step < suffixOfBits.length - 1) {
      value /= 1024n;
      step++;
    }
    return `${String(value)}${suffixOfBits[step] ?? ''}`;
  }
  let mantissa = nano;
  let exponent = -9;
  while (mantissa % 1000n === 0n && (exponent < 18 || format === 'DecimalExponent')) {
    spend(2);
    mantissa /= 1000n;
    exponent += 3;
  }
  if (format === 'DecimalExponent')
    return exponent === 0 ? String(mantissa) : `${String(mantissa)}e${String(exponent)}`;
  return `${String(mantissa)}${suffixOfExponent.get(exponent) ?? ''}`;
}

/** Returns the text that the API server stores and returns: "500m" for "0.5". Throws QuantityError. */
export function canonicalQuantity(text: string | number): string {
  const source = String(text);
  let known = canonical.get(source);
  if (known === undefined) canonical.set(source, (known = quantityText(parseQuantity(source))));
  return known;
}

/** Returns the string form of a quantity, which may be the original input. */
export function quantityText(quantity: Quantity): string {
  return quantity.written ?? formatQuantity(quantity);
}

/** Compares by value: negative, zero or positive. */
export function compareQuantities(left: string, right: string): number {
  const a = parseQuantity(left).nano;
  const b = parseQuantity(right).nano;
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Adds two quantities. The sum has the format of the left one, or of the right one when the left is zero. */
export function addQuantities(left: string, right: string): string {
  return formatQuantity(sumOf(parseQuantity(left), parseQuantity(right)));
}

export function sumOf(left: Quantity, right: Quantity): Quantity {
  return { nano: left.nano + right.nano, format: left.nano === 0n ? right.format : left.format };
}

export function subtractQuantities(left: string, right: string): string {
  const a = parseQuantity(left);
  const b = parseQuantity(right);
  return formatQuantity({ nano: a.nano - b.nano, format: a.nano === 0n ? b.format : a.format });
}

export function maxQuantity(left: string, right: string): string {
  return compareQuantities(left, right) >= 0 ? left : right;
}

function ceilDivide(value: bigint, divisor: bigint): bigint {
  const quotient = value / divisor;
  const rest = value % divisor;
  if (rest === 0n) return quotient;
  return value > 0n ? quotient + 1n : quotient - 1n;
}

const in64Bits = (value: bigint): bigint => BigInt.asIntN(64, value);
/** Upstream multiplies by these powers of ten in one step, and keeps the low 64 bits on overflow. */
const atOnce: ReadonlySet<number> = new Set([0, 1, 2, 3, 6, 9]);

/**
 * Returns the value in units of 10^unit, as the 64-bit integer that upstream uses. As in upstream, an overflow gives 0
 * or another number: 10E of memory is a request for nothing.
 */
function amountIn(unit: number, { held: { value, exponent, isSmall } }: ParsedQuantity): bigint {
  const power = 10n ** BigInt(Math.abs(exponent - unit));
  if (isSmall) {
    if (exponent < unit) return ceilDivide(value, power);
    const product = value * power;
    return in64Bits(product) === product || atOnce.has(exponent - unit) ? in64Bits(product) : 0n;
  }
  if (exponent >= unit) return in64Bits(in64Bits(value) * power);
  // Upstream checks only for large positive values, and rounds up any remainder.
  const whole = value < 2n ** 63n - 1n ? in64Bits(value) : value;
  return in64Bits(whole / power + (whole % power === 0n ? 0n : 1n));
}

/** Returns whole units, rounded away from zero: for bytes and counts. */
export function quantityToInteger(text: string | number): bigint {
  return amountIn(0, parseQuantity(text));
}

/** Returns thousandths, rounded away from zero: for CPU. */
export function quantityToMilli(text: string | number): bigint {
  return amountIn(-3, parseQuantity(text));
}

/** Returns the amount that upstream's validation sees. It overflows if the quantity has more than 18 digits. */
export function validatedAmount(text: string, exponent: 0 | -3): bigint {
  const amount = amountIn(exponent, parseQuantity(text));
  return /\d{19}/.test(text) ? BigInt.asIntN(64, amount) : amount;
}

/** Returns the canonical text, rounded away from zero to thousandths, as resource lists are stored. */
export function roundUpToMilli(text: string): string {
  const value = parseQuantity(text);
  if (value.nano % 1_000_000n === 0n) return canonicalQuantity(text);
  return formatQuantity({ ...value, nano: ceilDivide(value.nano, 1_000_000n) * 1_000_000n });
}

/** Returns an approximate number, for utilization and display. */
export function quantityToNumber(text: string | number): number {
  return Number(parseQuantity(text).nano) / 1e9;
}

/** Makes a quantity of whole units: BinarySI for bytes, DecimalSI for counts. */
export function quantityOfInteger(value: bigint | number, format: QuantityFormat = 'DecimalSI'): string {
  return formatQuantity({ nano: BigInt(value) * nanoScale, format });
}

/** Makes a quantity of thousandths, for CPU. */
export function quantityOfMilli(value: bigint | number): string {
  return formatQuantity({ nano: BigInt(value) * 1_000_000n, format: 'DecimalSI' });
}

export function isNegativeQuantity(text: string | number): boolean {
  return parseQuantity(text).nano < 0n;
}

/** Reports whether the value is a whole number. */
export function isWholeQuantity(text: string | number): boolean {
  return parseQuantity(text).nano % nanoScale === 0n;
}

export function isZeroQuantity(text: string | number): boolean {
  return parseQuantity(text).nano === 0n;
}
