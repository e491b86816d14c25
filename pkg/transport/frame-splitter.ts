import { ByteCollector } from '../base/memory/byte-collector.ts';

/** A frame is a header of a fixed size, which has the size of the payload that follows. */
export interface FrameFormat<Frame> {
  readonly headerBytes: number;
  readonly payloadBytes: (header: Buffer) => number;
  readonly parse: (header: Buffer, payload: Buffer) => Frame;
}

/** Splits a byte stream into frames, and keeps an incomplete one for the next call. */
export class FrameSplitter<Frame> {
  readonly #format: FrameFormat<Frame>;
  readonly #begun = new ByteCollector();
  #wantedBytes: number;

  constructor(format: FrameFormat<Frame>) {
    this.#format = format;
    this.#wantedBytes = format.headerBytes;
  }

  /** Returns the frames that this chunk completes. Only a frame that spans chunks is copied. */
  read(chunk: Buffer): readonly Frame[] {
    const frames: Frame[] = [];
    let rest = chunk;
    while (this.#begun.length > 0 && rest.length > 0) {
      const missingBytes = this.#wantedBytes - this.#begun.length;
      this.#begun.push(rest.subarray(0, missingBytes));
      rest = rest.subarray(missingBytes);
      if (this.#begun.length === this.#wantedBytes) this.#split(this.#begun.take(), frames);
    }
    if (rest.length > 0) this.#split(rest, frames);
    return frames;
  }

  #split(bytes: Buffer, frames: Frame[]): void {
    const { headerBytes, payloadBytes, parse } = this.#format;
    let rest = bytes;
    for (;;) {
      this.#wantedBytes = rest.length < headerBytes ? headerBytes : headerBytes + payloadBytes(rest);
      if (rest.length < this.#wantedBytes) break;
      frames.push(parse(rest.subarray(0, headerBytes), rest.subarray(headerBytes, this.#wantedBytes)));
      rest = rest.subarray(this.#wantedBytes);
    }
    if (rest.length > 0) this.#begun.push(rest);
  }
}
