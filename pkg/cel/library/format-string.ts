import { runtimeTypeName } from '../type-names.ts';
import { textSizeMax, textTooLong } from '../value/arithmetic.ts';
import { toText } from '../value/conversions.ts';
import { entriesOf } from '../value/maps.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import {
  CelDuration,
  CelList,
  CelMap,
  CelTimestamp,
  CelTypeValue,
  CelUint,
  type CelValue,
  Failure,
  type Outcome,
} from '../values.ts';
import { quote, quotePrintable } from './quote.ts';

const defaultPrecision = 6;
export const precisionMax = 1000;

/** One `%` clause of a format string. */
export interface Clause {
  readonly verb: string;
  readonly precision: number | undefined;
}

/**
 * Replaces each clause of a format string by what `show` returns for it and the index of its argument. Returns the
 * text, and how many of the `count` arguments it has used.
 */
export function expandFormat(
  format: string,
  count: number,
  show: (clause: Clause, index: number) => string | Failure,
): { readonly text: string; readonly used: number } | Failure {
  let text = '';
  let used = 0;
  for (const [piece, digits, verb = ''] of format.matchAll(/[^%]+|%%|%(?:\.(\d*))?(.)?/gsu)) {
    if (piece === '%%' || !piece.startsWith('%')) {
      text += piece === '%%' ? '%' : piece;
      continue;
    }
    if (piece === '%') return new Failure('unexpected end of string');
    if (used >= count) return new Failure(`index ${used} out of range`);
    const problem = clauseProblem(digits, verb);
    if (problem !== undefined) return new Failure(`could not parse formatting clause: ${problem}`);
    const shown = show({ verb, precision: digits === undefined ? undefined : Number(digits) }, used++);
    if (shown instanceof Failure) return new Failure(`error during formatting: ${shown.message}`);
    text += shown;
    if (text.length > textSizeMax) return textTooLong;
  }
  return { text, used };
}

function clauseProblem(digits: string | undefined, verb: string): string | undefined {
  if (digits === '' || verb === '') return 'error while parsing precision: could not find end of precision specifier';
  if (Number(digits) > precisionMax) return `error while parsing precision: precision too large, max ${precisionMax}`;
  return 'sdfebxXo'.includes(verb) ? undefined : `unrecognized formatting clause "${verb}"`;
}

/** Implements `'%d of %s'.format([1, 'x'])`. */
export function formatText(format: string, args: CelList): Outcome {
  const expanded = expandFormat(format, args.size, (clause, index) => {
    const value = args.at(index);
    return value instanceof Failure ? value : formatClause(clause, value);
  });
  return expanded instanceof Failure ? expanded : expanded.text;
}

const wrongTypeMessages: Readonly<Record<string, string>> = {
  s: 'string clause can only be used on strings, bools, bytes, ints, doubles, maps, lists, types, durations, and timestamps',
  d: 'decimal clause can only be used on integers',
  f: 'fixed-point clause can only be used on doubles',
  e: 'scientific clause can only be used on doubles',
  b: 'only integers and bools can be formatted as binary',
  o: 'octal clause can only be used on integers',
  x: 'only integers, byte buffers, and strings can be formatted as hex',
};

export const clauseMismatch = (verb: string, typeName: string): Failure =>
  new Failure(`${wrongTypeMessages[verb.toLowerCase()] ?? ''}, was given ${typeName}`);

function formatClause({ verb, precision }: Clause, value: CelValue): string | Failure {
  if (verb === 's') return formatValue(value);
  return formatNumber(verb, precision, value) ?? clauseMismatch(verb, runtimeTypeName(value));
}

/** Returns undefined for a value of the wrong type. */
function formatNumber(verb: string, precision: number | undefined, value: CelValue): string | undefined {
  switch (verb) {
    case 'd':
      return formatRadix(value, 10);
    case 'f':
      return formatDouble(value, (double) => fixed(double, precision ?? defaultPrecision));
    case 'e':
      return formatDouble(value, (double) => exponential(double, precision ?? 0));
    case 'b':
      return formatRadix(typeof value === 'boolean' ? BigInt(value) : value, 2);
    case 'o':
      return formatRadix(value, 8);
    default:
      return verb === 'X' ? formatHex(value)?.toUpperCase() : formatHex(value);
  }
}

function formatDouble(value: CelValue, show: (value: number) => string): string | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? show(value) : nonFinite(value);
  return value === 'NaN' || value === 'Infinity' || value === '-Infinity' ? nonFinite(Number(value)) : undefined;
}

function nonFinite(value: number): string {
  return Number.isNaN(value) ? 'NaN' : value > 0 ? '∞' : '-∞';
}

/** Formats exact decimal digits with thousands separators, as the en_US locale does. */
function fixed(value: number, precision: number): string {
  const plain = exactFixed(value, precision);
  const [, sign = '', whole = '', fraction = ''] = /^(-?)(\d+)(.*)$/.exec(plain) ?? [];
  return sign + whole.replace(/\B(?=(\d{3})+$)/g, ',') + fraction;
}

/** The most digits that toFixed gives. They are exact. */
const digitsMax = 100;

