import { must } from '../../base/assert.ts';
import type { StoredVersion } from './value-arena.ts';

/**
 * All stored changes, ordered by (modRevision, sub). Watchers that start in the past read those since the last
 * compaction.
 *
 *   [ a@2 c@5 ]  [ b@7 a@8 a@9 ]     after compact(7): a@2 and c@5 are the present values at revision 7
 *      older          log
 */
export class RevisionLog {
  /** The changes before the last compaction that reads can still see. */
  #older: StoredVersion[] = [];
  #versions: StoredVersion[] = [];
  #head = 0;
  /** The number of changes since the last compaction. */
  get length(): number {
    return this.#versions.length - this.#head;
  }
  /** The number of all stored changes. */
  get storedCount(): number {
    return this.#older.length + this.length;
  }
  push(version: StoredVersion): void {
    this.#versions.push(version);
  }
  /** Replaces all changes; `versions` are in order. */
  replace(versions: readonly StoredVersion[], compactRevision: number): void {
    const later = versions.findIndex((version) => version.modRevision >= compactRevision);
    const end = later === -1 ? versions.length : later;
    this.#older = versions.slice(0, end);
    this.#versions = versions.slice(end);
    this.#head = 0;
  }
  /** Returns a copy of the list of all stored changes. */
  all(): readonly StoredVersion[] {
    return this.#older.concat(this.#head === 0 ? this.#versions : this.#versions.slice(this.#head));
  }
  /** Returns the changes with modRevision >= `revision`, in order. The log must not change during the iteration. */
  *from(revision: number): Generator<StoredVersion> {
    for (let i = this.#lowerBound(revision); i < this.#versions.length; i++)
      yield must(this.#versions[i], 'version in log');
  }
  /**
   * Truncates the log before `revision`. `drop` receives the removed changes, and marks as dropped all versions that
   * are no longer visible to reads.
   */
  compact(revision: number, drop: (ended: readonly StoredVersion[]) => void): void {
    const end = this.#lowerBound(revision);
    const ended = this.#versions.slice(this.#head, end);
    this.#head = end;
    if (this.#head > this.#versions.length / 2) {
      this.#versions = this.#versions.slice(this.#head);
      this.#head = 0;
    }
    drop(ended);
    this.#older = this.#older.concat(ended).filter((version) => !version.isDropped);
  }
  #lowerBound(revision: number): number {
    let low = this.#head;
    let high = this.#versions.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (must(this.#versions[middle], 'version in log').modRevision < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
