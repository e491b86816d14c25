/** One chunk of output from a process without a TTY. */
export interface OutputFrame {
  readonly source: 'stdout' | 'stderr';
  readonly payload: Buffer;
}

const headBytes = 8;
const stderr = 2;

/**
 * Splits the engine's stream into its frames: source(1) zero(3) length(4) payload. Incomplete ones are kept for the next
 * call.
 */
export class OutputReader {
  #rest: Buffer = Buffer.alloc(0);

  read(chunk: Buffer): readonly OutputFrame[] {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const frames: OutputFrame[] = [];
    let offset = 0;
    while (this.#rest.length - offset >= headBytes) {
      const end = offset + headBytes + this.#rest.readUInt32BE(offset + 4);
      if (this.#rest.length < end) break;
      const source = this.#rest[offset] === stderr ? 'stderr' : 'stdout';
      frames.push({ source, payload: this.#rest.subarray(offset + headBytes, end) });
      offset = end;
    }
    this.#rest = this.#rest.subarray(offset);
    return frames;
  }
}
