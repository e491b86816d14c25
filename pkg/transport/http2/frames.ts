/** RFC 9113, section 6. */
export const frameTypes = {
  data: 0,
  headers: 1,
  priority: 2,
  resetStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
export const flags = { none: 0, endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;
export const settingIds = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;
export const frameHeaderBytes = 9;
/** The client connection preface: RFC 9113, section 3.4. */
export const clientPreface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
/** Values that hold until a SETTINGS frame changes them. */
export const defaults = { windowBytes: 65_535, frameBytesMax: 16_384, headerTableBytes: 4096 } as const;
export const windowBytesMax = 2 ** 31 - 1;

const slabBytes = 64 * 1024;
/** Longer payloads are written without being copied. */
const copiedBytesMax = 8 * 1024;

/**
 * Collects frames for one write. Small payloads are copied into a slab that all connections of a server share, so that
 * a response needs no allocation and no system call of its own. Not reentrant: write the frames and call `take`
 * synchronously.
 */
export class FrameWriter {
  #slab = Buffer.alloc(0);
  #start = 0;
  #at = 0;
  #pieces: Buffer[] = [];

  header(type: number, flag: number, stream: number, length: number): void {
    const at = this.#reserve(frameHeaderBytes);
    this.#slab.writeUIntBE(length, at, 3);
    this.#slab[at + 3] = type;
    this.#slab[at + 4] = flag;
    this.#slab.writeUInt32BE(stream, at + 5);
  }
  frame(type: number, flag: number, stream: number, payload: Buffer): void {
    this.header(type, flag, stream, payload.length);
    this.append(payload);
  }
  /** Writes a header block, in as many frames as it needs. */
  headers(flag: number, stream: number, block: Buffer, frameBytesMax: number): void {
    for (let at = 0; at === 0 || at < block.length; at += frameBytesMax) {
      const end = at + frameBytesMax >= block.length ? flags.endHeaders : flags.none;
      const part = block.length <= frameBytesMax ? block : block.subarray(at, at + frameBytesMax);
      if (at === 0) this.frame(frameTypes.headers, flag | end, stream, part);
      else this.frame(frameTypes.continuation, end, stream, part);
    }
  }
  number(type: number, stream: number, value: number): void {
    this.header(type, flags.none, stream, 4);
    const at = this.#reserve(4);
    this.#slab.writeUInt32BE(value, at);
  }
  goAway(lastStream: number, code: number, reason: string): void {
    const payload = Buffer.alloc(8);
    payload.writeUInt32BE(lastStream, 0);
    payload.writeUInt32BE(code, 4);
    this.frame(frameTypes.goAway, flags.none, 0, Buffer.concat([payload, Buffer.from(reason)]));
  }
  append(piece: Buffer): void {
    if (piece.length > copiedBytesMax) {
      this.#cut();
      this.#pieces.push(piece);
      return;
    }
    const at = this.#reserve(piece.length);
    piece.copy(this.#slab, at);
  }
  /** Returns the buffers written since the last call, in order. */
  take(): readonly Buffer[] {
    this.#cut();
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces;
  }

  /** Returns the position of the next `bytes` bytes in the slab. */
  #reserve(bytes: number): number {
    if (this.#at + bytes > this.#slab.length) {
      this.#cut();
      this.#slab = Buffer.allocUnsafeSlow(slabBytes);
      this.#start = 0;
      this.#at = 0;
    }
    const at = this.#at;
    this.#at += bytes;
    return at;
  }
  #cut(): void {
    if (this.#at > this.#start) this.#pieces.push(this.#slab.subarray(this.#start, this.#at));
    this.#start = this.#at;
  }
}
