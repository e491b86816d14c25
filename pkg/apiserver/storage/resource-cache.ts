import { assert } from '../../base/assert.ts';
import { Channel } from '../../base/collections/channel.ts';
import type { DeliveryPace } from './delivery-pace.ts';
import { heapBytes, unsharedHeapBytes } from './heap-bytes.ts';
import { History, type ChangeEvent } from './history.ts';
import { keyText } from './keys.ts';
import { listPage, type PageOptions, noChanges } from './list-page.ts';
import { ObjectIndex } from './object-index.ts';
import {
  StorageError,
  type ListResult,
  type ObjectKey,
  type Stored,
  type StorageEvent,
  type WatchedField,
  type WatchOptions,
} from './storage.ts';
import { StoredObject } from './stored-object.ts';
import { WatcherSet } from './watcher-set.ts';

export interface CacheLimits {
  /**
   * Changes that are kept for resumed watches and for lists at a recent revision; requests for older ones fail as
   * compacted.
   */
  readonly historyEventsMax: number;
  /** Limit of the memory that those changes use, mostly for the previous states of the objects. */
  readonly historyBytesMax: number;
  /**
   * Both limits grow with the number of objects, up to this factor. A longer list takes longer to read, and the watch
   * that follows it must still find its revision. Default: 1.
   */
  readonly historyGrowthMax?: number;
  /** Events that may be queued for one watcher. The next revision ends its watch, and the client resumes it. */
  readonly watcherEventsMax: number;
}

export const defaultCacheLimits: CacheLimits = {
  historyEventsMax: 2048,
  historyBytesMax: 8 * 1024 * 1024,
  historyGrowthMax: 16,
  watcherEventsMax: 1024,
};

/** One change as etcd reports it: the new object, or undefined for a deletion. */
export interface StoredChange {
  readonly key: ObjectKey;
  readonly object: Stored['object'] | undefined;
  readonly revision: number;
}

/** Approximate memory of an event without the objects. */
const eventBytes = 300;
/** A change is dropped after this many calls of `age`. */
const agesKept = 3;
/** As upstream, the history keeps this many changes of any age, so that a slow client of a quiet resource can resume. */
const changesKept = 100;

export interface CacheWatch {
  readonly namespace: string;
  readonly field?: WatchedField | undefined;
  readonly bookmarks: boolean;
  readonly onOpen?: WatchOptions['onOpen'];
  /** Send events after this revision; undefined: send the existing objects first. */
  readonly after: number | undefined;
  /** Send a bookmark after the existing objects. */
  readonly initialEventsEnd: boolean;
}

interface Watcher {
  readonly namespace: string;
  readonly field: WatchedField | undefined;
  readonly bookmarks: boolean;
  readonly after: number;
  readonly channel: Channel<StorageEvent>;
  /** The revision of the last change that was queued. */
  queued: number;
  /** Ends the watch after the queued events. */
  readonly end: (error?: Error) => void;
}

/**
 * The state of one resource at `revision`, its recent history, and its watchers. All methods are synchronous, so no
 * change can be lost between a list and the watch that continues it. Changes come from one source, ordered by revision.
 */
export class ResourceCache {
  readonly #limits: CacheLimits;
  readonly #index = new ObjectIndex();
  readonly #history: History;
  readonly #watchers = new WatcherSet<Watcher>();
  readonly #waiters = new Set<{ readonly revision: number; readonly wake: () => void }>();
  /** The revisions at the last calls of `age`. */
  readonly #marks: number[] = [];
  #revision = 0;
  #ready = false;
  readonly #schedule: DeliveryPace['schedule'] | undefined;
  constructor(limits: CacheLimits = defaultCacheLimits, pace?: DeliveryPace) {
    this.#limits = limits;
    this.#schedule = pace?.schedule;
    this.#history = new History(limits.historyEventsMax, limits.historyBytesMax);
  }

