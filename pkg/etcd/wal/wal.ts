import path from 'node:path';
import { assert, must } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Entry, HardState, SnapshotMark } from '../raft/types.ts';
import { WalError } from './errors.ts';
import { isDiskFull, type FileSystem, type WalFile } from './file-system.ts';
import { encodeFrame, entryRecordBytes, type WalRecord } from './frame.ts';
import { newestSegment, recordNewestSegment } from './newest-segment.ts';
import { listSegments, readSegments, segmentName, type Segment } from './wal-reader.ts';
import { replay, type WalContent, type WalIdentity } from './wal-replay.ts';

/** The size of a segment; a larger entry makes a larger segment. */
export const segmentBytesDefault = 16 * 1024 * 1024;
const spareName = 'spare.tmp';

export interface WalOptions {
  readonly directory: string;
  readonly identity: WalIdentity;
  readonly files: FileSystem;
  readonly segmentBytes?: number;
  /** For a caller that only checks the log, and appends nothing. */
  readonly keepsTornTail?: boolean | undefined;
}

export function walExists(files: FileSystem, directory: string): boolean {
  return listSegments(files, directory).length > 0;
}

/**
 * The write-ahead log. `append` resolves when its records are durable, with one sync per call, and returns undefined
 * when they already are. Only one call at a time is allowed. Opening removes a torn tail; any other damage is an error
 * with the name of the file.
 *
 * The next segment is created as soon as the present one is in use. So a full disk is detected while a whole segment is
 * still free: `hasSpare` becomes false, and the member can still raise an alarm through the log.
 */
export class Wal {
  readonly #options: WalOptions;
  readonly #segmentBytes: number;
  #segments: Segment[] = [];
  #file: WalFile | undefined;
  #position = 0;
  #sequence = 0;
  /** The first sequence that is not synced yet. */
  #durable = 0;
  #lastIndex = 0;
  #hardState: HardState = { term: 0, vote: 0n, commit: 0 };
  /** The snapshots on disk, oldest first. */
  #marks: readonly SnapshotMark[] = [];
  /**
   * The preallocated next segment: true when it is ready, false when the disk is full, and undefined when it must be
   * created or retried.
   */
  #spare: Promise<boolean> | undefined;
  #spareFailure: Error | undefined;
  #hasSpare = true;
  #wasFullAtLastStop = false;
  #onFull: () => void = () => undefined;
  #busy = false;
  /** Nothing is written after a failed write, because the disk contents are unknown. */
  #failure: WalError | undefined;

  private constructor(options: WalOptions) {
    this.#options = options;
    this.#segmentBytes = options.segmentBytes ?? segmentBytesDefault;
  }

  static async create(options: WalOptions): Promise<Wal> {
    const { files, directory } = options;
    files.makeDirectory(directory);
    // The directories' names must be durable too. The data directory itself may be a mount whose parent cannot be
    // synced.
    files.syncDirectory(directory);
    files.syncDirectory(path.dirname(directory));
    const wal = new Wal(options);
    await wal.#cut();
    return wal;
  }

  /**
   * Calls `whileSyncing` with the content before it is known to be durable, because a sync takes time. If that throws,
   * a torn tail stays as evidence for the recovery.
   */
  static async open(
    options: WalOptions,
    whileSyncing: (content: WalContent) => void = () => undefined,
  ): Promise<{ readonly wal: Wal; readonly content: WalContent }> {
    const { files, directory } = options;
    const contents = readSegments(files, directory);
    const last = contents.at(-1);
    if (last === undefined) throw new WalError('corrupt', `${directory} contains no log`);
    const newest = newestSegment(files, directory);
    if (newest > (last.lastSequence === undefined ? -1 : last.segment.number))
      throw new WalError(
        'corrupt',
        `${directory}: the log ends with ${path.basename(last.segment.path)}, but segment ${newest.toString(16)} had been written: its end is lost`,
      );
    const wal = new Wal(options);
    // An empty segment, left by a crash while it was created, has the name that the next segment needs.
    for (const segment of listSegments(files, directory))
      if (segment.number > last.segment.number) files.remove(segment.path);
    if (last.lastSequence === undefined) {
      if (last.segment.number > 0)
        throw new WalError('corrupt', `${last.segment.path} is the only segment and is empty`);
      // The first start was interrupted before its first sync.
      files.remove(last.segment.path);
      await wal.#cut();
      return { wal, content: replay([], options.identity) };
    }
    const content = replay(contents, options.identity);
    wal.#segments = contents.map((one) => one.segment);
    wal.#file = files.openLog(last.segment.path);
    wal.#position = last.end;
    wal.#sequence = last.lastSequence + 1;
    wal.#lastIndex = Math.max(content.entries.at(-1)?.index ?? 0, content.snapshots.at(-1)?.index ?? 0);
    wal.#hardState = content.hardState;
    wal.#marks = content.snapshots;
    const synced = wal.#syncAll(last.end);
    try {
      whileSyncing(content);
    } finally {
      await synced;
    }
    if (last.torn && options.keepsTornTail !== true) files.truncate(last.segment.path, last.end);
    // An early build of 1.36.0, which has no marker, may have written more segments since.
    await recordNewestSegment(files, directory, last.segment.number);
    wal.#adoptSpare();
    return { wal, content };
  }

