import type { Store } from './store.ts';
import { inRange, type Key, type KeyRange, type Version } from './types.ts';

/** Limit of events in one delivery while a watcher catches up. Revisions are never split, so it may be exceeded. */
const catchUpEventsMax = 1000;
/** The same limit in bytes of keys and values. */
const catchUpBytesMax = 1024 * 1024;
/** Limit of changes scanned in one call of `catchUp`, so that the event loop stays responsive. */
const catchUpScanMax = 20_000;

export interface WatchEvent {
  readonly version: Version;
  /** The replaced version, if it was requested and is not compacted. */
  readonly previous?: Version;
}

/** Receives the events of a watcher. */
export interface WatchSink {
  /**
   * Takes all events up to `revision`. Returns false when the sink is full and took nothing; the hub then retries them
   * in `catchUp`.
   */
  deliver(revision: number, events: readonly WatchEvent[]): boolean;
  /** Returns false when `deliver` would reject, which saves the search for events. Absent means true. */
  ready?(): boolean;
  /** Called when revisions that the watcher still needed are compacted. The watcher has been removed. */
  compacted(compactRevision: number): void;
}

export interface WatchOptions extends KeyRange {
  /** The first revision to deliver; 0 for future changes only. It may be a future revision. */
  readonly startRevision: number;
  readonly withPrevious: boolean;
  readonly noPut: boolean;
  readonly noDelete: boolean;
}

export interface Watcher {
  readonly options: WatchOptions;
  readonly sink: WatchSink;
  /** The next revision to deliver. */
  next: number;
  /**
   * `synced`: gets each commit at once. `behind`: reads older revisions from the log first. `removed`: gets nothing any
   * more.
   */
  state: 'synced' | 'behind' | 'removed';
}

/**
 * Distributes changes to watchers. A synced watcher gets every commit at once. One that starts in the past, or whose
 * sink is full, is behind and catches up from the log without delaying others.
 *
 *   watch(start <= now) -> behind --catchUp--> synced --(sink full)--> behind
 *                             \--(needs compacted revisions)--> removed, sink.compacted
 *
 * Every watcher gets complete revisions, in order, each once, without gaps.
 */
export class WatchHub {
  readonly #store: Store;
  readonly #byKey = new Map<Key, Set<Watcher>>();
  /** Synced watchers grouped by range, so that a thousand on one prefix need one comparison. */
  readonly #byRange = new Map<string, { readonly range: KeyRange; readonly watchers: Set<Watcher> }>();
  readonly #behind = new Set<Watcher>();

