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
import { BoundedCache } from './collections/bounded-cache.ts';
import { copyString } from './memory/copy-string.ts';
import { spend } from './work.ts';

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

export const nanoScale = 1_000_000_000n;
const maxNano = (2n ** 63n - 1n) * nanoScale;
/** Larger exponents count as this one, which is beyond what a number of JSON can have. */
const exponentMax = 400;
const quantityTextMax = 512;

const shape = /^([+-]?)([0-9]*)(?:\.([0-9]*))?([eEinumkKMGTP]*(?:[-+]?[0-9]*))$/;
export const decimalSuffixes = new Map([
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

/** The pods of a cluster name the same few quantities, and a write reads each a dozen times. */
const parsed = new BoundedCache<string, ParsedQuantity>(1000);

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
  spend(40 + (digits.length + Math.abs(scale)) / 8);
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
