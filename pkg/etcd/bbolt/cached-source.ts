import type { PageSource } from './database.ts';

const blockBytes = 256 * 1024;
const blocksMax = 16;

/** A source that may read into the memory of `scratch`, which is large enough. */
export interface BlockSource extends PageSource {
  read(position: number, length: number, scratch?: Buffer): Buffer;
}

/**
 * Reads whole blocks and caches the last few, so that adjacent pages need only one read. With `reuse`, returned buffers
 * are overwritten by later reads, because allocating a buffer per block takes longer than reading it.
 */
export function cachedSource(source: BlockSource, reuse = false): PageSource {
  const blocks = new Map<number, Buffer>();
  let free: Buffer | undefined;
  const block = (number: number): Buffer => {
    const known = blocks.get(number);
    if (known !== undefined) return known;
    const bytes = source.read(
      number * blockBytes,
      blockBytes,
      reuse ? (free ?? Buffer.allocUnsafeSlow(blockBytes)) : undefined,
    );
    free = undefined;
    blocks.set(number, bytes);
    // Evicts the oldest block; a Map preserves the order of insertion.
    for (const [oldest, unused] of blocks) {
      if (blocks.size <= blocksMax) break;
      blocks.delete(oldest);
      // The last block of the file is shorter.
      if (unused.length === blockBytes) free = unused;
    }
    return bytes;
  };
  return {
    size: source.size,
    read: (position, length) => {
      const number = Math.floor(position / blockBytes);
      const at = position - number * blockBytes;
      if (at + length > blockBytes) return source.read(position, length);
      return block(number).subarray(at, at + length);
    },
  };
}
