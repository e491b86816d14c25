import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { quoteAsGo, sortedKeys } from '../../../api/text.ts';
import { GoInt } from './go-int.ts';

/** Undefined is a missing value. Null is a field that is present and null. */
export type Value = JsonValue | GoInt | undefined;

export class FunctionError extends Error {
  override readonly name = 'FunctionError';
}

export function goType(value: Value): string {
  if (value === undefined || value === null) return '<nil>';
  if (value instanceof GoInt) return 'int';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  return typeof value === 'string' ? 'string' : typeof value === 'boolean' ? 'bool' : 'float64';
}

/** Returns the shortest representation, with an exponent from one million upward: 80, 1.5, 1e+06. */
function floatText(value: number): string {
  const [digits = '', exponent = '0'] = value.toExponential().split('e');
  const size = Number(exponent);
  if (size >= -4 && size < 6) return value.toString();
  return `${digits}e${size < 0 ? '-' : '+'}${String(Math.abs(size)).padStart(2, '0')}`;
}

/** Formats a value as %v does. */
export function printedValue(value: Value): string {
  if (value === undefined || value === null) return '<nil>';
  if (value instanceof GoInt) return String(value.value);
  if (Array.isArray(value)) return `[${(value as readonly JsonValue[]).map(printedValue).join(' ')}]`;
  if (isJsonObject(value))
    return `map[${sortedKeys(value)
      .map((key) => `${key}:${printedValue(value[key])}`)
      .join(' ')}]`;
  return typeof value === 'number' || typeof value === 'bigint' ? floatText(Number(value)) : String(value);
}

/** Implements fmt.Sprint, which adds a space between operands if neither is a string. */
export function sprint(values: readonly Value[]): string {
  return values
    .map((value, at) => {
      const isApart = at > 0 && typeof value !== 'string' && typeof values[at - 1] !== 'string';
      return `${isApart ? ' ' : ''}${printedValue(value)}`;
    })
    .join('');
}

