import { open } from 'node:fs/promises';

/**
 * Truncates a 64-bit little-endian ELF executable after its last loadable segment, like `strip`, which the host may
 * lack. This removes a seventh of the nodejs.org binary. Other files are left unchanged.
 */
export async function stripSymbols(executable: string): Promise<void> {
  const file = await open(executable, 'r+');
  try {
    const read = async (position: number, length: number): Promise<Buffer> =>
      (await file.read(Buffer.alloc(length), 0, length, position)).buffer;
    const header = await read(0, 64);
    if (header.toString('latin1', 0, 6) !== '\x7fELF\x02\x01') return;
    const tableOffset = Number(header.readBigUInt64LE(32));
    const [entrySize, entryCount] = [header.readUInt16LE(54), header.readUInt16LE(56)];
    const table = await read(tableOffset, entrySize * entryCount);
    const segmentEnds = Array.from({ length: entryCount }, (_, index) =>
      Number(table.readBigUInt64LE(index * entrySize + 8) + table.readBigUInt64LE(index * entrySize + 32)),
    );
    // Clears e_shoff, e_shnum and e_shstrndx, because the section table is removed too.
    header.writeBigUInt64LE(0n, 40);
    header.writeUInt32LE(0, 60);
    await file.write(header, 0, header.length, 0);
    await file.truncate(Math.max(tableOffset + table.length, ...segmentEnds));
  } finally {
    await file.close();
  }
}
