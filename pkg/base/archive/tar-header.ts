/** The header blocks of tar archives. Text is Latin-1, so that one character is one byte. */
export const tarBlockBytes = 512;

/** The archive is corrupt or contains an unsafe entry. */
export class TarError extends Error {
  override readonly name = 'TarError';
}

export const paddedSize = (bytes: number): number => Math.ceil(bytes / tarBlockBytes) * tarBlockBytes;
export const tarPadding = (bytes: number): Buffer => Buffer.alloc(paddedSize(bytes) - bytes);
export const tarEnd = (): Buffer => Buffer.alloc(2 * tarBlockBytes);

export interface TarHeader {
  readonly name: string;
  /** The type flag: '0' for a file, '1' for a hard link, '2' for a symbolic link, '5' for a directory. */
  readonly type: string;
  readonly size: number;
  readonly linkName: string;
}

const textAt = (block: Buffer, start: number, end: number): string =>
  block.toString('latin1', start, end).split('\0', 1)[0] ?? '';

/** Parses octal digits or, for 8 GiB and more, base-256 with the high bit set. Returns NaN for anything else. */
function numberAt(block: Buffer, start: number, end: number): number {
  if (block[start] === 0x80) return Number(BigInt(`0x${block.toString('hex', start + 1, end)}`));
  const digits = textAt(block, start, end).trim();
  return /^[0-7]+$/.test(digits) ? Number.parseInt(digits, 8) : Number.NaN;
}

function checksumOf(block: Buffer): number {
  let sum = 0;
  for (let at = 0; at < tarBlockBytes; at++) sum += at >= 148 && at < 156 ? 0x20 : (block[at] ?? 0);
  return sum;
}

export const isTarHeader = (block: Buffer): boolean => block.toString('latin1', 257, 262) === 'ustar';

export function parseTarHeader(block: Buffer): TarHeader {
  const size = numberAt(block, 124, 136);
  if (!isTarHeader(block) || numberAt(block, 148, 156) !== checksumOf(block) || !Number.isSafeInteger(size))
    throw new TarError('it has an invalid tar header');
  // The GNU format uses the prefix field for other purposes.
  const prefix = block[262] === 0 ? textAt(block, 345, 500) : '';
  const type = textAt(block, 156, 157);
  return {
    name: `${prefix === '' ? '' : `${prefix}/`}${textAt(block, 0, 100)}`,
    type: type === '' || type === '7' ? '0' : type,
    size,
    linkName: textAt(block, 157, 257),
  };
}

/**
 * Builds a header. Mode, owner, time and device numbers come from `original`. Without it, only root can access the
 * entry.
 */
export function tarHeader({ name, type, size }: Omit<TarHeader, 'linkName'>, original?: Buffer): Buffer {
  if (name.length > 100) throw new TarError(`the name "${name}" is too long for a tar header`);
  const block = Buffer.alloc(tarBlockBytes);
  block.write(name, 0, 'latin1');
  block.write(`0000${type === '5' ? 700 : 600}\0${'0000000\0'.repeat(2)}`, 100);
  block.write('0'.repeat(11), 136);
  if (original !== undefined)
    for (const [start, end] of [
      [100, 148],
      [329, 345],
    ])
      original.copy(block, start, start, end);
  block.fill(0, 124, 136);
  if (size < 8 ** 11) block.write(size.toString(8).padStart(11, '0'), 124);
  else block.fill(0x80, 124, 125).writeBigUInt64BE(BigInt(size), 128);
  block.write(type, 156);
  block.write(`ustar\0${'00'}`, 257);
  block.write(`${checksumOf(block).toString(8).padStart(6, '0')}\0 `, 148);
  return block;
}

/** Parses the records of a pax header: "LENGTH KEY=VALUE\n". */
export function parsePax(text: string): Map<string, string> {
  const records = new Map<string, string>();
  for (let at = 0; at < text.length;) {
    const digits = /^\d+(?= )/.exec(text.slice(at, at + 12))?.[0] ?? '';
    const record = text.slice(at + digits.length + 1, at + Number(digits));
    const key = /^[^=\0]+(?==)/.exec(record)?.[0];
    if (key === undefined || !record.endsWith('\n')) throw new TarError('it has an invalid pax header');
    records.set(key, record.slice(key.length + 1, -1));
    at += Number(digits);
  }
  return records;
}

/** Returns the pax header with these records, which applies to the next entry. */
export function paxHeader(records: Iterable<readonly [key: string, value: string]>): Buffer {
  const lines = [...records].map(([key, value]) => {
    const rest = ` ${key}=${value}\n`;
    // The length counts its own digits.
    return `${rest.length + String(rest.length + String(rest.length).length).length}${rest}`;
  });
  const body = Buffer.from(lines.join(''), 'latin1');
  return Buffer.concat([tarHeader({ name: 'pax', type: 'x', size: body.length }), body, tarPadding(body.length)]);
}