/** Go rejects a larger width or precision. */
const widthMax = 1e6;
const directive = /%([-+# 0]*)(\d+)?(?:\.(\d*))?([^])/gu;

/** Implements fmt.Sprintf, except for `*` widths and explicit argument indexes. */
export function sprintf(format: string, values: readonly Value[]): string {
  let used = 0;
  if (/%[-+# 0]*(?:\d*\.?)?[*[]/.test(format.replaceAll('%%', '')))
    throw new FunctionError('this kubectl does not support "*" or "[n]" in formats');
  const text = format.replace(
    directive,
    (_, flags: string, width = '', precision: string | undefined, verb: string) => {
      if (verb === '%') return '%';
      if (Math.max(Number(width), Number(precision ?? 0)) > widthMax) return '%!(NOVERB)';
      if (used >= values.length) return `%!${verb}(MISSING)`;
      const value = values[used++];
      const shown = withVerb(value, verb, flags, precision === undefined ? undefined : Number(precision));
      if (shown === undefined)
        return `%!${verb}(${goType(value)}${value === null || value === undefined ? '' : `=${printedValue(value)}`})`;
      return padded(shown, flags, Number(width), typeof value !== 'string');
    },
  );
  const extra = values.slice(used);
  if (extra.length === 0) return text.replace(/%$/, '%!(NOVERB)');
  return `${text}%!(EXTRA ${extra.map((value) => (value === null || value === undefined ? '<nil>' : `${goType(value)}=${printedValue(value)}`)).join(', ')})`;
}

function padded(text: string, flags: string, width: number, isNumber: boolean): string {
  const missing = width - [...text].length;
  if (missing <= 0) return text;
  if (flags.includes('-')) return text + ' '.repeat(missing);
  if (!flags.includes('0') || !isNumber) return ' '.repeat(missing) + text;
  const [sign = ''] = /^[+-]?/.exec(text) ?? [];
  return sign + '0'.repeat(missing) + text.slice(sign.length);
}

/** Returns undefined if the verb does not apply to the value. */
function withVerb(value: Value, verb: string, flags: string, precision: number | undefined): string | undefined {
  if (verb === 'T') return goType(value);
  if (verb === 'v' && !flags.includes('#') && typeof value !== 'string' && precision === undefined)
    return signed(printedValue(value), value, flags);
  if (value === null || value === undefined) return undefined;
  if (verb === 'v' && flags.includes('#')) throw new FunctionError('this kubectl does not support %#v in formats');
  if (typeof value === 'string') return textVerb(value, verb, flags, precision);
  if (value instanceof GoInt) return signed(intVerb(value.value, verb, flags), value, flags);
  if (typeof value === 'number' || typeof value === 'bigint')
    return signed(floatVerb(Number(value), verb, precision), value, flags);
  if (typeof value === 'boolean') return verb === 't' ? String(value) : undefined;
  // The verb applies to each element.
  const inside = (item: Value): string =>
    withVerb(item, verb, flags, precision) ??
    `%!${verb}(${goType(item)}${item === null ? '' : `=${printedValue(item)}`})`;
  if (Array.isArray(value)) return `[${(value as readonly JsonValue[]).map(inside).join(' ')}]`;
  const object = value as Readonly<Record<string, JsonValue>>;
  return `map[${sortedKeys(object)
    .map((key) => `${inside(key)}:${inside(object[key])}`)
    .join(' ')}]`;
}

function signed<T extends string | undefined>(text: T, value: Value, flags: string): T | string {
  const isNumber = value instanceof GoInt || typeof value === 'number';
  if (text === undefined || !isNumber || text.startsWith('-')) return text;
  return flags.includes('+') ? `+${text}` : flags.includes(' ') ? ` ${text}` : text;
}

function textVerb(text: string, verb: string, flags: string, precision = Number.POSITIVE_INFINITY): string | undefined {
  const cut = Number.isFinite(precision) ? [...text].slice(0, precision).join('') : text;
  if (verb === 's' || verb === 'v') return cut;
  if (verb === 'q') return flags.includes('#') && !/[`\p{Cc}]/u.test(cut) ? `\`${cut}\`` : quoteAsGo(cut);
  if (verb !== 'x' && verb !== 'X') return undefined;
  const hex = Array.from(new TextEncoder().encode(text).slice(0, precision), (byte) =>
    byte.toString(16).padStart(2, '0'),
  ).join('');
  return verb === 'x' ? hex : hex.toUpperCase();
}

const bases: Readonly<Record<string, readonly [base: number, prefix: string]>> = {
  d: [10, ''],
  v: [10, ''],
  b: [2, '0b'],
  o: [8, '0'],
  x: [16, '0x'],
  X: [16, '0X'],
};

function intVerb(value: number, verb: string, flags: string): string | undefined {
  const base = bases[verb];
  if (base !== undefined) {
    const digits = Math.abs(value).toString(base[0]);
    const shown = verb === 'X' ? digits.toUpperCase() : digits;
    return `${value < 0 ? '-' : ''}${flags.includes('#') ? base[1] : ''}${shown}`;
  }
  if (verb === 'c') return String.fromCodePoint(value);
  if (verb === 'q') return `'${String.fromCodePoint(value)}'`;
  return verb === 'U' ? `U+${value.toString(16).toUpperCase().padStart(4, '0')}` : undefined;
}

function floatVerb(value: number, verb: string, precision: number | undefined): string | undefined {
  const exponent = (text: string): string => text.replace(/e([+-])(\d)$/, 'e$10$2');
  switch (verb) {
    case 'f':
    case 'F':
      return fixed(value, precision ?? 6);
    case 'e':
      return exponent(value.toExponential(precision ?? 6));
    case 'E':
      return exponent(value.toExponential(precision ?? 6)).toUpperCase();
    case 'g':
    case 'v': {
      if (precision === undefined) return floatText(value);
      const short = Number(value.toPrecision(Math.max(precision, 1)));
      const size = Math.floor(Math.log10(Math.abs(short) || 1));
      return size < -4 || size >= Math.max(precision, 1) ? exponent(short.toExponential()) : short.toString();
    }
    default:
      return undefined;
  }
}

/** Go rounds half to even, unlike JavaScript, so 2.25 becomes 2.2. */
function fixed(value: number, precision: number): string {
  const rounded = value.toFixed(precision);
  const rest = value.toFixed(Math.min(100, precision + 30)).slice(-30);
  if (!/^50*$/.test(rest) || !/[13579]$/.test(rounded)) return rounded;
  const down = Math.abs(value) - 0.5 / 10 ** precision;
  return `${value < 0 ? '-' : ''}${down.toFixed(precision)}`;
}
