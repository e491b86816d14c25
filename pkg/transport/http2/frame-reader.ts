import { Http2Error } from './errors.ts';
import { defaults, frameHeaderBytes } from './frames.ts';

/** Handles one frame. Returns false when the connection has ended and no more frames are to be read. */
export type FrameHandler = (type: number, flag: number, stream: number, payload: Buffer) => boolean;

const empty = Buffer.alloc(0);

/** Splits the bytes that a connection receives into frames. */
export class FrameReader {
  readonly #handle: FrameHandler;
  /** The bytes that must come first; undefined once they were read. */
  #preface: Buffer | undefined;
  /** The bytes of an incomplete frame. */
  #rest: Buffer = empty;
  constructor(handle: FrameHandler, preface?: Buffer) {
    this.#handle = handle;
    this.#preface = preface;
  }

  /** Handles the frames that `chunk` completes. Throws Http2Error, after which the connection must be closed. */
  push(chunk: Buffer): void {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    let at = 0;
    if (this.#preface !== undefined && bytes.length >= this.#preface.length) {
      at = this.#preface.length;
      if (!bytes.subarray(0, at).equals(this.#preface))
        throw new Http2Error('protocolError', 'the HTTP/2 connection preface is missing');
      this.#preface = undefined;
    }
    while (this.#preface === undefined && bytes.length - at >= frameHeaderBytes) {
      const length = bytes.readUIntBE(at, 3);
      if (length > defaults.frameBytesMax) throw new Http2Error('frameSizeError', `a frame of ${length} bytes`);
      const start = at + frameHeaderBytes;
      if (start + length > bytes.length) break;
      const stream = bytes.readUInt32BE(at + 5) & 0x7fffffff;
      const payload = bytes.subarray(start, start + length);
      if (!this.#handle(bytes[at + 3] as number, bytes[at + 4] as number, stream, payload)) return;
      at = start + length;
    }
    // An empty view would keep the chunk in memory until the next one.
    this.#rest = at === bytes.length ? empty : bytes.subarray(at);
  }
}
