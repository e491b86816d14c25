import { crc32 } from 'node:zlib';
import type { ConfState, Entry, HardState } from '../raft/types.ts';
import { WalError } from './errors.ts';

/**
 * A frame contains the records of one write.
 *
 *   0      4       8          16       24           28          32
 *   magic  length  sequence   durable  payload crc  header crc  payload ... zeros ... end mark
 *
 * payload = records: kind u8, length u32, body. Numbers are little-endian; terms and indexes are doubles with integers
 * below 2^53. `durable` is the first sequence that was not synced when this frame was written: a broken frame before it
 * is damage, not a torn tail. The end mark, the last byte of the frame, is never zero. Files contain zeros before they
 * are written, so a frame without its end can be recognized.
 */
const magic = 0x4c575844;
export const headerBytes = 32;
const recordHeaderBytes = 5;
const endMark = 0xa5;
/** The unit that a disk writes atomically. */
const sectorBytes = 512;

export type WalRecord =
  | { readonly kind: 'metadata'; readonly clusterId: bigint; readonly memberId: bigint }
  | { readonly kind: 'entry'; readonly entry: Entry }
  | { readonly kind: 'hardState'; readonly hardState: HardState }
  /** A snapshot of the state at this entry is on disk. */
  | { readonly kind: 'snapshot'; readonly index: number; readonly term: number; readonly conf: ConfState };

const kindNumbers = { metadata: 1, entry: 2, hardState: 3, snapshot: 4 } as const;

export function alignedBytes(payloadBytes: number): number {
  return headerBytes + Math.ceil((payloadBytes + 1) / 8) * 8;
}

/** Encodes a frame. `durable` is the first sequence that is not synced yet. */
export function encodeFrame(sequence: number, durable: number, records: readonly WalRecord[]): Buffer {
  const bodies = records.map(recordBytes);
  const payload = bodies.reduce((sum, bytes) => sum + recordHeaderBytes + bytes, 0);
  // Not from the shared pool, because a message to the log's thread would copy the whole pool.
  const frame = Buffer.allocUnsafeSlow(alignedBytes(payload));
  frame.fill(0, headerBytes + payload);
  frame[frame.length - 1] = endMark;
  let at = headerBytes;
  records.forEach((record, i) => {
    frame.writeUInt8(kindNumbers[record.kind], at);
    frame.writeUInt32LE(bodies[i] as number, at + 1);
    writeRecord(frame, at + recordHeaderBytes, record);
    at += recordHeaderBytes + (bodies[i] as number);
  });
  frame.writeUInt32LE(magic, 0);
  frame.writeUInt32LE(payload, 4);
  frame.writeBigUInt64LE(BigInt(sequence), 8);
  frame.writeBigUInt64LE(BigInt(durable), 16);
  frame.writeUInt32LE(crc32(frame.subarray(headerBytes, headerBytes + payload)), 24);
  frame.writeUInt32LE(crc32(frame.subarray(0, 28)), 28);
  return frame;
}

/** Returns the size of an entry in a frame. */
export function entryRecordBytes(entry: Entry): number {
  return recordHeaderBytes + entryHeaderBytes + entry.data.length;
}

const entryHeaderBytes = 17;
const entryTypeNumbers: Readonly<Record<Entry['type'], number>> = { normal: 0, confChange: 1 };

function entryTypeOf(number: number): Entry['type'] {
  const found = Object.entries(entryTypeNumbers).find(([, known]) => known === number);
  if (found === undefined)
    throw new WalError('corrupt', `unknown entry type ${number}; was this log written by a later version?`);
  return found[0] as Entry['type'];
}

function recordBytes(record: WalRecord): number {
  switch (record.kind) {
    case 'metadata':
      return 16;
    case 'entry':
      return entryHeaderBytes + record.entry.data.length;
    case 'hardState':
      return 24;
    case 'snapshot':
      return 33 + 8 * confMembers(record.conf).length;
  }
}

