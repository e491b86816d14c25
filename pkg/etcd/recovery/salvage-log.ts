import type { Entry } from '../raft/types.ts';
import type { FileSystem } from '../wal/file-system.ts';
import { decodeFrame, isZero, nextFrameOffset, type WalFrame, type WalRecord } from '../wal/frame.ts';
import { newestSegment } from '../wal/newest-segment.ts';
import { listSegments } from '../wal/wal-reader.ts';
import type { WalIdentity } from '../wal/wal-replay.ts';

export interface SalvagedEntry extends Entry {
  /** The term of the entry before it, if that is readable. */
  readonly previousTerm: number | undefined;
  /** Another leader may have replaced the entry before it, in a lost frame or with a snapshot. */
  readonly isPreviousInDoubt: boolean;
}

/** All that is readable in a log, before and after any damage. */
export interface SalvagedLog {
  readonly identity: WalIdentity | undefined;
  /** The entries that no readable record has replaced, ordered by index. They can have gaps. */
  readonly entries: readonly SalvagedEntry[];
  readonly commit: number;
  readonly highestTerm: number;
  /** The members that this one has voted for. */
  readonly votes: ReadonlySet<bigint>;
  /** The members in the records of snapshots. */
  readonly snapshotMembers: ReadonlySet<bigint>;
  /** Something was written after the last readable frame. An end that has turned into zeros leaves no such trace. */
  readonly isEndUnreadable: boolean;
}

class LogContent implements SalvagedLog {
  identity: WalIdentity | undefined;
  readonly entries: SalvagedEntry[] = [];
  commit = 0;
  highestTerm = 0;
  readonly votes = new Set<bigint>();
  readonly snapshotMembers = new Set<bigint>();
  isEndUnreadable = true;
  nextSequence = 0;
  readonly #entriesInDoubt = new Set<Entry>();

  addFrame({ sequence, records }: WalFrame): void {
    if (sequence !== this.nextSequence) this.#doubtUncommittedEntries(Infinity);
    this.nextSequence = sequence + 1;
    for (const record of records) this.#addRecord(record);
  }

  #addRecord(record: WalRecord): void {
    switch (record.kind) {
      case 'metadata':
        this.identity = { clusterId: record.clusterId, memberId: record.memberId };
        break;
      case 'hardState':
        this.commit = Math.max(this.commit, record.hardState.commit);
        this.highestTerm = Math.max(this.highestTerm, record.hardState.term);
        if (record.hardState.vote !== 0n) this.votes.add(record.hardState.vote);
        break;
      case 'snapshot':
        // If the snapshot is a leader's, it has replaced the uncommitted entries.
        this.#doubtUncommittedEntries(record.index);
        this.commit = Math.max(this.commit, record.index);
        for (const id of [...record.conf.voters, ...record.conf.learners]) this.snapshotMembers.add(id);
        break;
      case 'entry':
        this.#addEntry(record.entry);
    }
  }

  #addEntry(entry: Entry): void {
    this.entries.length = this.entries.findLastIndex(({ index }) => index < entry.index) + 1;
    const last = this.entries.at(-1);
    const previous = last?.index === entry.index - 1 ? last : undefined;
    const isPreviousInDoubt = previous !== undefined && this.#entriesInDoubt.has(previous);
    this.entries.push({ ...entry, previousTerm: previous?.term, isPreviousInDoubt });
    this.highestTerm = Math.max(this.highestTerm, entry.term);
  }

  #doubtUncommittedEntries(lastIndex: number): void {
    const committedCount = this.entries.findLastIndex(({ index }) => index <= this.commit) + 1;
    for (const entry of this.entries.slice(committedCount)) {
      if (entry.index <= lastIndex) this.#entriesInDoubt.add(entry);
    }
  }
}

/** Reads every frame whose checksums match, in the order in which they were written. */
export function salvageLog(files: FileSystem, directory: string): SalvagedLog {
  const log = new LogContent();
  const newestNumber = newestSegment(files, directory);
  for (const segment of listSegments(files, directory)) {
    const bytes = files.read(segment.path);
    let readableEnd = 0;
    let offset = nextFrameOffset(bytes, 0);
    while (offset !== undefined) {
      const frame = decodeFrame(bytes, offset);
      const isIntact = typeof frame !== 'string' && frame.sequence >= log.nextSequence;
      if (isIntact) {
        log.addFrame(frame);
        readableEnd = frame.end;
      }
      offset = nextFrameOffset(bytes, isIntact ? frame.end : offset + 1);
    }
    if (readableEnd > 0) log.isEndUnreadable = segment.number < newestNumber;
    if (!isZero(bytes, readableEnd, bytes.length)) log.isEndUnreadable = true;
  }
  return log;
}