  constructor(store: Store) {
    this.#store = store;
  }
  get behindCount(): number {
    return this.#behind.size;
  }
  watch(options: WatchOptions, sink: WatchSink): Watcher {
    const { revision } = this.#store;
    const live = options.startRevision === 0 || options.startRevision > revision;
    const watcher: Watcher = {
      options,
      sink,
      next: live ? Math.max(options.startRevision, revision + 1) : options.startRevision,
      state: 'behind',
    };
    if (live) this.#join(watcher);
    else this.#behind.add(watcher);
    return watcher;
  }
  remove(watcher: Watcher): void {
    this.#leave(watcher);
    watcher.state = 'removed';
  }
  /** The store's commit listener. */
  commit(revision: number, versions: readonly Version[]): void {
    const [only] = versions;
    if (only !== undefined && versions.length === 1) {
      // The common case. All watchers share one event list, and therefore its encoding.
      const plain = [{ version: only }];
      let withPrevious: readonly WatchEvent[] | undefined;
      this.#eachWatcher(only, (watcher) => {
        const events = watcher.options.withPrevious ? (withPrevious ??= this.#events(watcher, versions)) : plain;
        this.#offer(watcher, revision, events);
      });
      return;
    }
    const batches = new Map<Watcher, Version[]>();
    for (const version of versions)
      this.#eachWatcher(version, (watcher) => {
        const batch = batches.get(watcher);
        if (batch === undefined) batches.set(watcher, [version]);
        else batch.push(version);
      });
    for (const [watcher, batch] of batches) this.#offer(watcher, revision, this.#events(watcher, batch));
  }
  #eachWatcher(version: Version, visit: (watcher: Watcher) => void): void {
    const offer = (watcher: Watcher): void => {
      if (version.modRevision >= watcher.next && wanted(watcher.options, version)) visit(watcher);
    };
    this.#byKey.get(version.key)?.forEach(offer);
    for (const { range, watchers } of this.#byRange.values()) if (inRange(range, version.key)) watchers.forEach(offer);
  }
  #offer(watcher: Watcher, revision: number, events: readonly WatchEvent[]): void {
    if (watcher.state !== 'synced') return;
    if (watcher.sink.deliver(revision, events)) watcher.next = revision + 1;
    else this.#fallBehind(watcher, revision);
  }
  /**
   * Delivers missed events to watchers that are behind. Returns true when it should be called again at once; watchers
   * with a full sink do not count.
   */
  catchUp(): boolean {
    let scanned = 0;
    for (const watcher of [...this.#behind]) {
      if (scanned >= catchUpScanMax) return true;
      scanned += this.#advance(watcher);
    }
    return scanned >= catchUpScanMax;
  }
  /**
   * Handles the replacement of the store's state by a snapshot; `revision` is that of the old state. The changes in
   * between were not committed here, so all watchers must read them from the log, or learn that they are compacted.
   */
  jumped(revision: number): void {
    const synced = [...this.#byKey.values(), ...[...this.#byRange.values()].map(({ watchers }) => watchers)].flatMap(
      (watchers) => [...watchers],
    );
    for (const watcher of synced) this.#fallBehind(watcher, Math.max(watcher.next, revision + 1));
  }
  /**
   * Delivers missed events to one watcher whose sink has capacity again. Returns true when it should be called again
   * immediately.
   */
  resume(watcher: Watcher): boolean {
    return watcher.state === 'behind' && this.#advance(watcher) >= catchUpScanMax;
  }

  #advance(watcher: Watcher): number {
    let scanned = 0;
    while (watcher.state === 'behind') {
      if (watcher.next < this.#store.compactRevision) {
        this.remove(watcher);
        watcher.sink.compacted(this.#store.compactRevision);
        break;
      }
      if (watcher.sink.ready?.() === false || scanned >= catchUpScanMax) break;
      const batch = this.#nextBatch(watcher);
      scanned += batch.scanned;
      if (batch.versions.length > 0 && !watcher.sink.deliver(batch.upTo, this.#events(watcher, batch.versions))) break;
      // A watcher that waits for a future revision keeps its `next`.
      watcher.next = Math.max(watcher.next, batch.upTo + 1);
      if (batch.upTo >= this.#store.revision) this.#join(watcher);
    }
    return scanned;
  }
  #nextBatch(watcher: Watcher): { readonly versions: Version[]; readonly upTo: number; readonly scanned: number } {
    const versions: Version[] = [];
    let scanned = 0;
    let bytes = 0;
    let last = watcher.next - 1;
    for (const version of this.#store.log.from(watcher.next)) {
      if (
        version.modRevision !== last &&
        (versions.length >= catchUpEventsMax || bytes >= catchUpBytesMax || scanned >= catchUpScanMax)
      )
        return { versions, upTo: last, scanned };
      scanned++;
      last = version.modRevision;
      if (inRange(watcher.options, version.key) && wanted(watcher.options, version)) {
        versions.push(version);
        bytes += version.key.length + version.value.length;
      }
    }
    return { versions, upTo: this.#store.revision, scanned };
  }
  #events(watcher: Watcher, versions: readonly Version[]): WatchEvent[] {
    if (!watcher.options.withPrevious) return versions.map((version) => ({ version }));
    return versions.map((version) => {
      const previous = this.#store.previous(version);
      return previous === undefined ? { version } : { version, previous };
    });
  }
  #fallBehind(watcher: Watcher, next: number): void {
    this.#leave(watcher);
    watcher.next = next;
    watcher.state = 'behind';
    this.#behind.add(watcher);
  }
  #join(watcher: Watcher): void {
    this.#behind.delete(watcher);
    watcher.state = 'synced';
    const { options } = watcher;
    if (options.end === undefined) {
      const known = this.#byKey.get(options.key);
      if (known === undefined) this.#byKey.set(options.key, new Set([watcher]));
      else known.add(watcher);
      return;
    }
    const name = rangeName(options);
    const known = this.#byRange.get(name);
    if (known === undefined)
      this.#byRange.set(name, { range: { key: options.key, end: options.end }, watchers: new Set([watcher]) });
    else known.watchers.add(watcher);
  }
  #leave(watcher: Watcher): void {
    this.#behind.delete(watcher);
    const { options } = watcher;
    if (options.end === undefined) {
      const known = this.#byKey.get(options.key);
      if (known?.delete(watcher) && known.size === 0) this.#byKey.delete(options.key);
      return;
    }
    const name = rangeName(options);
    const known = this.#byRange.get(name);
    if (known?.watchers.delete(watcher) && known.watchers.size === 0) this.#byRange.delete(name);
  }
}

function rangeName(range: KeyRange): string {
  return `${range.key.length}:${range.key}${range.end ?? ''}`;
}

function wanted(options: WatchOptions, version: Version): boolean {
  return version.version === 0 ? !options.noDelete : !options.noPut;
}
