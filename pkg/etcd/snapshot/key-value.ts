import type { StoredVersion, ValueArena } from '../mvcc/value-arena.ts';
import { SnapshotError } from './member-state.ts';

/**
 * Reads the records that mvcc/record.ts writes in upstream's format. The key of a record is its revision, in big-endian
 * so that the bucket is in revision order:
 *
 *   main u64, '_', sub u64 [, 't' for a tombstone]
 *
 * The value is a mvccpb.KeyValue: key 1, create_revision 2, mod_revision 3, version 4, value 5, lease 6. A tombstone
 * contains only the key.
 */
const revisionBytes = 17;
const separator = 0x5f;
const tombstoneMark = 0x74;

export interface Revision {
  readonly main: number;
  readonly sub: number;
  readonly tombstone: boolean;
}

/** Returns the key of the first change of a revision. */
export function encodeRevision(main: number): Buffer {
  const bytes = Buffer.alloc(revisionBytes);
  bytes.writeBigUInt64BE(BigInt(main));
  bytes[8] = separator;
  return bytes;
}

/** Decodes the revision from `start` to `end`. Throws SnapshotError corrupt. */
export function decodeRevision(bytes: Buffer, start = 0, end = bytes.length): Revision {
  const length = end - start;
  const tombstone = length === revisionBytes + 1 && bytes[start + revisionBytes] === tombstoneMark;
  if ((length !== revisionBytes && !tombstone) || bytes[start + 8] !== separator)
    throw new SnapshotError('corrupt', `${bytes.toString('hex', start, end)} is not a revision`);
  return {
    main: bytes.readUInt32BE(start) * 2 ** 32 + bytes.readUInt32BE(start + 4),
    sub: bytes.readUInt32BE(start + 9) * 2 ** 32 + bytes.readUInt32BE(start + 13),
    tombstone,
  };
}

/** Decodes the record from `start` to `end` and copies its value into `arena`. Throws SnapshotError corrupt. */
export function decodeKeyValue(
  bytes: Buffer,
  revision: Revision,
  arena: ValueArena,
  start = 0,
  end = bytes.length,
): StoredVersion {
  const reader = new MessageReader(bytes, start, end);
  let key = '';
  let valueAt = 0;
  let valueEnd = 0;
  let createRevision = 0;
  let modRevision = 0;
  let version = 0;
  let lease = 0n;
  while (reader.at < end) {
    switch (reader.number()) {
      case 0x0a:
        key = reader.text();
        break;
      case 0x10:
        createRevision = reader.number();
        break;
      case 0x18:
        modRevision = reader.number();
        break;
      case 0x20:
        version = reader.number();
        break;
      case 0x2a:
        valueAt = reader.skip();
        valueEnd = reader.at;
        break;
      case 0x30:
        lease = BigInt.asIntN(64, reader.wide());
        break;
      default:
        throw malformed(revision);
    }
  }
  if (revision.tombstone)
    return arena.store(
      { key, createRevision: 0, modRevision: revision.main, sub: revision.sub, version: 0, lease: 0n },
      noValue,
    );
  if (version === 0 || modRevision !== revision.main || createRevision > modRevision) throw malformed(revision);
  return arena.store({ key, createRevision, modRevision, sub: revision.sub, version, lease }, bytes, valueAt, valueEnd);
}

const noValue = Buffer.alloc(0);

function malformed(revision: Revision): SnapshotError {
  return new SnapshotError(
    'corrupt',
    `the record of revision ${revision.main}/${revision.sub} is malformed or belongs to another revision`,
  );
}

/** Reads a protobuf message as FieldReader does, but throws SnapshotError corrupt and accepts negative numbers. */
class MessageReader {
  at: number;
  readonly #bytes: Buffer;
  readonly #end: number;
  constructor(bytes: Buffer, start = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.at = start;
    this.#end = end;
  }
  number(): number {
    let value = 0;
    let scale = 1;
    for (const end = Math.min(this.#end, this.at + 10); this.at < end;) {
      const byte = this.#bytes[this.at++] as number;
      value += (byte & 127) * scale;
      if (byte < 128) return value;
      scale *= 128;
    }
    throw new SnapshotError('corrupt', 'a number in a stored message is malformed');
  }
  wide(): bigint {
    const start = this.at;
    this.number();
    let value = 0n;
    for (let at = this.at - 1; at >= start; at--) value = (value << 7n) | BigInt((this.#bytes[at] as number) & 127);
    return value;
  }
  text(): string {
    const start = this.skip();
    return this.#bytes.toString('latin1', start, this.at);
  }
  /** Skips a length-delimited field and returns the position of its first byte. */
  skip(): number {
    const length = this.number();
    const start = this.at;
    this.at += length;
    if (this.at > this.#end) throw new SnapshotError('corrupt', 'a stored message is truncated');
    return start;
  }
}

/**
 * Decodes a message that consists of varint fields; returns the values by field number. Throws SnapshotError corrupt.
 */
export function decodeNumbers(bytes: Buffer): Map<number, bigint> {
  const found = new Map<number, bigint>();
  const reader = new MessageReader(bytes);
  while (reader.at < bytes.length) {
    const tag = reader.number();
    if (tag % 8 !== 0) throw new SnapshotError('corrupt', `${bytes.toString('hex')} is not a message of numbers`);
    found.set(tag >> 3, reader.wide());
  }
  return found;
}
