import path from 'node:path';
import type { Entry as WireEntry, WalpbSnapshot } from '../../generated/grpc/raft.ts';
import { crc32c } from '../mvcc/crc32c.ts';
import { decodeNumbers } from '../snapshot/key-value.ts';
import { WalError } from '../wal/errors.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { beginsWithFrame, headerBytes } from '../wal/frame.ts';
import { lacksSector } from '../wal/frame.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';
import { codec } from '../wire/codec.ts';

/**
 * The write-ahead log of upstream's etcd 3.x. A segment is a sequence of frames:
 *
 *   length i64 (its top byte: 0x80 | padding), walpb.Record, padding to 8 bytes          a length of 0 ends it
 *
 * Record = type, crc, data. The CRC-32C is continued from record to record and from segment to segment: each segment
 * begins with a `crc` record that contains the present value.
 */
const recordKinds = { metadata: 1, entry: 2, state: 3, crc: 4, snapshot: 5 } as const;
const lengthBytes = 8;

const recordCodec = codec<{ readonly type: string; readonly crc: number; readonly data?: Uint8Array }>('walpb.Record');
const entryCodec = codec<WireEntry>('raftpb.Entry');
const markCodec = codec<WalpbSnapshot>('walpb.Snapshot');
const nothing = Buffer.alloc(0);

/** The content of a log. */
export interface UpstreamLog {
  readonly identity: WalIdentity;
  readonly term: number;
  readonly vote: bigint;
  /**
   * The last entry that this member knew to be committed. Later entries may be committed too, because this record lags
   * behind the log.
   */
  readonly commit: number;
  /** The index of the last entry, or of a later snapshot that this member got from its leader. */
  readonly last: number;
  /** Without gaps. */
  readonly entries: readonly UpstreamEntry[];
}

export interface UpstreamEntry {
  readonly index: number;
  readonly term: number;
  /** A raftpb.ConfChange or ConfChangeV2. */
  readonly change: Buffer | undefined;
  /** The raw request (see upstream-requests.ts). Set only for entries after `requestsAfter`. */
  readonly request: Buffer | undefined;
}

/** Returns true when the log in `directory` is upstream's. It begins with a `crc` record, and ours never does. */
export function isUpstreamLog(files: FileSystem, directory: string): boolean {
  const first = segmentsIn(files, directory)[0];
  if (first === undefined) return false;
  const head = files.read(path.join(directory, first), 0, headerBytes);
  // The sequence number of Coxswain's frame can have the same two bytes.
  return !beginsWithFrame(head) && head[lengthBytes] === 0x08 && head[lengthBytes + 1] === recordKinds.crc;
}

function segmentsIn(files: FileSystem, directory: string): string[] {
  return files
    .list(directory)
    .filter((name) => name.endsWith('.wal'))
    .sort();
}

/** Reads a log. Throws WalError corrupt when a record is damaged or none identifies the member. */
export function readUpstreamLog(files: FileSystem, directory: string, requestsAfter: number): UpstreamLog {
  let identity: WalIdentity | undefined;
  let state = { term: 0, vote: 0n, commit: 0 };
  let marked = 0;
  const entries: UpstreamEntry[] = [];
  for (const { kind, data, file } of recordsOf(files, directory)) {
    if (kind === recordKinds.metadata) {
      const numbers = decodeNumbers(data);
      identity = { memberId: numbers.get(1) ?? 0n, clusterId: numbers.get(2) ?? 0n };
    } else if (kind === recordKinds.state) {
      const numbers = decodeNumbers(data);
      state = {
        term: Number(numbers.get(1) ?? 0n),
        vote: numbers.get(2) ?? 0n,
        commit: Number(numbers.get(3) ?? 0n),
      };
    } else if (kind === recordKinds.snapshot) {
      marked = Number(markCodec.decode(data).index);
      if ((entries.at(-1)?.index ?? 0) < marked) entries.length = 0;
    } else if (kind === recordKinds.entry) take(entries, entryOf(data, requestsAfter), file);
  }
  if (identity === undefined) throw new WalError('corrupt', `${directory} has no record that identifies its member`);
  return { identity, ...state, last: entries.at(-1)?.index ?? marked, entries };
}

interface UpstreamRecord {
  readonly kind: number;
  readonly data: Buffer;
  /** The segment that contains it. */
  readonly file: string;
}

/**
 * Yields the records of all segments. A partial last record was being written when the host failed and was never
 * acknowledged, so the log ends before it.
 */
function* recordsOf(files: FileSystem, directory: string): Generator<UpstreamRecord> {
  const segments = segmentsIn(files, directory);
  let crc = 0;
  for (const name of segments) {
    const file = path.join(directory, name);
    const bytes = files.read(file);
    for (let at = 0; at + lengthBytes <= bytes.length;) {
      const length = bytes.readUInt32LE(at) + (bytes.readUInt32LE(at + 4) & 0xff_ffff) * 2 ** 32;
      if (length === 0) break;
      const end = at + lengthBytes + length;
      const record = end > bytes.length ? undefined : decodeRecord(bytes.subarray(at + lengthBytes, end));
      const isIntact =
        record !== undefined && (record.kind === recordKinds.crc || crc32c(record.data, crc) === record.expected);
      if (!isIntact) {
        if (name === segments.at(-1) && (end > bytes.length || lacksSector(bytes, at, end))) return;
        throw new WalError('corrupt', `${file}: the record at offset ${at} is damaged`);
      }
      crc = record.expected;
      if (record.kind !== recordKinds.crc) yield { kind: record.kind, data: record.data, file };
      const top = bytes.readUInt8(at + lengthBytes - 1);
      at = end + ((top & 0x80) === 0 ? 0 : top & 7);
    }
  }
}

function decodeRecord(
  bytes: Buffer,
): { readonly kind: number; readonly data: Buffer; readonly expected: number } | undefined {
  try {
    const { type, crc, data } = recordCodec.decode(bytes);
    return { kind: Number(type), data: data === undefined ? nothing : bufferOf(data), expected: crc };
  } catch {
    return undefined;
  }
}

function entryOf(bytes: Buffer, requestsAfter: number): UpstreamEntry {
  const wire = entryCodec.decode(bytes);
  const index = Number(wire.Index);
  const isRequest = wire.Type === 'EntryNormal';
  // A copy: the entry outlives the segment it was read from.
  const data = isRequest && index <= requestsAfter ? undefined : Buffer.from(wire.Data ?? nothing);
  return {
    index,
    term: Number(wire.Term),
    change: isRequest ? undefined : data,
    request: isRequest ? data : undefined,
  };
}

function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

/** A later record of an index replaces it and everything after it. */
function take(entries: UpstreamEntry[], entry: UpstreamEntry, file: string): void {
  const first = entries[0];
  const at = first === undefined ? 0 : entry.index - first.index;
  if (at < 0 || at > entries.length)
    throw new WalError('corrupt', `${file}: entry ${entry.index} does not follow ${entries.at(-1)?.index}`);
  entries.length = at;
  entries.push(entry);
}
