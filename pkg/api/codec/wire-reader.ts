import type { JsonObject } from '../../base/json.ts';
import { CodecError } from './codec-error.ts';
import { type SharedMessages, sharedText } from './shared-values.ts';
import type { WireFieldPlan } from './wire-plan.ts';

export type WireType = 0 | 1 | 2 | 5;

/**
 * Reads protobuf in place; returned buffers are views of the source. Throws CodecError `malformed` on invalid bytes.
 */
export class WireReader {
  readonly #buffer: Buffer;
  #position: number;
  readonly #end: number;
  readonly #shared: SharedMessages | undefined;

  constructor(bytes: Uint8Array, start = 0, end = bytes.length, shared?: SharedMessages) {
    this.#shared = shared;
    this.#buffer = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#position = start;
    this.#end = end;
  }

  get done(): boolean {
    return this.#position >= this.#end;
  }

  #byte(): number {
    if (this.#position >= this.#end) throw new CodecError('malformed', 'unexpected EOF');
    return this.#buffer[this.#position++] as number;
  }

  /** Reads a varint: exact up to 2^53, and a ten-byte one (a negative number) as a signed value. */
  varint(): number {
    let byte = this.#byte();
    if (byte < 0x80) return byte;
    let value = byte & 0x7f;
    let scale = 0x80;
    for (let i = 1; i < 7; i++) {
      byte = this.#byte();
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
      scale *= 0x80;
    }
    return Number(this.#longVarint(value));
  }

  #longVarint(low: number): bigint {
    let value = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.#byte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return BigInt.asIntN(64, value);
    }
    throw new CodecError('malformed', 'integer overflow');
  }

  /** Reads a signed 64-bit integer, as a bigint where a number would not be exact. */
  integer(): number | bigint {
    const start = this.#position;
    const value = this.varint();
    if (Number.isSafeInteger(value)) return value;
    this.#position = start;
    let low = 0;
    for (let i = 0; i < 7; i++) low += (this.#byte() & 0x7f) * 2 ** (7 * i);
    return this.#longVarint(low);
  }

  /** Reads field number and wire type of the next field. */
  tag(): { readonly number: number; readonly wireType: WireType } {
    const tag = this.varint();
    const number = Math.floor(tag / 8);
    const wireType = tag % 8;
    if (number < 1 || number > 0x1fffffff) throw new CodecError('malformed', `illegal tag ${number}`);
    if (wireType !== 0 && wireType !== 1 && wireType !== 2 && wireType !== 5)
      throw new CodecError('malformed', `illegal wireType ${wireType}`);
    return { number, wireType };
  }

  double(): number {
    this.#need(8);
    const value = this.#buffer.readDoubleLE(this.#position);
    this.#position += 8;
    return value;
  }

  #need(bytes: number): void {
    if (bytes < 0) throw new CodecError('malformed', 'negative length found during unmarshaling');
    if (this.#end - this.#position < bytes) throw new CodecError('malformed', 'unexpected EOF');
  }

  bytes(): Buffer {
    const length = this.varint();
    this.#need(length);
    const start = this.#position;
    this.#position += length;
    return this.#buffer.subarray(start, this.#position);
  }

  text(): string {
    const length = this.varint();
    this.#need(length);
    const start = this.#position;
    this.#position += length;
    return sharedText(this.#buffer, start, this.#position);
  }

  /** Returns a reader of the nested message that follows. */
  nested(): WireReader {
    const length = this.varint();
    this.#need(length);
    const start = this.#position;
    this.#position += length;
    return new WireReader(this.#buffer, start, this.#position, this.#shared);
  }

  /** Returns the shared value of the rest of this reader if there is one, and otherwise the result of `decode`. */
  sharedOr(field: WireFieldPlan, decode: () => JsonObject): JsonObject {
    return this.#shared?.get(field, this.#buffer, this.#position, this.#end, decode) ?? decode();
  }

  skip(wireType: WireType): void {
    switch (wireType) {
      case 0:
        this.varint();
        return;
      case 1:
        this.#need(8);
        this.#position += 8;
        return;
      case 2:
        this.bytes();
        return;
      case 5:
        this.#need(4);
        this.#position += 4;
        return;
    }
  }
}
