/** A browser implementation of Node's Buffer. */
import { Buffer as BufferPolyfill } from 'buffer/';

type Encoding = string | undefined;
type Bytes = Uint8Array & { toString(encoding?: string, start?: number, end?: number): string };
interface BytesType {
  from(value: unknown, encoding?: Encoding | number, length?: number): Bytes;
  byteLength(value: unknown, encoding?: Encoding): number;
  readonly prototype: Bytes;
}

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();
const isUtf8 = (encoding: unknown): boolean => encoding === undefined || encoding === 'utf8' || encoding === 'utf-8';

// The package encodes UTF-8 in JavaScript. TextEncoder and TextDecoder are many times faster.
const bytes = BufferPolyfill as BytesType;
const own = { from: bytes.from, byteLength: bytes.byteLength, toString: bytes.prototype.toString };
bytes.from = (value, encoding, length) =>
  typeof value === 'string' && isUtf8(encoding)
    ? (Object.setPrototypeOf(encoder.encode(value), bytes.prototype) as Bytes)
    : own.from.call(bytes, value, encoding, length);
bytes.byteLength = (value, encoding) =>
  typeof value === 'string' && isUtf8(encoding)
    ? encoder.encode(value).length
    : own.byteLength.call(bytes, value, encoding);
bytes.prototype.toString = function toString(this: Bytes, encoding?: string, start?: number, end?: number): string {
  if (isUtf8(encoding)) return decoder.decode(this.subarray(start, end));
  if (encoding !== 'base64url') return own.toString.call(this, encoding, start, end);
  const text = own.toString.call(this, 'base64', start, end);
  return text.replace(/\+/g, '-').replace(/\//g, '_').replace(/=+$/, '');
};
export { BufferPolyfill as Buffer };