function writeRecord(out: Buffer, at: number, record: WalRecord): void {
  switch (record.kind) {
    case 'metadata':
      out.writeBigUInt64LE(record.clusterId, at);
      out.writeBigUInt64LE(record.memberId, at + 8);
      return;
    case 'entry':
      out.writeUInt8(entryTypeNumbers[record.entry.type], at);
      out.writeDoubleLE(record.entry.term, at + 1);
      out.writeDoubleLE(record.entry.index, at + 9);
      record.entry.data.copy(out, at + entryHeaderBytes);
      return;
    case 'hardState':
      out.writeDoubleLE(record.hardState.term, at);
      out.writeDoubleLE(record.hardState.commit, at + 8);
      out.writeBigUInt64LE(record.hardState.vote, at + 16);
      return;
    case 'snapshot':
      out.writeDoubleLE(record.index, at);
      out.writeDoubleLE(record.term, at + 8);
      out.writeUInt32LE(record.conf.voters.length, at + 16);
      out.writeUInt32LE(record.conf.learners.length, at + 20);
      out.writeUInt32LE(record.conf.votersOutgoing.length, at + 24);
      out.writeUInt32LE(record.conf.learnersNext.length, at + 28);
      out.writeUInt8(record.conf.autoLeave ? 1 : 0, at + 32);
      confMembers(record.conf).forEach((member, i) => out.writeBigUInt64LE(member, at + 33 + 8 * i));
  }
}

function confMembers(conf: ConfState): bigint[] {
  return [...conf.voters, ...conf.learners, ...conf.votersOutgoing, ...conf.learnersNext];
}

function decodeConf(body: Buffer): ConfState {
  let at = 33;
  const take = (count: number): bigint[] => {
    const start = at;
    at += 8 * count;
    if (at > body.length) throw malformed('its list of members is truncated');
    return Array.from({ length: count }, (_, i) => body.readBigUInt64LE(start + 8 * i));
  };
  const voters = take(body.readUInt32LE(16));
  const learners = take(body.readUInt32LE(20));
  const votersOutgoing = take(body.readUInt32LE(24));
  const learnersNext = take(body.readUInt32LE(28));
  return { voters, learners, votersOutgoing, learnersNext, autoLeave: body.readUInt8(32) === 1 };
}

export interface WalFrame {
  readonly sequence: number;
  readonly records: readonly WalRecord[];
  /** The position of the next frame. */
  readonly end: number;
}

/**
 * Decodes the frame at `at`. empty: nothing was written there. torn: the write was incomplete, because a whole sector
 * or the end of the frame is zero. damaged: the frame was complete and has changed.
 */
export function decodeFrame(bytes: Buffer, at: number): WalFrame | 'empty' | 'torn' | 'damaged' {
  const header = readHeader(bytes, at);
  if (header === undefined) {
    if (isZero(bytes, at, at + headerBytes)) return isZero(bytes, at, bytes.length) ? 'empty' : 'torn';
    return looksTorn(bytes, at, at + headerBytes) ? 'torn' : 'damaged';
  }
  const payload = bytes.subarray(at + headerBytes, at + headerBytes + header.length);
  const end = at + alignedBytes(header.length);
  if (payload.length === header.length && crc32(payload) === header.crc)
    return { sequence: header.sequence, records: decodeRecords(payload), end };
  return looksTorn(bytes, at, end) ? 'torn' : 'damaged';
}

function looksTorn(bytes: Buffer, from: number, to: number): boolean {
  return to > bytes.length || bytes[to - 1] === 0 || lacksSector(bytes, from, to);
}

/** Returns true when a part of a write never reached the disk: files contain zeros before they are written to. */
export function lacksSector(bytes: Buffer, from: number, to: number): boolean {
  for (let at = from; at < to;) {
    const next = Math.min(to, (Math.floor(at / sectorBytes) + 1) * sectorBytes);
    if (isZero(bytes, at, next)) return true;
    at = next;
  }
  return false;
}

interface Header {
  readonly length: number;
  readonly sequence: number;
  readonly durable: number;
  readonly crc: number;
}

