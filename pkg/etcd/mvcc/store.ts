import { assert } from '../../base/assert.ts';
import { KeyIndex, versionAt, type KeyHistory } from './key-index.ts';
import { RevisionLog } from './revision-log.ts';
import { ValueArena, type StoredVersion, type VersionFields } from './value-arena.ts';
import { MvccError, type Key, type KeyRange, type RangeOptions, type RangeResult, type Version } from './types.ts';

const noValue = Buffer.alloc(0);
/** Chunks of the index whose values are defragmented with each revision, while that is necessary. */
const chunksPerRevision = 2;

/**
 * Estimated bytes of a change in upstream's database file besides its key and value: the revision key, the other fields
 * of the record, and the page element. Pages are 90 % full.
 */
const recordOverheadBytes = 17 + 24 + 16;
const pageFill = 0.9;
/** The size of a database without keys. */
const emptyDatabaseBytes = 20_480;
const pageBytes = 4096;
/** Estimated bytes in V8's heap of a version, and of a key's entries in the index. */
const heapBytesOf = { version: 150, key: 130 };

/** Called with the changes of each revision, after the whole revision is visible and before the next begins. */
export type CommitListener = (revision: number, events: readonly Version[]) => void;

export interface StoreState {
  readonly revision: number;
  readonly compactRevision: number;
  /** All versions that reads at `compactRevision` or later can see, ordered by (modRevision, sub). */
  readonly versions: readonly StoredVersion[];
}

/**
 * A multi-version key-value store in memory. Reads can see any revision since the last compaction. Every write
 * transaction with changes creates exactly one new revision. An empty store is at revision 1.
 */
export class Store {
  readonly #index = new KeyIndex();
  readonly log = new RevisionLog();
  #values = new ValueArena();
  readonly #onCommit: CommitListener;
  /** Since the start, for metrics. */
  readonly counts = { puts: 0, putBytes: 0, deletes: 0, ranges: 0, txns: 0, compacted: 0 };
  #revision = 1;
  /** Revisions below it are gone; -1: nothing was compacted yet. */
  #compactRevision = -1;
  #writing = false;
  /** The changes of the present write transaction. */
  #events: Version[] = [];
  /**
   * Shared by all writes. A new object with closures and a getter for each write would be costly: V8 gives each getter
   * a hidden class, and retains it and its closure until the next full garbage collection.
   */
  readonly #transaction: WriteTxn = this.#createTransaction();
  #bytes = 0;
  #liveKeyCount = 0;
  /** The heap bytes of the tombstones at `compactRevision`. */
  #lastTombstoneBytes = 0;
  /** The next chunk to defragment; undefined when there is none. */
  #defragmentFrom: number | undefined;

  constructor(onCommit: CommitListener) {
    this.#onCommit = onCommit;
  }
  get revision(): number {
    return this.#revision;
  }
  /** -1 before the first compaction. */
  get compactRevision(): number {
    return this.#compactRevision;
  }
  get keyCount(): number {
    return this.#index.size;
  }
  /** As `keyCount`, but without the deleted keys that await compaction. */
  get liveKeyCount(): number {
    return this.#liveKeyCount;
  }
  /** The number of all stored versions. */
  get storedCount(): number {
    return this.log.storedCount;
  }
  /** Bytes of all stored keys and values, including past versions. */
  get bytes(): number {
    return this.#bytes;
  }
  /** The estimated size of a snapshot. */
  get databaseBytes(): number {
    const records = this.#bytes + Math.max(this.log.length, this.#index.size) * recordOverheadBytes;
    return emptyDatabaseBytes + Math.ceil(records / pageFill / pageBytes) * pageBytes;
  }
  /**
   * The estimated size of the store in V8's heap. Values are stored outside it. The tombstones at the compacted
   * revision do not count: only a later revision can free them, and a member that is out of space could not write one.
   */
  get heapBytes(): number {
    const keyBytes = this.#bytes - this.#values.liveBytes;
    const entryBytes = this.storedCount * heapBytesOf.version + this.keyCount * heapBytesOf.key;
    return keyBytes + entryBytes - this.#lastTombstoneBytes;
  }

  /** Throws MvccError compacted or futureRevision. */
  range(options: RangeOptions): RangeResult {
    this.counts.ranges++;
    return this.#rangeAt(options, this.#revision);
  }

