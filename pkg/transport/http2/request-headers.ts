import type { HeaderField } from './header-decoder.ts';

const pseudoHeaders = [':method', ':scheme', ':path'] as const;
/** RFC 9113, section 8.2.2: fields that describe an HTTP/1 connection. */
const connectionHeaders: ReadonlySet<string> = new Set([
  'connection',
  'proxy-connection',
  'keep-alive',
  'transfer-encoding',
  'upgrade',
]);

/** A token (RFC 9110, section 5.6.2) in lower case. */
const goodName = /^[!#$%&'*+\-.^_`|~0-9a-z]+$/;
/** When proxied over HTTP/1.1, such a value would inject a header or a request. */
const lineBreak = /[\0\r\n]/;
const space = 0x20;
const tab = 0x09;
const isBlank = (code: number): boolean => code === space || code === tab;

/**
 * Fields that have passed validation. Clients send most fields as an index into the header table, which yields the same
 * object each time.
 */
const clean = new WeakSet<HeaderField>();

/** RFC 9113, section 8.2.1. */
function isClean(field: HeaderField): boolean {
  const { name, value } = field;
  if (!(name.startsWith(':') || goodName.test(name)) || lineBreak.test(value)) return false;
  if (isBlank(value.charCodeAt(0)) || isBlank(value.charCodeAt(value.length - 1))) return false;
  clean.add(field);
  return true;
}

/**
 * Checks the headers of a request by RFC 9113, sections 8.2 and 8.3: pseudo-headers come first, are known and occur once,
 * there are no fields of HTTP/1 connections, and names and values have none of the forbidden characters.
 */
export function isWellFormed(fields: readonly HeaderField[]): boolean {
  let regular = false;
  const seen = new Set<string>();
  for (const field of fields) {
    const { name, value } = field;
    if (!clean.has(field) && !isClean(field)) return false;
    if (name.startsWith(':')) {
      if (regular || seen.has(name) || (name !== ':authority' && !(pseudoHeaders as readonly string[]).includes(name)))
        return false;
      seen.add(name);
      continue;
    }
    regular = true;
    if (connectionHeaders.has(name) || (name === 'te' && value !== 'trailers')) return false;
  }
  return (
    pseudoHeaders.every((name) => seen.has(name)) && !fields.some(({ name, value }) => name === ':path' && value === '')
  );
}

/** Validates trailers, in which section 8.1 allows no pseudo-headers. */
export function areTrailers(fields: readonly HeaderField[]): boolean {
  return fields.every((field) => !field.name.startsWith(':') && isClean(field));
}
