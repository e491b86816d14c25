/**
 * Writes JSON as Go does, because clients compare it byte for byte. JSON.stringify differs in four ways:
 *
 *   it writes < > & U+2028 U+2029 as they are                 Go writes \u003c ..., safe inside HTML
 *   it throws on a bigint                                     9223372036854775807 is a number like any other
 *   it writes {"9":0,"10":0}: keys that look like indexes     Go sorts the keys of a map by their bytes: {"10":0,"9":0}
 *     come first, by number
 *   it cannot reproduce the text that a value was
 *     parsed from                                           raw extensions keep the client's text, see keepText
 *
 * All four are rare: most objects cost one JSON.stringify and two searches.
 */
import { byteOrdered } from './bytes.ts';

/**
 * Returns the JSON of an API object as Go writes it. Use it instead of JSON.stringify wherever an API object is written
 * or compared as text.
 */
export function jsonText(value: unknown, indent?: number): string {
  keptTextSeen = false;
  const usual = stringify(value, indent);
  if (usual !== undefined && !keptTextSeen && !indexKey.test(usual)) return markupSafe(usual);
  const exact = markupSafe(written(value));
  return indent === undefined ? exact : indented(exact, indent);
}

/** As JSON.stringify; undefined when the value holds a bigint. */
function stringify(value: unknown, indent?: number): string | undefined {
  try {
    return JSON.stringify(value ?? null, undefined, indent);
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** Finds object keys that JavaScript treats as array indexes. Quotes inside strings are escaped and do not match. */
const indexKey = /"\d+":/;

/**
 * Returns the keys in Go's order. Go's structs have no numeric keys, so an object with one is a map, and Go sorts
 * those.
 */
function keysOf(value: object): readonly string[] {
  const keys = Object.keys(value);
  return keys.some((key) => /^\d+$/.test(key)) ? byteOrdered(keys) : keys;
}

function written(value: unknown): string {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return JSON.stringify(value ?? null);
  const kept = keptTexts.get(value);
  if (kept !== undefined) return withoutWhitespace(kept);
  if (Array.isArray(value)) return `[${value.map(written).join(',')}]`;
  const members = value as Readonly<Record<string, unknown>>;
  return `{${keysOf(value)
    .filter((key) => members[key] !== undefined)
    .map((key) => `${JSON.stringify(key)}:${written(members[key])}`)
    .join(',')}}`;
}

const markup = ['<', '>', '&', '\u2028', '\u2029'].map((character) => ({
  character,
  pattern: new RegExp(character, 'g'),
  escape: `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
}));

/** Escapes the characters of a JSON text that are special in HTML or JavaScript. */
export function markupSafe(json: string): string {
  let safe = json;
  for (const { character, pattern, escape } of markup)
    if (safe.includes(character)) safe = safe.replace(pattern, escape);
  return safe;
}

const keptTexts = new WeakMap<object, string>();
/** Set by `noteKeptText` during JSON.stringify, which is synchronous. */
let keptTextSeen = false;
const noteKeptText = {
  value(this: unknown) {
    keptTextSeen = true;
    return this;
  },
};

/**
 * Remembers the JSON text that a list or an object was parsed from, for fields that must reach clients byte for byte
 * (raw extensions). `jsonText` writes that text without whitespace, `textOf` returns it unchanged. A copy of the value
 * does not keep the text.
 */
export function keepText<T extends object>(value: T, text: string): T {
  const usual = jsonText(value);
  if (text === usual) return value;
  keptTexts.set(value, text);
  // JSON.stringify calls toJSON, which is how jsonText detects a value with preserved text.
  if (markupSafe(withoutWhitespace(text)) !== usual && !Object.hasOwn(value, 'toJSON'))
    Object.defineProperty(value, 'toJSON', noteKeptText);
  return value;
}

/** Returns the text that `keepText` remembered for a value, otherwise `jsonText(value)`. */
export function textOf(value: unknown): string {
  return (typeof value === 'object' && value !== null ? keptTexts.get(value) : undefined) ?? jsonText(value);
}

function withoutWhitespace(json: string): string {
  return mapOutsideStrings(json, (part) => part.replace(/[ \t\r\n]+/g, ''));
}

/** Indents compact JSON as JSON.stringify(value, undefined, indent) does. */
function indented(json: string, indent: number): string {
  let depth = 0;
  const line = (): string => `\n${' '.repeat(depth * indent)}`;
  return mapOutsideStrings(json, (part) =>
    part.replace(/\{\}|\[\]|[{}[\],:]/g, (token) => {
      switch (token) {
        case '{':
        case '[':
          depth++;
          return `${token}${line()}`;
        case '}':
        case ']':
          depth--;
          return `${line()}${token}`;
        case ',':
          return `,${line()}`;
        case ':':
          return ': ';
        default:
          return token;
      }
    }),
  );
}

/** Applies `change` to the parts of a JSON text outside its strings. */
function mapOutsideStrings(json: string, change: (part: string) => string): string {
  let result = '';
  for (let at = 0; at < json.length;) {
    const quote = json.indexOf('"', at);
    if (quote < 0) return result + change(json.slice(at));
    const end = endOfString(json, quote);
    result += change(json.slice(at, quote)) + json.slice(quote, end + 1);
    at = end + 1;
  }
  return result;
}

/** Returns the index of the closing quote of the string that begins at `start`. */
export function endOfString(json: string, start: number): number {
  let end = start;
  for (;;) {
    end = json.indexOf('"', end + 1);
    if (end < 0) return json.length;
    let slashes = 0;
    while (json.charCodeAt(end - 1 - slashes) === 0x5c) slashes++;
    if (slashes % 2 === 0) return end;
  }
}
