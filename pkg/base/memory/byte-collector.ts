/**
 * Limits count the length of what a peer has sent, so the memory that is held must not be much larger. A view holds its
 * whole network buffer or slab of Node's pool, and each Buffer object takes about 200 bytes.
 */

const empty = Buffer.alloc(0);
/** A typical request arrives in one buffer with its headers, and is not worth a copy. */
const spareBytesMax = 512;

/** Returns the bytes, copied if they are a small part of their underlying buffer. */
export function compacted(bytes: Buffer): Buffer {
  if (bytes.buffer.byteLength <= 2 * bytes.length + spareBytesMax) return bytes;
  const copy = Buffer.allocUnsafeSlow(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Joins chunks in one buffer of at most about twice their length, however small or many they are. */
export class ByteCollector {
  #buffer: Buffer = empty;
  #length = 0;

  get length(): number {
    return this.#length;
  }

  push(chunk: Uint8Array): void {
    const length = this.#length + chunk.length;
    if (this.#length === 0 && Buffer.isBuffer(chunk)) this.#buffer = compacted(chunk);
    else {
      if (length > this.#buffer.length) {
        const larger = Buffer.allocUnsafeSlow(Math.max(length, 2 * this.#length));
        larger.set(this.#buffer.subarray(0, this.#length));
        this.#buffer = larger;
      }
      this.#buffer.set(chunk, this.#length);
    }
    this.#length = length;
  }

  /** Returns the bytes, and starts again. */
  take(): Buffer {
    const bytes = this.#length === this.#buffer.length ? this.#buffer : this.#buffer.subarray(0, this.#length);
    this.#buffer = empty;
    this.#length = 0;
    return bytes;
  }
}
