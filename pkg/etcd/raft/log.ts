import { assert, must } from '../../base/assert.ts';
import type { Entry } from './types.ts';

/** Identifies an entry, or the state after applying it. */
export interface LogMark {
  readonly index: number;
  readonly term: number;
}

/** The minimum number of released slots before the array is compacted. */
const releasedSlotsMin = 1024;
const released: Entry = { term: 0, index: 0, type: 'normal', data: Buffer.alloc(0) };

/**
 * The log after the last compaction, in memory.
 *
 *   mark.index     applied      committed        stable        lastIndex
 *       |  entry ... |  ............ | ............ | ............ |
 *
 * applied <= committed <= lastIndex and applied <= stable always; stable may lag committed.
 *
 * Compaction releases entries at the front of the array in place. The array is copied only when the released part is
 * the larger one, so the cost per entry is constant however often the log is compacted.
 */
export class RaftLog {
  #mark: LogMark;
  #entries: Entry[];
  /** Released slots before the first entry. */
  #front = 0;
  #committed: number;
  #applied: number;
  #stable: number;
  /** No entry after this index changes the configuration. It saves searching the log for each request. */
  #confChangeIndexMax: number;
  /** The result of the last `slice`: the appends to all members and the write to disk mostly need the same range. */
  #range:
    | { readonly low: number; readonly high: number; readonly bytesMax: number; readonly entries: readonly Entry[] }
    | undefined;

