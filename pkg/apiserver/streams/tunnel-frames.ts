import { applyMask } from '../../base/http/web-socket-mask.ts';

/** The first byte of a frame that holds a whole binary message. */
const binaryMessage = 0x82;
const maskedFlag = 0x80;
/** The values of the length field that announce a length of 16 or 64 bits. */
const lengthMarks = { short: 126, long: 127 } as const;
const keyBytes = 4;
const headerBytesMax = 8;
const empty = Buffer.alloc(0);

export interface Unwrapped {
  /** The data of the frames, in the memory of the chunk. */
  readonly payload: Buffer;
  /** A copy of the bytes that are left to the WebSocket library. */
  readonly rest: Buffer;
}

/**
 * Unwraps the frames of a WebSocket tunnel in place. kubectl sends three messages for each SPDY frame, and handling
 * them one by one would take half of the time of an upload.
 *
 * This knows only what kubectl sends: masked binary messages below 64 KiB, in one frame each. From the first other
 * frame on, it leaves all bytes to the library, which so still handles fragments, pings, the close and every violation.
 */
export class TunnelFrames {
  readonly #header = Buffer.alloc(headerBytesMax);
  #headerLength = 0;
  /** The mask, rotated to start at the next byte of the payload. */
  readonly #key = Buffer.alloc(keyBytes);
  #missingPayloadBytes = 0;
  #hasMetOtherFrame = false;

  unwrap(chunk: Buffer): Unwrapped {
    let readOffset = 0;
    let payloadLength = 0;
    while (readOffset < chunk.length && !this.#hasMetOtherFrame) {
      if (this.#missingPayloadBytes === 0) {
        this.#readHeader(chunk[readOffset++] as number);
        continue;
      }
      const size = Math.min(this.#missingPayloadBytes, chunk.length - readOffset);
      chunk.copyWithin(payloadLength, readOffset, readOffset + size);
      this.#unmask(chunk.subarray(payloadLength, payloadLength + size));
      readOffset += size;
      payloadLength += size;
    }
    const payload = chunk.subarray(0, payloadLength);
    if (!this.#hasMetOtherFrame) return { payload, rest: empty };
    const rest = Buffer.concat([this.#header.subarray(0, this.#headerLength), chunk.subarray(readOffset)]);
    this.#headerLength = 0;
    return { payload, rest };
  }

  #readHeader(byte: number): void {
    const header = this.#header;
    header[this.#headerLength++] = byte;
    if (this.#headerLength < 2) return;
    const length = (header[1] as number) - maskedFlag;
    this.#hasMetOtherFrame = header[0] !== binaryMessage || length < 0 || length === lengthMarks.long;
    const keyOffset = length === lengthMarks.short ? 4 : 2;
    if (this.#headerLength < keyOffset + keyBytes) return;
    this.#missingPayloadBytes = length === lengthMarks.short ? header.readUInt16BE(2) : length;
    this.#key.writeInt32BE(header.readInt32BE(keyOffset));
    this.#headerLength = 0;
  }

  #unmask(part: Buffer): void {
    const key = this.#key;
    applyMask(part, key);
    this.#missingPayloadBytes -= part.length;
    if (this.#missingPayloadBytes === 0) return;
    const turn = part.length % keyBytes;
    key.set([...key.subarray(turn), ...key.subarray(0, turn)]);
  }
}
