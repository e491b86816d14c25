import { spend } from '../../base/work.ts';

/** Returns the length in code points, which size() returns. */
export function codePointCount(text: string): number {
  if (isSingleUnits(text)) return text.length;
  spend(text.length / 16);
  let count = text.length;
  for (let index = 0; index < text.length - 1; index++) {
    if (isHighSurrogate(text.charCodeAt(index)) && isLowSurrogate(text.charCodeAt(index + 1))) {
      count -= 1;
      index += 1;
    }
  }
  return count;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit <= 0xdbff;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit <= 0xdfff;
}

/** Reports whether every character is one UTF-16 unit, so that offsets in code points and in units are the same. */
export function isSingleUnits(text: string): boolean {
  spend(text.length / 128);
  return !/[\ud800-\udbff]/.test(text);
}

export function utf8Length(text: string): number {
  return Buffer.byteLength(text, 'utf8');
}

/** Formats a double as Go's shortest `%g`: 100000, 1e+06, 0.0001, 1e-05, NaN, +Inf. */
export function formatDouble(value: number): string {
  if (Number.isNaN(value)) return 'NaN';
  if (!Number.isFinite(value)) return value > 0 ? '+Inf' : '-Inf';
  if (value === 0) return Object.is(value, -0) ? '-0' : '0';
  const { digits, exponent, sign } = shortestDigits(value);
  if (exponent < -4 || exponent >= 6) return sign + scientific(digits, exponent);
  return sign + positional(digits, exponent);
}

/** Formats a double without an exponent in the fewest digits that identify it, as Go's `%f` with precision -1. */
export function formatDoublePositional(value: number): string {
  if (!Number.isFinite(value)) return formatDouble(value);
  if (value === 0) return '0';
  const { digits, exponent, sign } = shortestDigits(value);
  return sign + positional(digits, exponent);
}

export function shortestDigits(value: number): { digits: string; exponent: number; sign: string } {
  const [mantissa = '', exponent = '0'] = Math.abs(value).toExponential().split('e');
  return { digits: mantissa.replace('.', ''), exponent: Number(exponent), sign: value < 0 ? '-' : '' };
}

export function scientific(digits: string, exponent: number): string {
  const fraction = digits.length > 1 ? `.${digits.slice(1)}` : '';
  return `${digits.charAt(0)}${fraction}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

function positional(digits: string, exponent: number): string {
  if (exponent < 0) return `0.${'0'.repeat(-exponent - 1)}${digits}`;
  if (exponent + 1 >= digits.length) return digits + '0'.repeat(exponent + 1 - digits.length);
  return `${digits.slice(0, exponent + 1)}.${digits.slice(exponent + 1)}`;
}