/** Like toFixed, but 2.5 becomes 2 and 3.5 becomes 4. */
function halfToEven(value: number, precision: number): string {
  const exact = value.toFixed(digitsMax);
  const end = exact.indexOf('.') + (precision === 0 ? 0 : precision + 1);
  const kept = exact.slice(0, end);
  const rest = exact.slice(precision === 0 ? end + 1 : end);
  return /^50*$/.test(rest) && /[02468]$/.test(kept) ? kept : value.toFixed(precision);
}

/** Like toFixed, for numbers of any size and up to `precisionMax` digits. */
export function exactFixed(value: number, precision: number): string {
  if (precision < digitsMax && Math.abs(value) < 1e21) return halfToEven(value, precision);
  const whole = BigInt(Math.trunc(Math.abs(value)));
  const rest = Math.abs(value) - Math.trunc(Math.abs(value));
  const digits = precision === 0 ? '' : `.${rest.toFixed(Math.min(100, precision)).slice(2).padEnd(precision, '0')}`;
  return `${value < 0 ? '-' : ''}${whole}${digits}`;
}

/**
 * As upstream, where the number between `%` and `e` is not the precision but the width: the result is padded in front.
 */
function exponential(value: number, width: number): string {
  const [mantissa = '', power = '0'] = halfToEvenExponential(Math.abs(value)).split('e');
  const exponent = `${power.startsWith('-') ? '-' : ''}${power.slice(1).padStart(2, '0')}`;
  return `${value < 0 || Object.is(value, -0) ? '-' : ''}${mantissa}\u202f×\u202f10${superscript(exponent)}`.padStart(
    width,
  );
}

/** Like toExponential, but a digit before an exact half becomes even. */
function halfToEvenExponential(value: number): string {
  const [exact = '', power = ''] = value.toExponential(digitsMax).split('e');
  const kept = exact.slice(0, defaultPrecision + 2);
  return /^50*$/.test(exact.slice(kept.length)) && /[02468]$/.test(kept)
    ? `${kept}e${power}`
    : value.toExponential(defaultPrecision);
}

function superscript(power: string): string {
  const raised: Readonly<Record<string, string>> = {
    '-': '⁻',
    '0': '⁰',
    '1': '¹',
    '2': '²',
    '3': '³',
    '4': '⁴',
    '5': '⁵',
    '6': '⁶',
    '7': '⁷',
    '8': '⁸',
    '9': '⁹',
  };
  return [...power].map((char) => raised[char] ?? char).join('');
}

function formatRadix(value: CelValue, radix: number): string | undefined {
  const whole = value instanceof CelUint ? value.value : value;
  return typeof whole === 'bigint' ? whole.toString(radix) : undefined;
}

function formatHex(value: CelValue): string | undefined {
  if (typeof value === 'string') return Buffer.from(value, 'utf8').toString('hex');
  return value instanceof Uint8Array ? Buffer.from(value).toString('hex') : formatRadix(value, 16);
}

/** Formats the argument of `%s`. */
function formatValue(value: CelValue): string | Failure {
  if (value === null) return 'null';
  if (value instanceof CelList) return formatList(value);
  if (value instanceof CelMap && value.objectName === undefined) return formatMap(value);
  if (value instanceof CelMap || !isPlain(value)) return clauseMismatch('s', runtimeTypeName(value));
  const shown = toText(value);
  return shown instanceof Failure ? shown : (shown as string);
}

function isPlain(value: CelValue): boolean {
  return (
    typeof value !== 'object' ||
    value instanceof CelUint ||
    value instanceof CelTimestamp ||
    value instanceof CelDuration ||
    value instanceof CelTypeValue ||
    value instanceof Uint8Array
  );
}

function formatList(list: CelList): string | Failure {
  const shown: string[] = [];
  for (let index = 0; index < list.size; index++) {
    const item = list.at(index);
    const text = item instanceof Failure ? item : formatNested(item);
    if (text instanceof Failure) return text;
    shown.push(text);
  }
  return `[${shown.join(', ')}]`;
}

function formatMap(map: CelMap): string | Failure {
  const shown: [string, string][] = [];
  for (const [key, value] of entriesOf(map)) {
    const keyText = formatNested(key);
    const valueText = value instanceof Failure ? value : formatNested(value);
    if (keyText instanceof Failure) return keyText;
    if (valueText instanceof Failure) return valueText;
    shown.push([keyText, valueText]);
  }
  shown.sort(([left], [right]) => compareUtf8(left, right));
  return `{${shown.map(([key, value]) => `${key}:${value}`).join(', ')}}`;
}

/** Formats a value inside a list or map as an expression would write it. */
function formatNested(value: CelValue): string | Failure {
  if (typeof value === 'number')
    return Number.isFinite(value) ? exactFixed(value, defaultPrecision) : quote(toText(value) as string);
  const shown = formatValue(value);
  if (shown instanceof Failure) return shown;
  if (typeof value === 'string') return quotePrintable(shown);
  if (value instanceof Uint8Array) return `b${quotePrintable(shown)}`;
  if (value instanceof CelTimestamp) return `timestamp(${quote(shown)})`;
  return value instanceof CelDuration ? `duration(${quote(shown)})` : shown;
}
