import type { Entry } from '../raft/types.ts';
import type { Store } from '../mvcc/store.ts';

/** A snapshot writes at most this many changes for each one in the log since the last snapshot. */
const writtenPerChange = 2;
/**
 * The in-memory log is released in sections that end at this size or after `snapshotCount` entries. With large entries,
 * only the previous and current sections are kept, and a member that is further behind gets a snapshot.
 */
const sectionBytesMax = 8 * 1024 * 1024;

export interface ScheduleLimits {
  readonly snapshotCount: number;
  readonly catchUpEntries: number;
}

type Contents = Pick<Store, 'counts' | 'storedCount'>;

/**
 * Decides when to write a snapshot, and how much of the log to keep in memory.
 *
 * A snapshot is a new file with all versions, so a large store has to wait for more entries than `snapshotCount`:
 * otherwise a busy member would mostly write snapshots. The log that a start has to replay stays a fraction of the state
 * that it has to read.
 */
export class SnapshotSchedule {
  readonly #limits: ScheduleLimits;
  #applied: number;
  #savedIndex: number;
  #savedChanges = 0;
  #sectionStart: number;
  #sectionBytes = 0;
  constructor(limits: ScheduleLimits, applied: number) {
    this.#limits = limits;
    this.#applied = applied;
    this.#savedIndex = applied;
    this.#sectionStart = applied;
  }

  /** Counts an entry that is being applied. Returns the index up to which the log in memory is not needed any more. */
  applied({ index, data }: Entry): number {
    this.#applied = index;
    this.#sectionBytes += data.length;
    const { snapshotCount, catchUpEntries } = this.#limits;
    const isLarge = this.#sectionBytes >= sectionBytesMax;
    if (!isLarge && index - this.#sectionStart < snapshotCount) return 0;
    const before = index - catchUpEntries;
    const compactTo = isLarge ? Math.max(before, this.#sectionStart) : before;
    this.#sectionStart = index;
    this.#sectionBytes = 0;
    // The entry itself is not applied yet.
    return Math.min(compactTo, index - 1);
  }
  isDue(store: Contents): boolean {
    const entries = this.#applied - this.#savedIndex;
    if (entries < this.#limits.snapshotCount) return false;
    return Math.max(entries, changesOf(store) - this.#savedChanges) * writtenPerChange >= store.storedCount;
  }
  /** Records that a snapshot of the current state, at `index`, was taken or received. */
  saved(index: number, store: Contents): void {
    this.#savedIndex = index;
    this.#savedChanges = changesOf(store);
  }
}

function changesOf({ counts }: Contents): number {
  return counts.puts + counts.deletes;
}