function readHeader(bytes: Buffer, at: number): Header | undefined {
  if (at + headerBytes > bytes.length || bytes.readUInt32LE(at) !== magic) return undefined;
  if (bytes.readUInt32LE(at + 28) !== crc32(bytes.subarray(at, at + 28))) return undefined;
  return {
    length: bytes.readUInt32LE(at + 4),
    sequence: Number(bytes.readBigUInt64LE(at + 8)),
    durable: Number(bytes.readBigUInt64LE(at + 16)),
    crc: bytes.readUInt32LE(at + 24),
  };
}

/**
 * Returns true when there is a frame at or after `at` that was written after `sequence` had been synced. This proves
 * that a broken frame with that sequence is not a torn tail.
 */
export function wasDurable(bytes: Buffer, at: number, sequence: number): boolean {
  for (let i = at; i + headerBytes <= bytes.length; i += 8) {
    const header = readHeader(bytes, i);
    if (header !== undefined && header.sequence > sequence && header.durable > sequence) return true;
  }
  return false;
}

export function beginsWithFrame(bytes: Buffer): boolean {
  return readHeader(bytes, 0) !== undefined;
}

/** Returns the position of the first valid frame header at or after `from`. */
export function nextFrameOffset(bytes: Buffer, from: number): number | undefined {
  const firstByte = magic & 0xff;
  for (let at = bytes.indexOf(firstByte, from); at >= 0; at = bytes.indexOf(firstByte, at + 1)) {
    if (at % 8 === 0 && readHeader(bytes, at) !== undefined) return at;
  }
  return undefined;
}

const zeros = Buffer.alloc(64 * 1024);

export function isZero(bytes: Buffer, from: number, to: number): boolean {
  const end = Math.min(to, bytes.length);
  for (let at = from; at < end; at += zeros.length) {
    const length = Math.min(zeros.length, end - at);
    if (bytes.compare(zeros, 0, length, at, at + length) !== 0) return false;
  }
  return true;
}

/** The size of the fixed fields of each kind of record. */
const bodyBytesMin: Readonly<Record<number, number>> = {
  [kindNumbers.metadata]: 16,
  [kindNumbers.entry]: entryHeaderBytes,
  [kindNumbers.hardState]: 24,
  [kindNumbers.snapshot]: 33,
};

function malformed(why: string): WalError {
  return new WalError('corrupt', `a record has a valid checksum, but ${why}`);
}

/** Reads a term or an index. */
function readCounter(body: Buffer, at: number): number {
  const value = body.readDoubleLE(at);
  if (!Number.isSafeInteger(value) || value < 0) throw malformed(`${value} is not a term or an index`);
  return value;
}

function decodeRecords(payload: Buffer): WalRecord[] {
  const records: WalRecord[] = [];
  for (let at = 0; at < payload.length;) {
    const start = at + recordHeaderBytes;
    const end = start > payload.length ? Infinity : start + payload.readUInt32LE(at + 1);
    const kind = payload.readUInt8(at);
    if (end > payload.length || end - start < (bodyBytesMin[kind] ?? 0)) throw malformed('it is truncated');
    records.push(decodeRecord(kind, payload.subarray(start, end)));
    at = end;
  }
  return records;
}

function decodeRecord(kind: number, body: Buffer): WalRecord {
  switch (kind) {
    case kindNumbers.metadata:
      return { kind: 'metadata', clusterId: body.readBigUInt64LE(0), memberId: body.readBigUInt64LE(8) };
    case kindNumbers.entry:
      return {
        kind: 'entry',
        // A copy: the entry outlives the segment it was read from.
        entry: {
          type: entryTypeOf(body.readUInt8(0)),
          term: readCounter(body, 1),
          index: readCounter(body, 9),
          data: Buffer.from(body.subarray(entryHeaderBytes)),
        },
      };
    case kindNumbers.hardState:
      return {
        kind: 'hardState',
        hardState: { term: readCounter(body, 0), commit: readCounter(body, 8), vote: body.readBigUInt64LE(16) },
      };
    case kindNumbers.snapshot:
      return { kind: 'snapshot', index: readCounter(body, 0), term: readCounter(body, 8), conf: decodeConf(body) };
    default:
      throw new WalError('corrupt', `unknown record kind ${kind}; was this log written by a later version?`);
  }
}
