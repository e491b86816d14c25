import type { JsonValue } from '../../base/json.ts';
import { endOfString } from '../../base/json-text.ts';
import { DecodeError, TooLargeError } from './errors.ts';
import { JsonReader } from './json-reader.ts';
import { RawNumber } from './raw-number.ts';
import { isMetered, spend } from '../../base/work.ts';
import { noSize, objectLimits, sizeProblem, type ObjectSize } from '../object-size.ts';
import { mapOfKeys } from '../map-of.ts';

export const depthMax = objectLimits.depthMax;
/** Upstream reports no more errors of strict decoding. */
export const strictMessagesMax = 100;

/** A parsed body with what JSON.parse loses: repeated keys, and the text of unusual numbers. */
export interface ParsedJson {
  /** Numbers with a fraction, an exponent or more digits than a double holds are RawNumber. */
  readonly value: unknown;
  /** Keys that an object repeats, in document order; undefined when none does. */
  readonly duplicates: WeakMap<object, ReadonlySet<string>> | undefined;
  readonly hasRawNumbers: boolean;
  /** The source text, when the body was text. */
  readonly text?: string;
}

/**
 * Parses JSON. Most strings need only JSON.parse and one scan; those with repeated keys or unusual numbers are read
 * again by the slower JsonReader. Throws DecodeError with the messages of upstream's parser. Where work is limited (see
 * base/work.ts), throws TooLargeError before it parses a string beyond `objectLimits`.
 */
export function parseJson(text: string): ParsedJson {
  const found = isMetered() ? checkJsonLimits(text) : scan(text, Infinity);
  let value: JsonValue;
  try {
    value = JSON.parse(text) as JsonValue;
  } catch {
    // JsonReader fails at the same place, with upstream's message.
    new JsonReader(text, depthMax).read();
    throw new DecodeError('syntax', 'unexpected end of JSON input');
  }
  if (!found.oddNumber && countMembers(value) === found.colons)
    return { value, duplicates: undefined, hasRawNumbers: false, text };
  const reader = new JsonReader(text, depthMax);
  return { value: reader.read(), duplicates: reader.duplicates, hasRawNumbers: found.oddNumber, text };
}

/** Wraps a value that is already parsed (from YAML, protobuf or a patch). */
export function parsedValue(value: unknown): ParsedJson {
  return { value, duplicates: undefined, hasRawNumbers: true };
}

const quoteCode = 0x22;

interface Scan extends ObjectSize {
  /** Colons outside strings. Each belongs to one field, so the count shows whether JSON.parse dropped repeated keys. */
  colons: number;
  oddNumber: boolean;
}

/**
 * Measures a string before it is parsed. Throws TooLargeError beyond `objectLimits`, and DecodeError if it is too deep.
 */
export function checkJsonLimits(text: string): Scan {
  const found = scan(text, objectLimits.valuesMax);
  const problem = sizeProblem(found);
  if (problem !== undefined) throw new TooLargeError(`the body has ${problem}`);
  spend(2 * found.values);
  return found;
}

/** Stops after `valuesMax` values. Throws DecodeError if the string is too deep. */
function scan(text: string, valuesMax: number): Scan {
  const found: Scan = { colons: 0, oddNumber: false, ...noSize };
  /** The fields so far of each enclosing object. */
  const outer: number[] = [];
  let fields = 0;
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index);
    if (code === quoteCode) index = endOfString(text, index);
    else if (code === 0x3a) {
      found.colons++;
      if (++fields > found.fields) found.fields = fields;
    } else if (code === 0x2c || code === 0x7b || code === 0x5b) {
      if (code !== 0x2c) {
        if (outer.push(fields) > depthMax) throw tooDeep(text, index);
        fields = 0;
        // The closing bracket is two code points after the opening one.
        if (text.charCodeAt(index + 1) === code + 2) continue;
      }
      if (++found.values > valuesMax) break;
      found.indentation += outer.length;
    } else if (code === 0x7d || code === 0x5d) fields = outer.pop() ?? 0;
    else if (code >= 0x30 && code <= 0x39) {
      const start = index;
      let plain = true;
      for (; index < text.length; index++) {
        const digit = text.charCodeAt(index);
        if (digit >= 0x30 && digit <= 0x39) continue;
        if (digit === 0x2e || digit === 0x65 || digit === 0x45 || digit === 0x2b || digit === 0x2d) plain = false;
        else break;
      }
      if (!plain || index - start > 15) found.oddNumber = true;
      index--;
    }
  }
  return found;
}