  /**
   * Syncs everything that was read. Writes of a killed process may exist only in the kernel's page cache, and this
   * member acknowledges them from now on.
   */
  async #syncAll(end: number): Promise<void> {
    await this.#runExclusively(async () => {
      await must(this.#file, 'an open segment').write(Buffer.allocUnsafeSlow(0), end, true);
      this.#options.files.syncDirectory(this.#options.directory);
    });
    this.#durable = this.#sequence;
  }

  /** Appends records. Rejects with WalError ioFailed or noSpace, after which the log must not be used. */
  append(hardState: HardState | undefined, entries: readonly Entry[], sync: boolean): Promise<void> | undefined {
    return this.#runExclusively(() => {
      const [first, ...others] = this.#batches(entries);
      return others.length === 0
        ? this.#appendBatch(hardState, first, sync)
        : this.#appendBatches(hardState, [first, ...others], sync);
    });
  }
  async #appendBatches(
    hardState: HardState | undefined,
    batches: readonly (readonly Entry[])[],
    sync: boolean,
  ): Promise<void> {
    for (const batch of batches) {
      const isLast = batch === batches.at(-1);
      // The commit index must never exceed the last entry on disk.
      const state =
        hardState === undefined || isLast
          ? hardState
          : { ...hardState, commit: Math.min(hardState.commit, this.#hardState.commit) };
      await this.#appendBatch(state, batch, isLast && sync);
    }
  }
  #appendBatch(hardState: HardState | undefined, batch: readonly Entry[], sync: boolean): Promise<void> | undefined {
    const records: WalRecord[] = batch.map((entry) => ({ kind: 'entry', entry }));
    if (hardState !== undefined) records.push({ kind: 'hardState', hardState });
    this.#lastIndex = batch.at(-1)?.index ?? this.#lastIndex;
    return this.#write(records, sync);
  }

  /** Records that the entries up to `commit`, which must be in the log, are committed. Otherwise as `append`. */
  appendCommit(commit: number, sync: boolean): Promise<void> | undefined {
    if (commit <= this.#hardState.commit) return undefined;
    return this.append({ ...this.#hardState, commit }, [], sync);
  }

  /** Records that the snapshot file for `mark` is durable; entries after it continue the log. */
  async appendSnapshot(mark: SnapshotMark): Promise<void> {
    await this.#runExclusively(async () => {
      this.#lastIndex = Math.max(this.#lastIndex, mark.index);
      await this.#write([snapshotRecord(mark)], true);
      this.#marks = [...this.#marks, mark];
    });
  }

  /** Deletes segments that contain only entries up to `index`, the index of the oldest remaining snapshot. */
  purge(index: number): void {
    this.#marks = this.#marks.filter((mark) => mark.index >= index);
    const { files, directory } = this.#options;
    while (this.#segments.length > 1 && must(this.#segments[1], 'the second segment').firstIndex <= index + 1) {
      files.remove(must(this.#segments.shift(), 'the oldest segment').path);
      // Synced one by one, so that a crash cannot leave a gap.
      files.syncDirectory(directory);
    }
  }

  /** The recorded snapshots that have not been purged. */
  get snapshots(): readonly SnapshotMark[] {
    return this.#marks;
  }
  get bytes(): number {
    return this.#segments.reduce((sum, segment) => sum + this.#options.files.size(segment.path), 0);
  }

  /** False while the disk has no space for the next segment. The rest of the current one can still be used. */
  get hasSpare(): boolean {
    return this.#hasSpare;
  }
  /** True when the previous process left no spare segment. */
  get wasFullAtLastStop(): boolean {
    return this.#wasFullAtLastStop;
  }
  /** Sets a listener that is called when the disk is full and `hasSpare` has become false. */
  onFull(listener: () => void): void {
    this.#onFull = listener;
  }
  /** Creates the next segment unless it exists; resolves to false when the disk is full. */
  async ensureSpare(): Promise<boolean> {
    return this.#prepareSpare();
  }

  /** Closes the log, but not the file system, which belongs to the caller. */
  async close(): Promise<void> {
    await this.#spare?.catch(() => undefined);
    this.#file?.close();
    this.#file = undefined;
  }

  #runExclusively(work: () => Promise<void> | undefined): Promise<void> | undefined {
    assert(!this.#busy, 'the log takes one append at a time');
    // It is unknown how much of a failed write is on disk. Another write could make the log unreadable.
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    this.#busy = true;
    const broken = (cause: unknown): WalError => {
      this.#busy = false;
      return (this.#failure = this.#failed(cause));
    };
    try {
      const done = work();
      if (done !== undefined)
        return done.then(
          () => {
            this.#busy = false;
          },
          (cause: unknown) => {
            throw broken(cause);
          },
        );
    } catch (cause) {
      return Promise.reject(broken(cause));
    }
    this.#busy = false;
    return undefined;
  }
  #failed(cause: unknown): WalError {
    if (cause instanceof WalError) return cause;
    const { directory } = this.#options;
    if (isDiskFull(cause))
      return new WalError(
        'noSpace',
        `the disk under ${directory} is full and the log cannot be written: free space, then start this member again`,
        { cause },
      );
    return new WalError(
      'ioFailed',
      `writing or syncing the log in ${directory} failed (${errorMessage(cause)}): the content of the disk is unknown now, so this member stops; check the disk, then start it again`,
      { cause },
    );
  }

  /** Splits entries into batches that fit a segment; returns at least one. */
  #batches(entries: readonly Entry[]): [readonly Entry[], ...(readonly Entry[])[]] {
    const bytesMax = this.#segmentBytes / 2;
    let batch: Entry[] = [];
    const batches: [Entry[], ...Entry[][]] = [batch];
    let bytes = 0;
    for (const entry of entries) {
      if (batch.length > 0 && bytes + entryRecordBytes(entry) > bytesMax) {
        batch = [];
        batches.push(batch);
        bytes = 0;
      }
      batch.push(entry);
      bytes += entryRecordBytes(entry);
    }
    return batches;
  }

  #write(records: readonly WalRecord[], sync: boolean): Promise<void> | undefined {
    const frame = encodeFrame(this.#sequence, this.#durable, records);
    if (this.#position === 0 || this.#position + frame.length <= this.#segmentBytes)
      return this.#put(frame, records, sync);
    return this.#cut().then(() => this.#put(encodeFrame(this.#sequence, this.#durable, records), records, sync));
  }
  /**
   * Writes a frame. The fields are updated before the write has succeeded, which is safe because no other write starts
   * before that, and none after a failure.
   */
  #put(frame: Buffer, records: readonly WalRecord[], sync: boolean): Promise<void> | undefined {
    const done = must(this.#file, 'an open segment').write(frame, this.#position, sync);
    this.#position += frame.length;
    this.#sequence++;
    if (sync) this.#durable = this.#sequence;
    for (const record of records) if (record.kind === 'hardState') this.#hardState = record.hardState;
    return done;
  }

  /**
   * Opens the next segment. It begins with the member's identity, the last hard state and the snapshots, so that
   * earlier segments can be deleted.
   */
  async #cut(): Promise<void> {
    const { directory, identity, files } = this.#options;
    if (!(await this.#prepareSpare()))
      throw new WalError(
        'noSpace',
        `the disk under ${directory} is full and has no space for the next WAL segment: free space, then start this member again`,
      );
    if (this.#durable < this.#sequence) await this.#file?.write(Buffer.allocUnsafeSlow(0), this.#position, true);
    this.#durable = this.#sequence;
    this.#spare = undefined;
    const number = (this.#segments.at(-1)?.number ?? -1) + 1;
    const firstIndex = this.#lastIndex + 1;
    const segment = { path: path.join(directory, segmentName(number, firstIndex)), number, firstIndex };
    files.rename(path.join(directory, spareName), segment.path);
    files.syncDirectory(directory);
    this.#file?.close();
    this.#file = files.openLog(segment.path);
    this.#position = 0;
    this.#segments.push(segment);
    await this.#write(
      [
        { kind: 'metadata', ...identity },
        { kind: 'hardState', hardState: this.#hardState },
        ...this.#marks.map(snapshotRecord),
      ],
      true,
    );
    await recordNewestSegment(files, directory, number);
    this.#prepareSpare().catch(() => undefined);
  }

  /**
   * Reuses a complete spare segment from an earlier run. It contains only zeros, and a full disk may have no space for
   * another.
   */
  #adoptSpare(): void {
    const { files, directory } = this.#options;
    const spare = path.join(directory, spareName);
    this.#wasFullAtLastStop = !files.exists(spare);
    if (files.exists(spare) && files.size(spare) === this.#segmentBytes) this.#spare = Promise.resolve(true);
    else this.#prepareSpare().catch(() => undefined);
  }
  /** Creates the next segment unless it exists. Resolves to false when the disk is full; rejects on other errors. */
  #prepareSpare(): Promise<boolean> {
    if (this.#spareFailure !== undefined) return Promise.reject(this.#spareFailure);
    const { files, directory } = this.#options;
    this.#spare ??= files.prepare(path.join(directory, spareName), this.#segmentBytes).then(
      () => {
        this.#hasSpare = true;
        return true;
      },
      (cause: unknown) => {
        this.#spare = undefined;
        if (!isDiskFull(cause)) throw (this.#spareFailure = this.#failed(cause));
        this.#hasSpare = false;
        this.#onFull();
        return false;
      },
    );
    return this.#spare;
  }
}

function snapshotRecord(mark: SnapshotMark): WalRecord {
  return { kind: 'snapshot', index: mark.index, term: mark.term, conf: mark.conf };
}