  /** Throws what `range` would throw for this revision. */
  checkRevision(revision: number, current = this.#revision): void {
    if (revision > current) throw new MvccError('futureRevision');
    if (revision > 0 && revision < this.#compactRevision) throw new MvccError('compacted');
  }

  #rangeAt(options: RangeOptions, current: number): RangeResult {
    this.checkRevision(options.revision, current);
    const at = options.revision > 0 ? options.revision : current;
    const versions: Version[] = [];
    let count = 0;
    for (const history of this.#index.range(options)) {
      const version = versionAt(history, at);
      if (version === undefined) continue;
      count++;
      if (options.countOnly !== true && (options.limit <= 0 || versions.length < options.limit)) versions.push(version);
    }
    return { versions, count, revision: current };
  }

  /** Returns the present version of a key; undefined when it does not exist. */
  get(key: Key): Version | undefined {
    const history = this.#index.get(key);
    return history === undefined ? undefined : versionAt(history, this.#revision);
  }

  /**
   * Returns the version that `version` replaced; undefined when it created the key or when the previous revision is
   * compacted.
   */
  previous(version: Version): Version | undefined {
    const before = version.modRevision - 1;
    if (before < this.#compactRevision || before < 1) return undefined;
    const history = this.#index.get(version.key);
    return history === undefined ? undefined : versionAt(history, before);
  }

  /**
   * Runs `body` as one revision, whose changes become visible together when it returns. `body` must not throw after its
   * first change.
   */
  write<T>(body: (txn: WriteTxn) => T): T {
    assert(!this.#writing, 'write transactions do not nest');
    this.#writing = true;
    const events: Version[] = [];
    this.#events = events;
    try {
      const result = body(this.#transaction);
      if (events.length > 0) {
        this.#revision++;
        this.counts.txns++;
        if (this.#defragmentFrom !== undefined) this.#defragment(this.#defragmentFrom);
      }
      return result;
    } catch (cause) {
      assert(events.length === 0, 'a write transaction failed half way', cause);
      throw cause;
    } finally {
      this.#writing = false;
      if (events.length > 0) this.#onCommit(this.#revision, events);
    }
  }

  #createTransaction(): WriteTxn {
    const current = (): number => (this.#events.length > 0 ? this.#revision + 1 : this.#revision);
    const record = (history: KeyHistory, fields: VersionFields, value: Buffer): void => {
      const version = this.#values.store(fields, value);
      version.older = history.newest;
      history.newest = version;
      this.log.push(version);
      this.#bytes += version.key.length + version.valueBytes;
      this.#events.push(version);
    };
    return {
      get revision() {
        return current();
      },
      range: (options) => this.#rangeAt(options, current()),
      put: (key, value, lease) => {
        const history = this.#index.ensure(key);
        const before = versionAt(history, current());
        const modRevision = this.#revision + 1;
        const version = before === undefined ? 1 : before.version + 1;
        const createRevision = before?.createRevision ?? modRevision;
        if (before === undefined) this.#liveKeyCount++;
        this.counts.puts++;
        this.counts.putBytes += key.length + value.length;
        record(
          history,
          { key: history.key, createRevision, modRevision, sub: this.#events.length, version, lease },
          value,
        );
        return before;
      },
      deleteRange: (range) => {
        const found = [...this.#index.range(range)].map((history) => ({
          history,
          before: versionAt(history, current()),
        }));
        const deleted: Version[] = [];
        for (const { history, before } of found) {
          if (before === undefined) continue;
          deleted.push(before);
          this.#liveKeyCount--;
          this.counts.deletes++;
          record(
            history,
            {
              key: history.key,
              createRevision: 0,
              modRevision: this.#revision + 1,
              sub: this.#events.length,
              version: 0,
              lease: 0n,
            },
            noValue,
          );
        }
        return deleted;
      },
    };
  }

  /**
   * Removes the versions that no read at `revision` or later can see. Throws MvccError compacted (already compacted) or
   * futureRevision. The cost depends on the changes since the last compaction, not on the size of the store.
   */
  compact(revision: number): void {
    if (revision <= this.#compactRevision) throw new MvccError('compacted');
    if (revision > this.#revision) throw new MvccError('futureRevision');
    this.#compactRevision = revision;
    this.log.compact(revision, (ended) => {
      const touched = new Set(ended.map((version) => version.key));
      // If a key's newest past version is exactly at `revision`, its older versions are removed too.
      for (const version of this.log.from(revision)) {
        if (version.modRevision > revision) break;
        touched.add(version.key);
      }
      for (const key of touched) this.#compactKey(key, revision);
    });
    this.#countLastTombstones();
    if (this.#values.isFragmented) this.#defragmentFrom ??= 0;
  }
  /**
   * Continues at a later revision and compacts all earlier ones. Synced watchers miss nothing, as nothing was written in
   * between.
   */
  raise(revision: number): void {
    assert(revision > this.#revision, 'the revision only grows', { from: this.#revision, to: revision });
    this.#revision = revision;
    this.compact(revision);
  }
  /** Defragments a few chunks with each revision, so that no write waits for all of them. */
  #defragment(from: number): void {
    const { chunkCount } = this.#index;
    for (let at = from; at < Math.min(chunkCount, from + chunksPerRevision); at++) {
      this.#index.forEachIn(at, (history) => {
        for (let version = history.newest; version !== undefined; version = version.older)
          this.#values.defragment(version);
      });
    }
    this.#defragmentFrom = from + chunksPerRevision < chunkCount ? from + chunksPerRevision : undefined;
  }

  #compactKey(key: Key, revision: number): void {
    const history = this.#index.get(key);
    if (history === undefined) return;
    let after: StoredVersion | undefined;
    let present = history.newest;
    while (present !== undefined && present.modRevision > revision) {
      after = present;
      present = present.older;
    }
    if (present === undefined) return;
    // A tombstone before `revision` is obsolete; one at `revision` is still an event for watchers that start there.
    const isObsolete = present.version === 0 && present.modRevision < revision;
    const ended = isObsolete ? present : present.older;
    if (!isObsolete) present.older = undefined;
    else if (after === undefined) this.#index.remove(key);
    else after.older = undefined;
    for (let version = ended; version !== undefined; version = version.older) {
      this.counts.compacted++;
      this.#bytes -= version.key.length + version.valueBytes;
      this.#values.drop(version);
    }
  }

  /** Returns an immutable snapshot of the present state. It costs one copy of the list of versions. */
  capture(): StoreState {
    return { revision: this.#revision, compactRevision: this.#compactRevision, versions: this.log.all() };
  }
  /** Returns the present version of each key that is attached to a lease. */
  *leased(): Generator<Version> {
    for (const history of this.#index.range({ key: '', end: '' })) {
      const version = history.newest;
      if (version !== undefined && version.lease !== 0n) yield version;
    }
  }

  /** Replaces the whole state. Watchers are not notified. */
  restore({ revision, compactRevision, versions }: StoreState): void {
    this.#values = new ValueArena();
    this.#defragmentFrom = undefined;
    this.#bytes = 0;
    for (const version of versions) {
      this.#values.adopt(version);
      this.#bytes += version.key.length + version.valueBytes;
    }
    this.#index.replace(versions);
    this.#liveKeyCount = 0;
    for (const history of this.#index.range({ key: '', end: '' })) {
      if (versionAt(history, revision) !== undefined) this.#liveKeyCount++;
    }
    this.log.replace(versions, compactRevision);
    this.#revision = revision;
    this.#compactRevision = compactRevision;
    this.#countLastTombstones();
  }

  #countLastTombstones(): void {
    this.#lastTombstoneBytes = 0;
    for (const { modRevision, version, key } of this.log.from(this.#compactRevision)) {
      if (modRevision > this.#compactRevision) return;
      if (version === 0) this.#lastTombstoneBytes += key.length + heapBytesOf.version + heapBytesOf.key;
    }
  }
}

/** A write transaction. Its reads see its own changes, and `revision` includes them. */
export interface WriteTxn {
  readonly revision: number;
  range(options: RangeOptions): RangeResult;
  /** Returns the replaced version. */
  put(key: Key, value: Buffer, lease: bigint): Version | undefined;
  /** Returns the deleted versions in key order. */
  deleteRange(range: KeyRange): Version[];
}
