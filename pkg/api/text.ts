/** Byte lengths, key order and quoting of strings. */
import { byteOrdered } from '../base/bytes.ts';
import { spend } from '../base/work.ts';

/** Returns the length in UTF-8 bytes. */
export function byteLength(text: string): number {
  // Browsers have no Buffer. It is faster where it exists, because it does not copy the text.
  return typeof Buffer === 'undefined' ? new TextEncoder().encode(text).length : Buffer.byteLength(text, 'utf8');
}

/**
 * Returns `/a` for `/a//`, in linear time. The pattern `/\/+$/` takes quadratic time on a long run of slashes inside
 * the path.
 */
export function withoutTrailingSlashes(path: string): string {
  let end = path.length;
  while (path[end - 1] === '/') end--;
  return path.slice(0, end);
}

/** Returns the keys in byte order, as map entries stand in JSON and on the wire. */
export function sortedKeys(map: object): string[] {
  return byteOrdered(Object.keys(map));
}

/** Quotes a string as Go's %q does. */
export function quoteAsGo(text: string): string {
  spend(2 + text.length / 8);
  if (!differsFromJson.test(text)) return JSON.stringify(text);
  spend(text.length);
  return `"${text.replace(needsEscape, (character) => escapes[character] ?? `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;
}

/** Control characters without the same escape in JSON, and surrogates. */
const differsFromJson = /[^\t\n\f\r\x20-\x7e\x80-\ud7ff\ue000-\uffff]/;
const needsEscape = /[^\x20\x21\x23-\x5b\x5d-\x7e\x80-\uffff]/g;
const escapes: Readonly<Record<string, string>> = {
  '"': '\\"',
  '\\': '\\\\',
  '\n': '\\n',
  '\t': '\\t',
  '\r': '\\r',
  '\x07': '\\a',
  '\b': '\\b',
  '\v': '\\v',
  '\f': '\\f',
};

const anySurrogate = /[\ud800-\udfff]/;
const loneSurrogate = /\p{Surrogate}/gu;

/** Replaces lone surrogates, which UTF-8 cannot encode, by U+FFFD. */
export function wellFormed(text: string): string {
  return anySurrogate.test(text) ? text.replace(loneSurrogate, '\ufffd') : text;
}
