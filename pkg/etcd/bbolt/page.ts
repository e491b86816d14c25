import { BboltError } from './errors.ts';

/**
 *   page    = header, elements, keys and values, zeros
 *   header  = id u64, flags u16, count u16, overflow u32       overflow: number of pages that continue this one
 *   branch element = pos u32, key length u32, page id u64      pos is relative to the element
 *   leaf element   = flags u32, pos u32, key length u32, value length u32      the value follows the key
 *
 * Numbers are little-endian. Page ids, sizes and transaction numbers stay far below 2^53.
 */
export const pageSizeWritten = 4096;
export const pageHeaderBytes = 16;
export const elementBytes = 16;
export const bucketHeaderBytes = 16;
/**
 * The value of a leaf element with this flag is a bucket: root page id u64 (0: the page follows inline), sequence u64.
 */
export const bucketElementFlag = 1;
export const noFreelist = 0xffffffffffffffffn;

export const pageFlags = { branch: 0x01, leaf: 0x02, meta: 0x04, freelist: 0x10 } as const;

const magic = 0xed0cdaed;
const formatVersion = 2;
const metaBytes = 64;

export interface Meta {
  readonly pageSize: number;
  readonly root: number;
  /** Page id of the freelist. Undefined when none is stored: unreferenced pages are free. */
  readonly freelist: number | undefined;
  /** One more than the highest page in use. */
  readonly pageCount: number;
  readonly txid: number;
}

export function writePageHeader(
  out: Buffer,
  at: number,
  id: number,
  flags: number,
  count: number,
  overflow: number,
): void {
  out.writeBigUInt64LE(BigInt(id), at);
  out.writeUInt16LE(flags, at + 8);
  out.writeUInt16LE(count, at + 10);
  out.writeUInt32LE(overflow, at + 12);
}

export function encodeMetaPage(id: number, meta: Meta): Buffer {
  const page = Buffer.alloc(meta.pageSize);
  writePageHeader(page, 0, id, pageFlags.meta, 0, 0);
  const body = page.subarray(pageHeaderBytes, pageHeaderBytes + metaBytes);
  body.writeUInt32LE(magic, 0);
  body.writeUInt32LE(formatVersion, 4);
  body.writeUInt32LE(meta.pageSize, 8);
  body.writeBigUInt64LE(BigInt(meta.root), 16);
  body.writeBigUInt64LE(meta.freelist === undefined ? noFreelist : BigInt(meta.freelist), 32);
  body.writeBigUInt64LE(BigInt(meta.pageCount), 40);
  body.writeBigUInt64LE(BigInt(meta.txid), 48);
  body.writeBigUInt64LE(fnv1a(body.subarray(0, 56)), 56);
  return page;
}

/** Decodes a meta page. The error for an invalid one is returned, because a database needs only one of its two. */
export function decodeMetaPage(page: Buffer): Meta | BboltError {
  if (page.length < pageHeaderBytes + metaBytes) return new BboltError('notDatabase', 'too short');
  const body = page.subarray(pageHeaderBytes, pageHeaderBytes + metaBytes);
  if (body.readUInt32LE(0) !== magic) return new BboltError('notDatabase', 'wrong magic number');
  if (body.readUInt32LE(4) !== formatVersion)
    return new BboltError('notDatabase', `format version ${body.readUInt32LE(4)}`);
  if (body.readBigUInt64LE(56) !== fnv1a(body.subarray(0, 56)))
    return new BboltError('notDatabase', 'checksum mismatch');
  const freelist = body.readBigUInt64LE(32);
  return {
    pageSize: body.readUInt32LE(8),
    root: exactNumber(body.readBigUInt64LE(16)),
    freelist: freelist === noFreelist ? undefined : exactNumber(freelist),
    pageCount: exactNumber(body.readBigUInt64LE(40)),
    txid: exactNumber(body.readBigUInt64LE(48)),
  };
}

export function exactNumber(value: bigint): number {
  if (value > BigInt(Number.MAX_SAFE_INTEGER))
    throw new BboltError('corrupt', `a page number or count of ${value} is out of range`);
  return Number(value);
}

function fnv1a(bytes: Buffer): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}
