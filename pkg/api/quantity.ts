/**
 * Resource quantities: exact decimal numbers of at least 10^-9, written with a binary or a decimal suffix.
 *
 *   parse("0.5") -> 500000000 nano, DecimalSI    -> "500m"
 *   parse("1024Mi")                              -> "1Gi"
 *   parse("1e3"), DecimalExponent                -> "1e3"
 *
 * A value that needs more than nine decimals is rounded away from zero. As upstream does, one with a binary suffix is
 * capped at 2^63 - 1.
 */
import { BoundedCache } from '../base/collections/bounded-cache.ts';
import { copyString } from '../base/memory/copy-string.ts';
import { spend } from '../base/work.ts';

export type QuantityFormat = 'DecimalSI' | 'BinarySI' | 'DecimalExponent';

export interface Quantity {
  /** The value times 10^9. */
  readonly nano: bigint;
  readonly format: QuantityFormat;
  /** The text that was parsed, if upstream keeps it as it is: "1e6" and "+2", not "1000m". */
  readonly written?: string;
}

export interface ParsedQuantity extends Quantity {
  /**
   * Upstream's internal representation: value * 10^exponent, in 64 bits if it has few digits. It determines how amounts
   * overflow.
   */
  readonly held: { readonly value: bigint; readonly exponent: number; readonly isSmall: boolean };
}

export type QuantityErrorCode = 'format' | 'suffix';

export class QuantityError extends Error {
  override readonly name = 'QuantityError';
  readonly code: QuantityErrorCode;
  constructor(code: QuantityErrorCode) {
    super(quantityMessages[code]);
    this.code = code;
  }
}

const quantityMessages: Readonly<Record<QuantityErrorCode, string>> = {
  format: "quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'",
  suffix: "unable to parse quantity's suffix",
};

const nanoScale = 1_000_000_000n;
const maxNano = (2n ** 63n - 1n) * nanoScale;
/** Larger exponents count as this one, which is beyond what a number of JSON can have. */
const exponentMax = 400;
const quantityTextMax = 512;

const shape = /^([+-]?)([0-9]*)(?:\.([0-9]*))?([eEinumkKMGTP]*(?:[-+]?[0-9]*))$/;
const decimalSuffixes = new Map([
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
const binarySuffixes = new Map([
  ['Ki', 10n],
  ['Mi', 20n],
  ['Gi', 30n],
  ['Ti', 40n],
  ['Pi', 50n],
  ['Ei', 60n],
]);
const suffixOfExponent = new Map([...decimalSuffixes].map(([suffix, exponent]) => [exponent, suffix]));
const suffixOfBits = ['', 'Ki', 'Mi', 'Gi', 'Ti', 'Pi', 'Ei'];

/** The pods of a cluster name the same few quantities, and a write reads each a dozen times. */
const parsed = new BoundedCache<string, ParsedQuantity>(1000);
const canonical = new BoundedCache<string, string>(1000);

/** Throws QuantityError when the string is not a quantity. */
export function parseQuantity(text: string | number): ParsedQuantity {
  const source = String(text);
  const known = parsed.get(source);
  if (known !== undefined) return known;
  const quantity = readQuantity(copyString(source));
  parsed.set(source, quantity);
  return quantity;
}

function readQuantity(source: string): ParsedQuantity {
  const match = source.length > quantityTextMax ? null : shape.exec(source);
  if (source === '' || match === null) throw new QuantityError('format');
  const [, sign = '', whole = '', fraction = '', suffix = ''] = match;
  const { format, exponent, bits } = readSuffix(suffix);
  // Upstream takes a suffix or a dot alone for zero.
  const digits = `${whole.replace(/^0+/, '') || '0'}${fraction}`;
  // value = digits * 10^(exponent - fraction digits) * 2^bits, here in units of 10^-9.
  const scale = exponent - fraction.length + 9;
  spend(20 + (digits.length + Math.abs(scale)) / 8);
  let nano = BigInt(digits) << bits;
  if (scale >= 0) nano *= 10n ** BigInt(scale);
  else {
    const divisor = 10n ** BigInt(-scale);
    nano = (nano + divisor - 1n) / divisor;
  }
  const isCapped = format === 'BinarySI' && nano > maxNano;
  if (isCapped) nano = maxNano;
  const small = format === 'BinarySI' && nano > 0n && nano < nanoScale;
  const signed = (value: bigint): bigint => (sign === '-' ? -value : value);
  const isSmall = hasFewDigits(digits, scale, fraction, bits);
  const held = isSmall
    ? { value: signed(BigInt(digits) << bits), exponent: scale - 9 }
    : isCapped
      ? { value: signed(maxNano / nanoScale), exponent: 0 }
      : { value: signed(nano), exponent: -9 };
  return {
    nano: signed(nano),
    format: small ? 'DecimalSI' : format,
    held: { ...held, isSmall },
    ...(source === '0' || (isSmall && looksCanonical(digits, scale, bits)) ? { written: source } : {}),
  };
}

function hasFewDigits(digits: string, scale: number, fraction: string, bits: bigint): boolean {
  return bits > 0n
    ? fraction === '' && digits.length + Math.trunc(Number(bits) * 0.3) < 15
    : digits.length <= 18 && scale >= 0;
}

/** Upstream preserves a short string that already looks canonical. */
function looksCanonical(digits: string, scale: number, bits: bigint): boolean {
  return bits > 0n ? BigInt(digits) % 8n !== 0n : scale % 3 === 0 && !digits.startsWith('0') && !digits.endsWith('000');
}

function readSuffix(suffix: string): {
  readonly format: QuantityFormat;
  readonly exponent: number;
  readonly bits: bigint;
} {
  const decimal = decimalSuffixes.get(suffix);
  if (decimal !== undefined) return { format: 'DecimalSI', exponent: decimal, bits: 0n };
  const bits = binarySuffixes.get(suffix);
  if (bits !== undefined) return { format: 'BinarySI', exponent: 0, bits };
  if (!/^[eE][-+]?[0-9]+$/.test(suffix)) throw new QuantityError('suffix');
  const exponent = Number(suffix.slice(1));
  return { format: 'DecimalExponent', exponent: Math.max(-exponentMax, Math.min(exponentMax, exponent)), bits: 0n };
}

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
