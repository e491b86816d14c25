import type { JsonValue } from '../base/json.ts';
import { compareUtf8 } from '../base/bytes.ts';

/** Without vowels and characters that look alike, so that no hash spells a word. */
const safeAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

/** Returns the 32-bit FNV-1a hash of the UTF-8 bytes of a string. */
export function fnv1a32(text: string): number {
  let hash = 0x811c9dc5;
  for (const byte of Buffer.from(text, 'utf8')) {
    hash = Math.imul(hash ^ byte, 0x01000193) >>> 0;
  }
  return hash;
}

/** Replaces every character by one that is safe in a name. Made for decimal digits, which stay distinct. */
export function safeEncode(text: string): string {
  let out = '';
  for (let index = 0; index < text.length; index++)
    out += safeAlphabet[text.charCodeAt(index) % safeAlphabet.length] ?? '';
  return out;
}

/** Returns JSON with sorted keys and without absent or null fields: values that mean the same have the same string. */
export function canonicalJson(value: JsonValue | undefined): string {
  if (value === undefined || value === null) return 'null';
  if (Array.isArray(value)) return `[${value.map((item: JsonValue) => canonicalJson(item)).join(',')}]`;
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object') return JSON.stringify(value);
  const object = value as Readonly<Record<string, JsonValue | undefined>>;
  const members = Object.keys(object)
    .filter((key) => !isEmpty(object[key]))
    .sort(compareUtf8);
  return `{${members.map((key) => `${JSON.stringify(key)}:${canonicalJson(object[key])}`).join(',')}}`;
}

function isEmpty(value: JsonValue | undefined): boolean {
  return value === undefined || value === null;
}

/**
 * Returns a short name-safe hash of a template: equal templates give equal hashes in every process and version of
 * Coxswain. It is not the number that upstream computes (that one hashes Go's in-memory layout); controllers compare
 * templates, never hashes, so mixed clusters agree.
 */
export function templateHash(template: unknown, collisionCount?: number): string {
  const suffix = collisionCount === undefined ? '' : `#${String(collisionCount)}`;
  return safeEncode(String(fnv1a32(canonicalJson(template as JsonValue) + suffix)));
}
