import type { ChunkJoiner } from '../../base/direct-copy.ts';
import { spdyHeaderBytes } from './frames.ts';

const lengthMask = 0xffffff;
const emptyLine = '\r\n\r\n';
const spdyUpgrade = /^HTTP\/1\.1 101 .*\r\nupgrade: SPDY\/3\.1\r\n/is;
const empty = Buffer.alloc(0);

/**
 * Keeps a relay from sending the header of a SPDY frame on its own. kubectl and containerd write each frame in three
 * parts, and a part that travels alone wakes every later process for nothing.
 */
export class HeaderJoiner implements ChunkJoiner {
  #headerLength = 0;
  /** The last three bytes that have arrived of a header. It ends with this length. */
  #payloadLength = 0;
  #missingPayloadBytes = 0;
  #heldBytes: Buffer = empty;

  /** Returns what to send now, which is nothing if the chunk only begins a frame. */
  join(chunk: Buffer): Buffer {
    const isBetweenPayloads = this.#missingPayloadBytes === 0;
    const bytesUntilPayload = spdyHeaderBytes - this.#headerLength;
    this.#follow(chunk);
    const bytes = this.#heldBytes.length === 0 ? chunk : Buffer.concat([this.#heldBytes, chunk]);
    const isIncomplete = this.#headerLength > 0 || this.#missingPayloadBytes > 0;
    const isOnlyHeader = isBetweenPayloads && chunk.length <= bytesUntilPayload && isIncomplete;
    // The caller may reuse the chunk's memory.
    this.#heldBytes = isOnlyHeader ? Buffer.from(bytes) : empty;
    return isOnlyHeader ? empty : bytes;
  }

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
        this.#headerLength = (this.#headerLength + 1) % spdyHeaderBytes;
        if (this.#headerLength === 0) this.#missingPayloadBytes = this.#payloadLength;
      }
    }
  }
}

/** Does the same for a stream that starts with an HTTP response, if its first chunk has a whole upgrade to SPDY. */
export class UpgradeJoiner implements ChunkJoiner {
  #isFirstChunk = true;
  #frames: HeaderJoiner | undefined;

  join(chunk: Buffer): Buffer {
    if (!this.#isFirstChunk) return this.#frames?.join(chunk) ?? chunk;
    this.#isFirstChunk = false;
    const headEnd = chunk.indexOf(emptyLine);
    const head = chunk.subarray(0, headEnd + emptyLine.length);
    if (headEnd < 0 || !spdyUpgrade.test(head.toString('latin1'))) return chunk;
    this.#frames = new HeaderJoiner();
    return Buffer.concat([head, this.#frames.join(chunk.subarray(head.length))]);
  }

  end(): Buffer {
    return this.#frames?.end() ?? empty;
  }
}