  get ready(): boolean {
    return this.#ready;
  }
  /** The cache contains all changes up to this revision. */
  get revision(): number {
    return this.#revision;
  }
  get size(): number {
    return this.#index.size;
  }
  get watcherCount(): number {
    return this.#watchers.size;
  }
  /** Memory that the history uses. */
  get historyBytes(): number {
    return this.#history.bytes;
  }
  /** Watches can start at this revision or later. */
  get floor(): number {
    return this.#history.floor;
  }
  get wantsBookmarks(): boolean {
    return [...this.#watchers].some((watcher) => watcher.bookmarks);
  }

  /**
   * Replaces the state with a full list. Existing watches end with an error, because the changes in between are
   * unknown.
   */
  reset(items: readonly Stored[], revision: number): void {
    // Creating an error is costly, so skip it when there are no watchers.
    if (this.#watchers.size > 0)
      this.cut(new StorageError('compacted', `too old resource version: ${this.#revision} (${revision})`));
    this.#index.load(items);
    this.#history.reset(revision);
    this.#ready = true;
    this.#advance(revision);
  }

  /** Applies all changes of one or more complete revisions, in ascending order. */
  apply(changes: readonly StoredChange[]): void {
    const { historyEventsMax, historyGrowthMax = 1 } = this.#limits;
    const growth = Math.max(1, Math.min(historyGrowthMax, Math.floor(this.#index.size / historyEventsMax)));
    for (const change of changes) {
      assert(change.revision > this.#revision, 'changes come in order of revision', {
        revision: this.#revision,
        change,
      });
      const event = this.#applyOne(change);
      if (event === undefined) continue;
      // A shared part counts for the last event that holds it, which is also the last to leave the history.
      const previous = event.previous?.object;
      const bytes = previous && change.object ? unsharedHeapBytes(previous, change.object) : heapBytes(previous);
      this.#history.push(event, eventBytes + bytes, growth);
      for (const watcher of this.#watchers.concerned(event)) this.#deliver(watcher, event);
    }
    const last = changes.at(-1);
    if (last !== undefined) this.#advance(last.revision);
  }

  #applyOne({ key, object, revision }: StoredChange): ChangeEvent | undefined {
    const text = keyText(key);
    const previous = this.#index.get(text);
    if (previous instanceof StoredObject) previous.supersede();
    if (object === undefined) {
      if (previous === undefined) return undefined;
      this.#index.delete(text);
      return { type: 'DELETED', stored: new StoredObject(key, previous.object, revision).supersede(), previous };
    }
    const stored = new StoredObject(key, object, revision);
    this.#index.set(text, stored);
    return previous === undefined ? { type: 'ADDED', stored } : { type: 'MODIFIED', stored, previous };
  }

  #deliver(watcher: Watcher, event: ChangeEvent): void {
    if (
      event.stored.revision <= watcher.after ||
      (watcher.namespace !== '' && watcher.namespace !== event.stored.key.namespace)
    )
      return;
    // A client resumes after the revision of its last event, so a watch must not end between the changes of one revision.
    if (this.#isFull(watcher) && event.stored.revision > watcher.queued) watcher.end();
    else watcher.channel.push(event);
    watcher.queued = event.stored.revision;
  }

  #isFull({ channel }: Watcher): boolean {
    return channel.length >= this.#limits.watcherEventsMax;
  }

  /** Advances the revision without a change of this resource. */
  progress(revision: number): void {
    this.#advance(revision);
  }

  #advance(revision: number): void {
    if (revision <= this.#revision) return;
    this.#revision = revision;
    for (const waiter of this.#waiters) if (waiter.revision <= revision) waiter.wake();
  }

  /** Resolves to true once the cache has reached `revision`, and to false when `signal` aborts first. */
  async waitFor(revision: number, signal: AbortSignal): Promise<boolean> {
    if (this.#ready && this.#revision >= revision) return true;
    if (signal.aborted) return false;
    return new Promise((resolve) => {
      const finish = (reached: boolean): void => {
        this.#waiters.delete(waiter);
        signal.removeEventListener('abort', giveUp);
        resolve(reached);
      };
      const waiter = { revision, wake: () => finish(true) };
      const giveUp = (): void => finish(false);
      signal.addEventListener('abort', giveUp, { once: true });
      this.#waiters.add(waiter);
    });
  }

  get(key: ObjectKey): Stored | undefined {
    return this.#index.get(keyText(key));
  }
  getText(text: string): Stored | undefined {
    return this.#index.get(text);
  }

  /**
   * Lists the current state, or that of an earlier `revision`; undefined when the history does not reach back that far.
   */
  list(options: PageOptions, revision = this.#revision): ListResult | undefined {
    const past = revision < this.#revision ? this.#history.undo(revision) : noChanges;
    return past === undefined ? undefined : listPage(this.#index, past, options, revision);
  }

  /** Streams changes until the signal aborts, or until the watcher falls too far behind. */
  watch(options: CacheWatch, signal: AbortSignal): AsyncIterableIterator<StorageEvent, undefined> {
    // Each is removed when it is sent. An iterator would keep these states in memory for as long as the watch lasts.
    const first = this.#firstEvents(options).toReversed();
    const channel = new Channel<StorageEvent>(Infinity, this.#schedule);
    const { namespace, field, bookmarks, after = this.#revision } = options;
    const end = (error?: Error): void => {
      signal.removeEventListener('abort', stop);
      this.#watchers.delete(watcher);
      channel.close(error);
    };
    const stop = (): void => end();
    const watcher: Watcher = { namespace, field, bookmarks, after, channel, queued: after, end };
    this.#watchers.add(watcher);
    options.onOpen?.(() => this.#sendBookmark(watcher));
    const changes = channel[Symbol.asyncIterator]();
    signal.addEventListener('abort', stop, { once: true });
    if (signal.aborted) stop();
    const over = { done: true, value: undefined } as const;
    const events: AsyncIterableIterator<StorageEvent, undefined> = {
      [Symbol.asyncIterator]: () => events,
      next: () => {
        if (signal.aborted) return Promise.resolve(over);
        const early = first.pop();
        return early === undefined ? changes.next() : Promise.resolve({ done: false, value: early });
      },
      return: () => {
        end();
        return Promise.resolve(over);
      },
    };
    return events;
  }

  #firstEvents(options: CacheWatch): readonly StorageEvent[] {
    const { namespace, field, after } = options;
    if (after === undefined) {
      const items = this.list({ namespace, field })?.items ?? [];
      const end: StorageEvent = { type: 'BOOKMARK', revision: this.#revision, initialEventsEnd: true };
      return [
        ...items.map((stored): StorageEvent => ({ type: 'ADDED', stored })),
        ...(options.initialEventsEnd ? [end] : []),
      ];
    }
    const missed = this.#history.after(after);
    if (missed === undefined)
      throw new StorageError('compacted', `too old resource version: ${after} (${this.#history.floor})`);
    return namespace === '' ? missed : missed.filter((event) => event.stored.key.namespace === namespace);
  }

  /** Sends a bookmark to every watcher that requested bookmarks. */
  sendBookmarks(): void {
    for (const watcher of this.#watchers) this.#sendBookmark(watcher);
  }

  /** A watcher with a full queue gets none: it is behind anyway. */
  #sendBookmark(watcher: Watcher): void {
    if (watcher.bookmarks && this.#revision > watcher.after && !this.#isFull(watcher))
      watcher.channel.push({ type: 'BOOKMARK', revision: this.#revision, initialEventsEnd: false });
  }

  /** Drops the history up to `revision`. */
  trim(revision: number): void {
    this.#history.trim(revision);
  }

  /**
   * Drops the changes that were already present three calls ago. Called at a fixed interval; otherwise the history
   * would stay full after a burst of changes.
   */
  age(): void {
    this.#marks.push(this.#revision);
    if (this.#marks.length > agesKept) this.#history.forget(this.#marks.shift() as number, changesKept);
  }

  /** Ends every watch. With an error, watchers throw it after their queued events. */
  cut(error?: Error): void {
    for (const watcher of [...this.#watchers]) watcher.end(error);
  }
}

/** Returns what a watch of the storage asks of the cache. */
export function cacheWatchOf(options: WatchOptions): CacheWatch {
  const { namespace = '', field, bookmarks = false, onOpen, fromRevision, initialEvents = false } = options;
  const after = fromRevision === 0 || initialEvents ? undefined : fromRevision;
  return { namespace, field, bookmarks, onOpen, after, initialEventsEnd: initialEvents };
}
