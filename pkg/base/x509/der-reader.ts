import { tags } from './der.ts';

/**
 * Decodes DER (X.690, section 10) one level at a time. Like Go, it rejects the indefinite and padded lengths of BER.
 * Every function throws if its value is missing, malformed or of another type.
 */

export interface DerValue {
  /** The first byte: the class, the constructed bit and the tag number. */
  readonly tag: number;
  /** The whole value as it was read, which is what a signature covers. */
  readonly bytes: Buffer;
  readonly content: Buffer;
}

const constructed = 0x20;
const longTagNumber = 0x1f;
/** Go's limit for the certificates of a TLS handshake. It bounds the time that parsing takes. */
const certificateBytesMax = 256 * 1024;

const malformed = (reason: string): Error => new Error(`malformed ASN.1: ${reason}`);

function valueAt(der: Buffer, start: number): DerValue {
  const tag = der[start];
  let length = der[start + 1];
  let at = start + 2;
  if (tag === undefined || length === undefined) throw malformed('truncated data');
  if ((tag & longTagNumber) === longTagNumber) throw malformed('unsupported tag');
  if (length >= 0x80) {
    const size = length - 0x80;
    if (size === 0 || size > 4 || at + size > der.length) throw malformed('invalid length');
    length = der.readUIntBE(at, size);
    if (length < 0x80 || der[at] === 0) throw malformed('invalid length');
    at += size;
  }
  if (at + length > der.length) throw malformed('truncated data');
  return { tag, bytes: der.subarray(start, at + length), content: der.subarray(at, at + length) };
}

/** Throws unless the bytes are exactly one value. */
export function readDer(der: Uint8Array = new Uint8Array(), bytesMax = certificateBytesMax): DerValue {
  if (der.length > bytesMax) throw malformed(`more than ${bytesMax / 1024} KiB`);
  const value = valueAt(Buffer.from(der.buffer, der.byteOffset, der.length), 0);
  if (value.bytes.length !== der.length) throw malformed('trailing data');
  return value;
}

export function derPartsOf(value: DerValue | undefined): readonly DerValue[] {
  if (value === undefined || (value.tag & constructed) === 0) throw malformed('expected a constructed value');
  const parts: DerValue[] = [];
  for (let at = 0; at < value.content.length;) {
    const part = valueAt(value.content, at);
    parts.push(part);
    at += part.bytes.length;
  }
  return parts;
}

export function sequenceOf(value: DerValue | undefined): readonly DerValue[] {
  if (value?.tag !== tags.sequence) throw malformed('a sequence is missing');
  return derPartsOf(value);
}

/** Returns the contents of the primitive values that have this context-specific tag. */
export const contentsTagged = (values: readonly DerValue[], number: number): Buffer[] =>
  values.flatMap((value) => (value.tag === (tags.numbered | number) ? [value.content] : []));

function contentOf(value: DerValue | undefined, tag: number, name: string): Buffer {
  if (value?.tag !== tag || value.content.length === 0) throw malformed(`${name} is missing`);
  return value.content;
}

export const oidOf = (value: DerValue | undefined): string => dottedOf(value, 2 ** 31 - 1);

/** Go allows larger numbers in policies, such as UUIDs. Their text is not unique, so the bytes are appended. */
export function policyOidOf(value: DerValue | undefined): string {
  const dotted = dottedOf(value, Infinity);
  return /\d{16}|e/.test(dotted) ? `${dotted}/${value?.content.toString('hex')}` : dotted;
}

function dottedOf(value: DerValue | undefined, arcMax: number): string {
  const content = contentOf(value, tags.oid, 'an object identifier');
  const arcs: number[] = [];
  let arc = 0;
  for (const byte of content) {
    if (arc === 0 && byte === 0x80) throw malformed('invalid object identifier');
    arc = arc * 0x80 + (byte & 0x7f);
    if (byte >= 0x80) continue;
    arcs.push(arc);
    arc = 0;
  }
  if (arc !== 0 || arcs.some((each) => each > arcMax)) throw malformed('invalid object identifier');
  // The first two arcs share a number.
  const shared = arcs.shift() ?? 0;
  const first = Math.min(Math.floor(shared / 40), 2);
  return [first, shared - first * 40, ...arcs].join('.');
}

