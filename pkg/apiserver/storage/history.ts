import { keyText } from './keys.ts';
import type { Stored, StorageEvent } from './storage.ts';

export type ChangeEvent = Extract<StorageEvent, { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' }>;

interface Entry {
  readonly event: ChangeEvent;
  readonly bytes: number;
}

/** The latest changes of one resource; the oldest are dropped first. Contains every change after `floor`. */
export class History {
  readonly #eventsMax: number;
  readonly #bytesMax: number;
  /** Entries before `#start` are undefined: they have been dropped, and are removed later in bulk. */
  #entries: (Entry | undefined)[] = [];
  /**
   * The index of the oldest entry. Earlier slots are removed in bulk, because each removal moves all remaining entries.
   */
  #start = 0;
  #bytes = 0;
  #floor = 0;
  constructor(eventsMax: number, bytesMax: number) {
    this.#eventsMax = eventsMax;
    this.#bytesMax = bytesMax;
  }
  get floor(): number {
    return this.#floor;
  }
  get size(): number {
    return this.#entries.length - this.#start;
  }
  /** Total of the `bytes` given to `push`. */
  get bytes(): number {
    return this.#bytes;
  }
  reset(revision: number): void {
    this.#entries = [];
    this.#start = 0;
    this.#bytes = 0;
    this.#floor = revision;
  }
  /** `bytes` is the memory that only this event keeps in use. Both limits are multiplied by `growth`. */
  push(event: ChangeEvent, bytes: number, growth = 1): void {
    this.#entries.push({ event, bytes });
    this.#bytes += bytes;
    let surplus = Math.max(0, this.size - this.#eventsMax * growth);
    let left = this.#bytes;
    for (let i = 0; i < surplus; i++) left -= this.#entry(i).bytes;
    while (left > this.#bytesMax * growth && surplus < this.size - 1) left -= this.#entry(surplus++).bytes;
    if (surplus > 0) this.#drop(surplus);
  }
  /** Drops changes up to `revision`, after etcd has compacted them; watches can no longer start before it. */
  trim(revision: number): void {
    this.forget(revision);
    this.#floor = Math.max(this.#floor, revision);
  }
  /**
   * Drops changes up to `revision` to free memory, but not the `keptCount` latest ones. A watch from the last dropped
   * change can still start.
   */
  forget(revision: number, keptCount = 0): void {
    this.#drop(Math.min(this.#indexAfter(revision), Math.max(0, this.size - keptCount)));
  }
  #entry(index: number): Entry {
    return this.#entries[this.#start + index] as Entry;
  }
  #drop(count: number): void {
    for (let i = 0; i < count; i++) {
      const { event, bytes } = this.#entry(0);
      this.#floor = Math.max(this.#floor, event.stored.revision);
      this.#bytes -= bytes;
      this.#entries[this.#start++] = undefined;
    }
    if (this.#start <= this.size) return;
    this.#entries = this.#entries.slice(this.#start);
    this.#start = 0;
  }
  /** Returns the changes after `revision`, in order; undefined when some of them have been dropped. */
  after(revision: number): readonly ChangeEvent[] | undefined {
    return revision < this.#floor
      ? undefined
      : this.#entries.slice(this.#start + this.#indexAfter(revision)).map((entry) => (entry as Entry).event);
  }
  /**
   * Returns the state at `revision` of every key changed since (undefined: absent). Returns undefined when the history
   * does not reach back that far.
   */
  undo(revision: number): ReadonlyMap<string, Stored | undefined> | undefined {
    const changes = this.after(revision);
    if (changes === undefined) return undefined;
    const states = new Map<string, Stored | undefined>();
    for (const change of changes) {
      const text = keyText(change.stored.key);
      if (!states.has(text)) states.set(text, change.previous);
    }
    return states;
  }
  #indexAfter(revision: number): number {
    let low = 0;
    let high = this.size;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#entry(middle).event.stored.revision <= revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
