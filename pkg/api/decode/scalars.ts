import { isJsonNumber } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { canonicalQuantity, QuantityError } from '../quantity.ts';
import { quoteAsGo } from '../text.ts';
import { DecodeError } from './errors.ts';
import { RawNumber } from './raw-number.ts';
import { daysIn, isCanonicalTime } from '../meta/time.ts';

/** Returns the name of a JSON type in upstream's type errors. */
export function jsonKind(value: unknown): string {
  if (value instanceof RawNumber || isJsonNumber(value)) return 'number';
  if (Array.isArray(value)) return 'array';
  if (value === null) return 'null';
  return typeof value === 'boolean' ? 'bool' : typeof value === 'object' ? 'object' : 'string';
}

/**
 * Returns an integer of 32 or 64 bits; undefined for a fraction, a value out of range or anything that is no number.
 */
export function readInteger(value: unknown, bits: 32 | 64): number | bigint | undefined {
  if (value instanceof RawNumber) return /^-?[0-9]+$/.test(value.text) ? readInteger(value.toValue(), bits) : undefined;
  if (typeof value === 'bigint') return bits === 64 ? value : undefined;
  return typeof value === 'number' && Number.isSafeInteger(value) ? inRange(value, bits) : undefined;
}

function inRange(value: number, bits: 32 | 64): number | undefined {
  const number = value === 0 ? 0 : value;
  return bits === 64 || (number >= -2147483648 && number <= 2147483647) ? number : undefined;
}

/** Returns the number as it was written, for `cannot unmarshal number 1.5`. */
export function numberText(value: unknown): string {
  return value instanceof RawNumber ? value.text : String(value);
}

/** Returns the canonical text of a quantity. Throws DecodeError. */
export function readQuantity(value: unknown): string {
  try {
    if (typeof value === 'string') return canonicalQuantity(value.trim());
    return canonicalQuantity(jsonKind(value) === 'number' ? numberText(value) : jsonText(value));
  } catch (error) {
    if (error instanceof QuantityError) throw new DecodeError('value', error.message);
    throw error;
  }
}

const rfc3339Layout = '2006-01-02T15:04:05Z07:00';
const microLayout = '2006-01-02T15:04:05.000000Z07:00';

/** Converts RFC 3339 to UTC; `micro` requires six decimals and keeps them. Throws DecodeError. */
export function readTime(text: string, micro: boolean): string {
  if (isCanonicalTime(text, micro)) return text;
  const match = /^(\d{4})-(\d\d)-(\d\d)T(\d\d):(\d\d):(\d\d)(?:[.,](\d+))?(Z|[+-]\d\d:\d\d)$/.exec(text);
  if (match === null || (micro && match[7]?.length !== 6)) throw timeError(text, micro);
  const [, year, month, day, hour, minute, second, fraction = '', zone = 'Z'] = match;
  checkRanges(text, {
    month: Number(month),
    hour: Number(hour),
    minute: Number(minute),
    second: Number(second),
    day: Number(day),
    days: daysIn(Number(year), Number(month)),
  });
  const local = text.slice(0, '2006-01-02T15:04:05'.length);
  const ms = zone === 'Z' ? 0 : Date.parse(`${local}${zone}`);
  if (Number.isNaN(ms)) throw timeError(text, micro);
  const seconds = zone === 'Z' ? local : new Date(ms).toISOString().slice(0, 19);
  // The zone can move the year beyond four digits, which no client could read back.
  if (!/^\d/.test(seconds)) throw new DecodeError('value', `parsing time ${quoteAsGo(text)}: year out of range`);
  return micro ? `${seconds}.${fraction}Z` : `${seconds}Z`;
}

interface TimeParts {
  readonly month: number;
  readonly day: number;
  readonly days: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
}

