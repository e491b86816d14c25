import { promisify } from 'node:util';
import { constants, crc32, createGzip, gzip, type Gzip, gzipSync } from 'node:zlib';

/** Fast, as upstream: most of the gain at a fraction of the time. */
const level = 1;

/** Up to this size, compressing takes less time than handing the chunk to another thread. */
const inlineBytesMax = 4096;

const emptyFinalBlock = Uint8Array.of(0x03, 0x00);

/**
 * Compresses a chunk as a complete gzip member. The data is flushed before an empty final block, as in upstream,
 * because Go's reader withholds the data of a final block until the next member arrives.
 */
export function gzipMember(chunk: Buffer): Buffer | Promise<Buffer> {
  const options = { level, finishFlush: constants.Z_SYNC_FLUSH };
  // This also copies zlib's view of a 16 KiB buffer, which a cached member must not keep alive.
  const finish = (flushed: Buffer): Buffer => Buffer.concat([flushed, emptyFinalBlock, gzipTrailer(chunk)]);
  return chunk.length <= inlineBytesMax
    ? finish(gzipSync(chunk, options))
    : promisify(gzip)(chunk, options).then(finish);
}

function gzipTrailer(data: Buffer): Buffer {
  const trailer = Buffer.alloc(8);
  trailer.writeUInt32LE(crc32(data), 0);
  trailer.writeUInt32LE(data.length, 4);
  return trailer;
}

/**
 * Compresses a response as a single gzip stream, slice by slice, because many clients read only the first of several
 * streams. `add` flushes, so the client can decode each slice as it arrives.
 */
export class GzipStream {
  readonly #gzip: Gzip = createGzip({ level });
  #pieces: Buffer[] = [];
  constructor() {
    this.#gzip.on('data', (piece: Buffer) => this.#pieces.push(piece));
  }

  add(slice: Buffer): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#gzip.once('error', reject);
      this.#gzip.write(slice);
      this.#gzip.flush(constants.Z_SYNC_FLUSH, () => {
        this.#gzip.off('error', reject);
        resolve(this.#take());
      });
    });
  }
  /** Returns the end of the stream. */
  end(): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.#gzip.once('error', reject);
      this.#gzip.once('end', () => resolve(this.#take()));
      this.#gzip.end();
    });
  }
  /** Frees its memory, whether or not the stream has ended. */
  close(): void {
    this.#gzip.close();
  }

  #take(): Buffer {
    const pieces = this.#pieces;
    this.#pieces = [];
    return pieces.length === 1 ? (pieces[0] as Buffer) : Buffer.concat(pieces);
  }
}