  constructor(mark: LogMark, entries: readonly Entry[]) {
    this.#mark = { index: mark.index, term: mark.term };
    this.#entries = continuesSnapshot(mark, entries) ? [...entries] : [];
    this.#committed = mark.index;
    this.#applied = mark.index;
    this.#stable = this.lastIndex;
    this.#confChangeIndexMax = this.#entries.findLast((entry) => entry.type === 'confChange')?.index ?? 0;
    this.#entries.forEach((entry, i) => {
      assert(entry.index === mark.index + 1 + i, 'the restored log has a gap', {
        entry: entry.index,
        expected: mark.index + 1 + i,
      });
      assert(entry.term >= (this.#entries[i - 1]?.term ?? mark.term), 'the terms of the restored log decrease', {
        entry: entry.index,
        term: entry.term,
      });
    });
  }
  get mark(): LogMark {
    return this.#mark;
  }
  get firstIndex(): number {
    return this.#mark.index + 1;
  }
  get lastIndex(): number {
    return this.#mark.index + this.#entries.length - this.#front;
  }
  get lastTerm(): number {
    return this.#front === this.#entries.length ? this.#mark.term : (this.#entries.at(-1) as Entry).term;
  }
  get committed(): number {
    return this.#committed;
  }
  get applied(): number {
    return this.#applied;
  }
  get stable(): number {
    return this.#stable;
  }
  #at(index: number): Entry | undefined {
    return index > this.#mark.index ? this.#entries[index - this.#mark.index - 1 + this.#front] : undefined;
  }
  /** Returns undefined when the index is compacted away or beyond the end. */
  term(index: number): number | undefined {
    return index === this.#mark.index ? this.#mark.term : this.#at(index)?.term;
  }
  /**
   * Returns entries in [low, high): at least one if there is one, then as many as fit into `bytesMax`. Callers must not
   * change the array, which may be returned again.
   */
  slice(low: number, high: number, bytesMax = Infinity): readonly Entry[] {
    assert(low > this.#mark.index && high <= this.lastIndex + 1, 'slice outside the log', { low, high });
    const known = this.#range;
    if (known?.low === low && known.high === high && known.bytesMax === bytesMax) return known.entries;
    const offset = this.#front - this.#mark.index - 1;
    let bytes = 0;
    let end = low;
    for (; end < high; end++) {
      bytes += must(this.#entries[end + offset], 'entry in range').data.length;
      if (end > low && bytes > bytesMax) break;
    }
    const entries = this.#entries.slice(low + offset, end + offset);
    this.#range = { low, high, bytesMax, entries };
    return entries;
  }
  /** Returns true when [low, high) contains a configuration change. */
  hasConfChange(low: number, high: number): boolean {
    return this.firstConfChange(low, high) !== undefined;
  }
  /** Returns the index of the first configuration change in [low, high). */
  firstConfChange(low: number, high: number): number | undefined {
    const end = Math.min(high, this.#confChangeIndexMax + 1);
    for (let index = Math.max(low, this.firstIndex); index < end; index++) {
      if (this.#at(index)?.type === 'confChange') return index;
    }
    return undefined;
  }
  /**
   * Returns true when a log that ends with (index, term) is at least as up to date as ours: a later last term wins,
   * then the longer log.
   */
  isUpToDate(index: number, term: number): boolean {
    return term > this.lastTerm || (term === this.lastTerm && index >= this.lastIndex);
  }
  matches(index: number, term: number): boolean {
    return this.term(index) === term;
  }
  /**
   * Appends the entries that a leader sent after (index, term) and drops a conflicting tail. Returns the last matching
   * index, or undefined when the log does not contain (index, term).
   */
  tryAppend(index: number, term: number, entries: readonly Entry[]): number | undefined {
    if (!this.matches(index, term)) return undefined;
    let known = 0;
    while (known < entries.length && this.matches((entries[known] as Entry).index, (entries[known] as Entry).term))
      known++;
    if (known < entries.length) {
      this.#truncate((entries[known] as Entry).index);
      for (let i = known; i < entries.length; i++) this.append(entries[i] as Entry);
    }
    return index + entries.length;
  }
  #truncate(from: number): void {
    if (from > this.lastIndex) return;
    assert(from > this.#committed, 'a committed entry would change', { index: from, committed: this.#committed });
    this.#entries.length = from - this.#mark.index - 1 + this.#front;
    this.#stable = Math.min(this.#stable, from - 1);
    this.#range = undefined;
  }
  /** Appends the entry, which must have the next index. */
  append(entry: Entry): void {
    assert(entry.index === this.lastIndex + 1, 'the log would have a gap', {
      index: entry.index,
      last: this.lastIndex,
    });
    this.#entries.push(entry);
    if (entry.type === 'confChange') this.#confChangeIndexMax = entry.index;
  }
  /** Returns the highest index <= `index` whose term is <= `term`, and that term (0 when it is compacted away). */
  findConflict(index: number, term: number): LogMark {
    for (let at = Math.min(index, this.lastIndex); ; at--) {
      const own = this.term(at);
      if (own === undefined) return { index: at, term: 0 };
      if (own <= term) return { index: at, term: own };
    }
  }
  commitTo(index: number): boolean {
    if (index <= this.#committed) return false;
    assert(index <= this.lastIndex, 'commit beyond the log; was the log truncated or lost?', {
      index,
      last: this.lastIndex,
    });
    this.#committed = index;
    return true;
  }
  unstable(): readonly Entry[] {
    return this.#stable === this.lastIndex ? [] : this.slice(this.#stable + 1, this.lastIndex + 1);
  }
  /** Records that the log up to (index, term) is on disk. Ignored when that entry was replaced meanwhile. */
  stableTo(index: number, term: number): void {
    if (index > this.#stable && this.matches(index, term)) this.#stable = index;
  }
  /** Returns the next entries to apply: committed, on this member's disk, and not after `last`. */
  toApply(after: number, bytesMax: number, last = Infinity): readonly Entry[] {
    const high = Math.min(this.#committed, this.#stable, last);
    return after >= high ? [] : this.slice(after + 1, high + 1, bytesMax);
  }
  appliedTo(index: number): void {
    assert(index >= this.#applied && index <= this.#committed, 'applied out of order', {
      index,
      applied: this.#applied,
      committed: this.#committed,
    });
    this.#applied = index;
  }
  /** Removes the entries up to and including `index`, which must be applied. */
  compact(index: number): void {
    assert(index <= this.#applied, 'compaction beyond the applied index', { index, applied: this.#applied });
    if (index <= this.#mark.index) return;
    const term = must(this.term(index), 'the term of an applied entry');
    const front = this.#front + index - this.#mark.index;
    this.#entries.fill(released, this.#front, front);
    this.#front = front;
    this.#mark = { index, term };
    this.#range = undefined;
    if (front < releasedSlotsMin || 2 * front < this.#entries.length) return;
    this.#entries = this.#entries.slice(front);
    this.#front = 0;
  }
  /** Replaces the whole log by a snapshot from the leader. */
  restore(mark: LogMark): void {
    assert(mark.index > this.#committed, 'a snapshot must move the log forward', {
      index: mark.index,
      committed: this.#committed,
    });
    this.#mark = { index: mark.index, term: mark.term };
    this.#entries = [];
    this.#front = 0;
    this.#range = undefined;
    this.#committed = mark.index;
    this.#applied = mark.index;
    this.#stable = mark.index;
  }
}

/**
 * Returns false when the entries after a snapshot come from a deposed leader: a snapshot from its successor replaced
 * them, and a crash came before they were deleted from disk. All such entries have earlier terms, because every later
 * leader held what the snapshot contains.
 */
function continuesSnapshot(mark: LogMark, entries: readonly Entry[]): boolean {
  const first = entries[0];
  return first === undefined || first.term >= mark.term;
}