export function bitsOf(value: DerValue | undefined): Buffer {
  const content = contentOf(value, tags.bits, 'a bit string');
  const unused = content.readUInt8(0);
  const last = content.length === 1 ? 0xff : content.readUInt8(content.length - 1);
  if (unused > 7 || last % 2 ** unused !== 0) throw malformed('invalid bit string');
  return content.subarray(1);
}

export function octetsOf(value: DerValue | undefined): Buffer {
  if (value?.tag !== tags.octets) throw malformed('an octet string is missing');
  return value.content;
}

export function booleanOf(value: DerValue | undefined): boolean {
  const hex = contentOf(value, tags.boolean, 'a boolean').toString('hex');
  if (hex !== '00' && hex !== 'ff') throw malformed('invalid boolean');
  return hex === 'ff';
}

/** Returns an integer of any size, in two's complement. */
export function integerBytesOf(value: DerValue | undefined, tag: number = tags.integer): Buffer {
  const content = contentOf(value, tag, 'an integer');
  // The first nine bits must not be equal.
  if (content.length > 1 && [0, -1].includes(content.readInt16BE(0) >> 7)) throw malformed('padded integer');
  return content;
}

export function isPositive(value: DerValue | undefined): boolean {
  const bytes = integerBytesOf(value);
  return bytes.readInt8(0) >= 0 && bytes.some((byte) => byte !== 0);
}

export function integerOf(value: DerValue | undefined, tag: number = tags.integer): number {
  const content = integerBytesOf(value, tag);
  if (content.length > 6) throw malformed('integer too large');
  return content.readIntBE(0, content.length);
}

/** Reads a UTCTime or GeneralizedTime. As in Go, the former may lack seconds, and both may have an offset. */
export function timeMsOf(value: DerValue | undefined): number {
  const isShort = value?.tag === tags.utcTime;
  const text = contentOf(value, isShort ? tags.utcTime : tags.generalizedTime, 'a time').toString('latin1');
  const century = text < '50' ? '20' : '19';
  const whole = isShort ? century + text.replace(/^\d{10}(?!\d)/, '$&00') : text;
  const [, year, month, day, hour, minute, second, zone = ''] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(Z|[+-](?!0000)\d{4})$/.exec(whole) ?? [];
  const local = `${year}-${month}-${day}T${hour}:${minute}:${second}.000`;
  const ms = Date.parse(local + zone.replace(/\d\d$/, ':$&'));
  // Date moves February 30 to March.
  if (Number.isNaN(ms) || new Date(`${local}Z`).toISOString() !== `${local}Z`) throw malformed('invalid time');
  return ms;
}

function textOf(content: Buffer, allowed: RegExp, type: string): string {
  const text = content.toString('latin1');
  if (!allowed.test(text)) throw malformed(`invalid ${type}`);
  return text;
}

export const asciiOf = (content: Buffer): string => textOf(content, /^[^\x80-\xff]*$/, 'IA5String');

/** Returns undefined for a value that is not of a string type that Go accepts in names. */
export function stringValue({ tag, content }: DerValue): string | undefined {
  switch (tag) {
    case tags.numeric:
      return textOf(content, /^[0-9 ]*$/, 'NumericString');
    case tags.printable:
      return textOf(content, /^[A-Za-z0-9 &-/:=?]*$/, 'PrintableString');
    case tags.ia5:
      return asciiOf(content);
    case tags.teletex:
      return content.toString('latin1');
    case tags.utf8:
      if (!Buffer.from(content.toString()).equals(content)) throw malformed('invalid UTF-8 string');
      return content.toString();
    case tags.bmp: {
      const text = content.length % 2 === 0 ? Buffer.from(content).swap16().toString('utf16le') : undefined;
      if (text === undefined || /[\ud800-\udfff\ufdd0-\ufdef\ufffe\uffff]/.test(text))
        throw malformed('invalid BMP string');
      return text.endsWith('\0') ? text.slice(0, -1) : text;
    }
    default:
      return undefined;
  }
}
