/**
 * Encodes ASN.1 as DER (X.690, section 10) directly into bytes. This is ten times faster than building an object tree,
 * and tests create several certificates at startup.
 */

export const tags = {
  boolean: 0x01,
  integer: 0x02,
  bits: 0x03,
  octets: 0x04,
  nothing: 0x05,
  oid: 0x06,
  utf8: 0x0c,
  numeric: 0x12,
  printable: 0x13,
  teletex: 0x14,
  ia5: 0x16,
  utcTime: 0x17,
  generalizedTime: 0x18,
  bmp: 0x1e,
  sequence: 0x30,
  set: 0x31,
  /** Context-specific tags: primitive, and constructed. */
  numbered: 0x80,
  numberedList: 0xa0,
} as const;

function value(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const head = length < 0x80 ? [tag, length] : [tag, 0x80 | lengthBytes(length).length, ...lengthBytes(length)];
  return Buffer.concat([Buffer.from(head), ...parts]);
}

function lengthBytes(length: number): readonly number[] {
  return length < 0x100 ? [length] : [...lengthBytes(Math.floor(length / 0x100)), length % 0x100];
}

export const sequence = (...parts: readonly Uint8Array[]): Buffer => value(tags.sequence, ...parts);
/** DER sorts the values of a SET by their encoding. */
export const setOf = (...parts: readonly Uint8Array[]): Buffer => value(tags.set, ...[...parts].sort(Buffer.compare));
export const octets = (bytes: Uint8Array): Buffer => value(tags.octets, bytes);
export const bits = (bytes: Uint8Array, unused = 0): Buffer => value(tags.bits, Buffer.of(unused), bytes);
export const yes = value(tags.boolean, Buffer.of(0xff));
export const nothing = value(tags.nothing);

/** `bytes` must be positive (high bit clear) and minimally encoded. */
export const derInteger = (bytes: Uint8Array): Buffer => value(tags.integer, bytes);

/** A primitive or constructed value with a context-specific tag. */
export const numbered = (number: number, bytes: Uint8Array): Buffer => value(tags.numbered | number, bytes);
export const numberedList = (number: number, ...parts: readonly Uint8Array[]): Buffer =>
  value(tags.numberedList | number, ...parts);

/** Encodes as PrintableString if possible, otherwise as UTF8String. */
export const derText = (characters: string): Buffer =>
  value(/^[A-Za-z0-9 '()+,./:=?-]*$/.test(characters) ? tags.printable : tags.utf8, Buffer.from(characters));

/** Dates from 2050 on have another type (RFC 5280, 4.1.2.5). */
export function time(ms: number): Buffer {
  const digits = new Date(ms).toISOString().replace(/\.\d+|[-:T]/g, '');
  return digits < '2050'
    ? value(tags.utcTime, Buffer.from(digits.slice(2)))
    : value(tags.generalizedTime, Buffer.from(digits));
}

/** Encodes an OID such as `1.2.840.10045.4.3.2`. The first two arcs share a byte; the rest are base-128. */
export function oid(dotted: string): Buffer {
  const [first = 0, second = 0, ...others] = dotted.split('.').map(Number);
  return value(tags.oid, Buffer.from([first * 40 + second, ...others].flatMap((number) => sevenBits(number))));
}

function sevenBits(number: number, more = 0): readonly number[] {
  const last = (number % 0x80) | more;
  return number < 0x80 ? [last] : [...sevenBits(Math.floor(number / 0x80), 0x80), last];
}
