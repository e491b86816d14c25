import { frameHeaderBytes } from './frames.ts';

const lengthMask = 0xffffff;
const empty = Buffer.alloc(0);

/**
 * Keeps a relay from sending the header of a SPDY frame on its own. kubectl and containerd write each frame in three
 * parts, and a part that travels alone wakes every later process for nothing.
 */
export class HeaderJoiner {
  #headerLength = 0;
  /** The last three bytes that have arrived of a header. It ends with this length. */
  #payloadLength = 0;
  #missingPayloadBytes = 0;
  #heldBytes: Buffer = empty;

  /** Returns what to send now, which is nothing if the chunk only begins a frame. */
  join(chunk: Buffer): Buffer {
    const isBetweenPayloads = this.#missingPayloadBytes === 0;
    const bytesUntilPayload = frameHeaderBytes - this.#headerLength;
    this.#follow(chunk);
    const bytes = this.#heldBytes.length === 0 ? chunk : Buffer.concat([this.#heldBytes, chunk]);
    const isIncomplete = this.#headerLength > 0 || this.#missingPayloadBytes > 0;
    const isOnlyHeader = isBetweenPayloads && chunk.length <= bytesUntilPayload && isIncomplete;
    // The caller may reuse the chunk's memory.
    this.#heldBytes = isOnlyHeader ? Buffer.from(bytes) : empty;
    return isOnlyHeader ? empty : bytes;
  }

  /** Returns the bytes that were still held when the stream ended. */
  end(): Buffer {
    const bytes = this.#heldBytes;
    this.#heldBytes = empty;
    return bytes;
  }

  #follow(chunk: Buffer): void {
    let offset = 0;
    while (offset < chunk.length) {
      if (this.#missingPayloadBytes > 0) {
        const size = Math.min(this.#missingPayloadBytes, chunk.length - offset);
        this.#missingPayloadBytes -= size;
        offset += size;
      } else {
        this.#payloadLength = ((this.#payloadLength << 8) | (chunk[offset++] as number)) & lengthMask;
        this.#headerLength = (this.#headerLength + 1) % frameHeaderBytes;
        if (this.#headerLength === 0) this.#missingPayloadBytes = this.#payloadLength;
      }
    }
  }
}
