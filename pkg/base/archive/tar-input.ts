/** Reads the entries of a tar stream with all their PAX records. Names are bytes, in Latin-1 strings. */
import { paddedSize, parsePax, parseTarHeader, tarBlockBytes, TarError, type TarHeader } from './tar-header.ts';

const headerBytesMax = 2 ** 20;

export const shown = (name: string): string => JSON.stringify(Buffer.from(name.slice(0, 200), 'latin1').toString());

export class Input {
  readonly #chunks: AsyncIterator<Buffer>;
  #left: Buffer = Buffer.alloc(0);
  constructor(source: AsyncIterable<Buffer>) {
    this.#chunks = source[Symbol.asyncIterator]();
  }

  async *stream(bytes: number): AsyncGenerator<Buffer> {
    for (let wanted = bytes; wanted > 0;) {
      if (this.#left.length === 0) {
        const next = await this.#chunks.next();
        if (next.done === true) throw new TarError('it is truncated');
        this.#left = next.value;
      }
      const part = this.#left.subarray(0, wanted);
      this.#left = this.#left.subarray(part.length);
      wanted -= part.length;
      yield part;
    }
  }

  async read(bytes: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    for await (const part of this.stream(bytes)) parts.push(part);
    return Buffer.concat(parts);
  }

  async skip(bytes: number): Promise<void> {
    for await (const _ of this.stream(bytes));
  }

  /** Reads the padding after the last entry, so that a decompressor verifies its checksum. */
  async finish(): Promise<void> {
    for (let bytes = 0; bytes <= headerBytesMax;) {
      const next = await this.#chunks.next();
      if (next.done === true) return;
      bytes += next.value.length;
    }
    throw new TarError('it has trailing data');
  }
}

export interface ArchiveMember extends TarHeader {
  readonly block: Buffer;
  readonly records: ReadonlyMap<string, string>;
}

/** Reads the headers of one entry. Returns undefined at the end of the archive. */
export async function readEntry(input: Input): Promise<ArchiveMember | undefined> {
  const extended = new Map<string, string>();
  for (;;) {
    const block = await input.read(tarBlockBytes);
    if (extended.size === 0 && block.every((byte) => byte === 0)) return undefined;
    const header = parseTarHeader(block);
    if (['x', 'L', 'K'].includes(header.type)) {
      if (header.size > headerBytesMax || extended.has(header.type)) throw new TarError('it has an oversized header');
      extended.set(header.type, (await input.read(paddedSize(header.size))).toString('latin1', 0, header.size));
      continue;
    }
    const records = parsePax(extended.get('x') ?? '');
    const long = (type: string): string | undefined => extended.get(type)?.replace(/\0$/, '');
    const name = records.get('GNU.sparse.name') ?? records.get('path') ?? long('L') ?? header.name;
    const linkName = records.get('linkpath') ?? long('K') ?? header.linkName;
    const size = records.get('size') ?? String(header.size);
    const isValid =
      /^\d{1,15}$/.test(size) && (header.type === '0' || size === '0') && !(name + linkName).includes('\0');
    if (!isValid || !/^[0-6]$/.test(header.type)) throw new TarError(`its entry ${shown(name)} is invalid`);
    return { block, type: header.type, name, linkName, size: Number(size), records };
  }
}