function checkRanges(text: string, { month, day, days, hour, minute, second }: TimeParts): void {
  const wrong =
    month < 1 || month > 12
      ? 'month'
      : day < 1 || day > days
        ? 'day'
        : hour > 23
          ? 'hour'
          : minute > 59
            ? 'minute'
            : second > 59
              ? 'second'
              : undefined;
  if (wrong !== undefined) throw new DecodeError('value', `parsing time ${quoteAsGo(text)}: ${wrong} out of range`);
}

/** Returns Go's error, which names the first part of the layout that the text does not match. */
function timeError(text: string, micro: boolean): DecodeError {
  const parts: readonly (readonly [string, RegExp])[] = [
    ['2006', /^\d{4}/],
    ['-', /^-/],
    ['01', /^\d\d/],
    ['-', /^-/],
    ['02', /^\d\d/],
    ['T', /^T/],
    ['15', /^\d\d/],
    [':', /^:/],
    ['04', /^\d\d/],
    [':', /^:/],
    ['05', micro ? /^\d\d/ : /^\d\d(?:[.,]\d+)?/],
    ...(micro ? [['.000000', /^[.,]\d{6}/] as const] : []),
    ['Z07:00', /^(?:Z|[+-]\d\d:\d\d)/],
  ];
  const layout = micro ? microLayout : rfc3339Layout;
  let rest = text;
  for (const [name, pattern] of parts) {
    const match = pattern.exec(rest);
    if (match === null)
      return new DecodeError(
        'value',
        `parsing time ${quoteAsGo(text)} as "${layout}": cannot parse ${quoteAsGo(rest)} as "${name}"`,
      );
    rest = rest.slice(match[0].length);
  }
  return new DecodeError('value', `parsing time ${quoteAsGo(text)}: extra text: ${quoteAsGo(rest)}`);
}

/**
 * Reads standard base64 with padding and skips line breaks. Returns the canonical text. Throws DecodeError with the
 * position of the error.
 */
export function readBase64(text: string): string {
  if (
    text.length % 4 === 0 &&
    !/[^A-Za-z0-9+/]/.test(text.slice(0, text.endsWith('==') ? -2 : text.endsWith('=') ? -1 : undefined))
  ) {
    return text.endsWith('=') ? Buffer.from(text, 'base64').toString('base64') : text;
  }
  const foreign = text.search(/[^A-Za-z0-9+/=\r\n]/);
  let inQuantum = 0;
  let quantumStart = 0;
  for (let index = 0; index < text.length; index++) {
    const character = text[index] ?? '';
    if (character === '\n' || character === '\r') continue;
    if (inQuantum === 0) quantumStart = index;
    if (character === '=') {
      const problem = paddingProblem(text, index, inQuantum);
      if (problem !== undefined) throw base64Error(problem);
      return Buffer.from(text, 'base64').toString('base64');
    }
    if (index === foreign) throw base64Error(index);
    inQuantum = (inQuantum + 1) % 4;
  }
  if (inQuantum !== 0) throw base64Error(quantumStart);
  return Buffer.from(text, 'base64').toString('base64');
}

function paddingProblem(text: string, index: number, inQuantum: number): number | undefined {
  if (inQuantum < 2) return index;
  let next = index + 1;
  const skip = (): void => {
    while (text[next] === '\n' || text[next] === '\r') next++;
  };
  skip();
  if (inQuantum === 2) {
    if (next >= text.length) return text.length;
    if (text[next] !== '=') return next;
    next++;
    skip();
  }
  return next < text.length ? next : undefined;
}

function base64Error(position: number): DecodeError {
  return new DecodeError('value', `illegal base64 data at input byte ${String(position)}`);
}

/** Go also reads bytes from a list of numbers. Returns them in base64, or undefined for any other value. */
export function readByteList(value: unknown): string | undefined {
  if (!Array.isArray(value)) return undefined;
  const bytes = value.map((item: unknown) => Number(readInteger(item ?? 0, 32)));
  return bytes.every((byte) => byte >= 0 && byte <= 255) ? Buffer.from(bytes).toString('base64') : undefined;
}