/** An error of syntax before `index` is reported first. */
function tooDeep(text: string, index: number): unknown {
  try {
    new JsonReader(text.slice(0, index + 1), depthMax).read();
  } catch (err) {
    return err;
  }
  return new DecodeError('depth', 'exceeded max depth');
}

function countMembers(value: JsonValue | undefined): number {
  if (typeof value !== 'object' || value === null) return 0;
  let count = 0;
  if (Array.isArray(value)) {
    for (const item of value as readonly JsonValue[]) count += countMembers(item);
    return count;
  }
  for (const key of Object.keys(value)) count += 1 + countMembers((value as Readonly<Record<string, JsonValue>>)[key]);
  return count;
}

/** Returns `duplicate field "spec.a"` for every repeated key of a body without a type, in document order. */
export function repeatedFields({ value, duplicates }: ParsedJson): readonly string[] {
  if (duplicates === undefined) return [];
  const found = new Set<string>();
  const visit = (node: unknown, path: string): void => {
    if (typeof node !== 'object' || node === null) return;
    if (Array.isArray(node)) {
      for (const [index, item] of node.entries()) visit(item, `${path}[${String(index)}]`);
      return;
    }
    const repeated = duplicates.get(node);
    for (const key of Object.keys(node)) {
      const below = path === '' ? key : `${path}.${key}`;
      if (repeated?.has(key) === true && found.size < strictMessagesMax) {
        spend(below.length);
        found.add(`duplicate field "${below}"`);
      }
      visit((node as Readonly<Record<string, unknown>>)[key], below);
    }
  };
  visit(value, '');
  return [...found];
}

/** The fewest digits of a whole number that a double cannot hold. */
const longNumberDigits = 16;

/**
 * Reports whether the JSON may have a whole number of sixteen or more digits; a few other strings match as well. A run
 * of sixteen digits includes an index divisible by sixteen, so only those indexes are checked.
 */
function hasLongNumber(json: string): boolean {
  for (let at = 0; at < json.length; at += longNumberDigits) {
    if (!isDigit(json.charCodeAt(at))) continue;
    let first = at;
    let end = at + 1;
    while (isDigit(json.charCodeAt(first - 1))) first--;
    while (isDigit(json.charCodeAt(end))) end++;
    // A run inside a digest has letters or quotes around it, one in a double has a fraction or an exponent.
    if (
      end - first >= longNumberDigits &&
      ':[,- \n\r\t'.includes(json.charAt(first - 1)) &&
      ',]} \n\r\t'.includes(json.charAt(end))
    )
      return true;
    at = end - (end % longNumberDigits);
  }
  return false;
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

/**
 * Parses valid JSON like JSON.parse, but keeps whole numbers exact (see plainValue) and replaces lone surrogates, which
 * UTF-8 cannot encode. Throws DecodeError.
 */
export function readJson(text: string): JsonValue {
  if (isMetered()) checkJsonLimits(text);
  // JSON text can contain a lone surrogate only as an escape.
  const needsReader = hasLongNumber(text) || (text.includes('\\u') && /\\u[dD][89a-fA-F]/.test(text));
  return needsReader ? plainValue(new JsonReader(text, depthMax).read()) : (JSON.parse(text) as JsonValue);
}

/**
 * Returns the value with every RawNumber turned into a number, for fields without a schema; the same value when there
 * is none. As in upstream, a number written as a whole one stays exact up to 64 bits, as a bigint beyond 2^53; any
 * other is a double.
 */
export function plainValue(value: unknown): JsonValue {
  return hasRawNumber(value) ? withNumbers(value) : (value as JsonValue);
}

function hasRawNumber(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (value instanceof RawNumber) return true;
  for (const key in value) if (hasRawNumber((value as Readonly<Record<string, unknown>>)[key])) return true;
  return false;
}

function withNumbers(value: unknown): JsonValue {
  if (value instanceof RawNumber) return value.toValue();
  if (Array.isArray(value)) return value.map(withNumbers);
  if (typeof value !== 'object' || value === null) return value as JsonValue;
  return mapOfKeys(Object.keys(value), (key) => withNumbers((value as Readonly<Record<string, unknown>>)[key]));
}
