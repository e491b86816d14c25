import { setMaxListeners } from 'node:events';
import { linkSignal } from '../../base/signals.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { runCompactor } from './compactor.ts';
import { directList } from './direct-list.ts';
import { EtcdWriter, type StoreWriteOptions } from './etcd-writer.ts';
import { DeliveryPace } from './delivery-pace.ts';
import { Freshness } from './freshness.ts';
import { type CacheLimits, cacheWatchOf } from './resource-cache.ts';
import { KeyReader } from './key-reader.ts';
import { ResourceFeed } from './resource-feed.ts';
import { etcdKeyOf, prefixOf, readStored, type StoreContext } from './store-context.ts';
import { withStorageErrors } from './store-errors.ts';
import {
  StorageError,
  type ListOptions,
  type ListResult,
  type ObjectKey,
  type Storage,
  type StorageEvent,
  type StorageResource,
  type Stored,
  type WatchOptions,
} from './storage.ts';
import { createAll, operationsMax } from './create-all.ts';

export interface EtcdStorageOptions {
  readonly limits: CacheLimits;
  /** 0: another server compacts. */
  readonly compactionIntervalMs: number;
  readonly bookmarkIntervalMs: number;
}

/** How long a read waits for a cache that is behind etcd; the limit of upstream. */
const freshTimeoutMs = 3_000;
const loadTimeoutMs = 10_000;
const healthTimeoutMs = 2_000;
/**
 * Changes are kept for three to four of these intervals, which is longer than the interval between bookmarks: a client
 * that resumes from its last bookmark finds its history.
 */
const agingIntervalMs = 25_000;
/** Delay between the progress request and the bookmarks, so that the response can arrive. */
const progressPauseMs = 500;

/** The storage of an API server: etcd, with a watch cache for every resource that has been used. */
export class EtcdStorage implements Storage {
  readonly #context: StoreContext;
  readonly #pace: DeliveryPace;
  readonly #options: EtcdStorageOptions;
  readonly #feeds = new Map<string, ResourceFeed>();
  readonly #feedLinks = new Map<string, ReturnType<typeof linkSignal>>();
  readonly #reader: KeyReader;
  readonly #writer: EtcdWriter;
  readonly #freshness: Freshness;
  readonly #stop = new AbortController();
  readonly #compactor: Promise<void>;
  #compacted = 0;
  #closed: Promise<void> | undefined;
  #bookmarkTimer: { cancel(): void } | undefined;
  #agingTimer: { cancel(): void } | undefined;
  constructor(context: StoreContext, options: EtcdStorageOptions) {
    this.#context = context;
    this.#pace = new DeliveryPace(context.clock);
    this.#options = options;
    // One listener per resource: more than Node's warning threshold, but not a leak.
    setMaxListeners(0, this.#stop.signal);
    this.#reader = new KeyReader(context.client);
    this.#writer = new EtcdWriter(context, this.#reader, (resource, key) =>
      this.#feeds.get(resource.prefix)?.cache.get(key),
    );
    this.#freshness = new Freshness(context);
    this.#compactor =
      options.compactionIntervalMs === 0
        ? Promise.resolve()
        : runCompactor(
            context,
            options.compactionIntervalMs,
            (revision) => this.#noteCompacted(revision),
            this.#stop.signal,
          );
    this.#scheduleBookmarks();
    this.#scheduleAging();
  }

  /** Returns the cache of the resource, which is created on first use. */
  #feed(resource: StorageResource): ResourceFeed {
    let feed = this.#feeds.get(resource.prefix);
    if (feed === undefined) {
      const link = linkSignal(this.#stop.signal);
      feed = new ResourceFeed(this.#context, resource, this.#options.limits, this.#pace, link.signal);
      this.#feeds.set(resource.prefix, feed);
      this.#feedLinks.set(resource.prefix, link);
    }
    return feed;
  }

  async #loaded(resource: StorageResource, signal?: AbortSignal): Promise<ResourceFeed> {
    const feed = this.#feed(resource);
    if (feed.cache.ready) return feed;
    if (feed.failure?.code === 'corrupt') throw feed.failure;
    const link = linkSignal(signal);
    const giveUp = (): void => link.abort(new Error('the cache did not load'));
    const timer = this.#context.clock.after(loadTimeoutMs, giveUp);
    feed.onCorrupt.add(giveUp);
    const ready = await feed.cache.waitFor(0, link.signal);
    feed.onCorrupt.delete(giveUp);
    timer.cancel();
    link.unlink();
    if (ready) return feed;
    throw feed.failure ?? new StorageError('unavailable', `the cache of ${resource.name} is not loaded yet`);
  }

  async get(
    resource: StorageResource,
    key: ObjectKey,
    options: {
      readonly match?: 'latest' | 'any' | 'notOlderThan';
      readonly revision?: number;
      readonly signal?: AbortSignal;
    } = {},
  ): Promise<Stored | undefined> {
    const { match = 'latest', revision = 0, signal } = options;
    if (match !== 'latest') {
      const known = this.#feed(resource);
      const feed = known.cache.ready ? known : await this.#loaded(resource, signal);
      if (match === 'notOlderThan') await this.#notOlderThan(feed, revision, signal);
      return feed.cache.get(key);
    }
    const item = await withStorageErrors(this.#reader.read(etcdKeyOf(this.#context, resource, key)));
    if (item === undefined) return undefined;
    const cached = this.#feeds.get(resource.prefix)?.cache.get(key);
    if (cached?.revision === item.modRevision) return cached;
    await this.#context.codec.readyToRead?.(resource, [item.value]);
    return readStored(this.#context, resource, item);
  }

  async list(resource: StorageResource, options: ListOptions): Promise<ListResult> {
    if (options.bypassesCache === true) return directList(this.#context, resource, options, undefined);
    if (options.match === 'exact') return this.#exactList(resource, options);
    const feed = await this.#loaded(resource, options.signal);
    if (options.match === 'notOlderThan') await this.#notOlderThan(feed, options.revision ?? 0, options.signal);
    if (options.match === 'latest' && !(await this.#freshness.latest(feed, freshTimeoutMs, options.signal)))
      return directList(this.#context, resource, options, feed.cache);
    return feed.cache.list(options) as ListResult;
  }

  async #exactList(resource: StorageResource, options: ListOptions): Promise<ListResult> {
    const { revision = 0 } = options;
    const feed = this.#feeds.get(resource.prefix);
    const cache = feed?.cache;
    if (feed !== undefined && cache?.ready === true && revision > cache.revision)
      await this.#notOlderThan(feed, revision, options.signal);
    if (cache?.ready === true && revision >= this.#compacted && revision <= cache.revision) {
      const result = cache.list(options, revision);
      if (result !== undefined) return result;
    }
    return directList(this.#context, resource, options, cache);
  }

  async #notOlderThan(feed: ResourceFeed, revision: number, signal: AbortSignal | undefined): Promise<void> {
    if (await this.#freshness.reached(feed, revision, freshTimeoutMs, signal)) return;
    throw new StorageError('tooNew', `Too large resource version: ${revision}, current: ${feed.cache.revision}`);
  }

  /** Loads the cache before the first write, so that a watch can start at the revision of that write. */
  #whenWarm<T>(resource: StorageResource, write: () => Promise<T>): Promise<T> {
    return this.#feed(resource).cache.ready ? write() : this.#loaded(resource).then(write, write);
  }

  create(resource: StorageResource, key: ObjectKey, object: JsonObject, options?: StoreWriteOptions): Promise<Stored> {
    return this.#whenWarm(resource, () => this.#writer.create(resource, key, object, options));
  }

  createAll(resource: StorageResource, items: readonly Pick<Stored, 'key' | 'object'>[]): Promise<boolean> {
    return this.#whenWarm(resource, () => createAll(this.#context, resource, items));
  }

  deleteUnreadable(resource: StorageResource, key: ObjectKey, dryRun: boolean): Promise<boolean> {
    return this.#writer.deleteUnreadable(resource, key, dryRun);
  }

  update(
    resource: StorageResource,
    key: ObjectKey,
    change: (current: Stored | undefined) => JsonObject | Promise<JsonObject>,
    options?: StoreWriteOptions,
  ): Promise<Stored> {
    return this.#whenWarm(resource, () => this.#writer.update(resource, key, change, options));
  }

  async prolong(ttlSeconds: number): Promise<boolean> {
    return this.#writer.prolong(ttlSeconds);
  }

  delete(
    resource: StorageResource,
    key: ObjectKey,
    check?: (current: Stored) => void | Promise<void>,
  ): Promise<Stored> {
    return this.#whenWarm(resource, () => this.#writer.delete(resource, key, check));
  }

  watch(resource: StorageResource, options: WatchOptions): AsyncIterable<StorageEvent> {
    return { [Symbol.asyncIterator]: () => openedLater(() => this.#open(resource, options)) };
  }

  /** Returns undefined when the signal has aborted. */
  async #open(
    resource: StorageResource,
    options: WatchOptions,
  ): Promise<AsyncIterator<StorageEvent, undefined> | undefined> {
    const { fromRevision, initialEvents = false, signal } = options;
    if (signal.aborted) return undefined;
    let feed: ResourceFeed;
    try {
      feed = await this.#loaded(resource, signal);
      if (fromRevision === undefined && !(await this.#freshness.latest(feed, freshTimeoutMs, signal)))
        throw new StorageError('unavailable', `the cache of ${resource.name} is behind etcd`);
      if (initialEvents && fromRevision !== undefined) await this.#notOlderThan(feed, fromRevision, signal);
    } catch (err) {
      if (signal.aborted) return undefined;
      throw err;
    }
    return feed.cache.watch(cacheWatchOf(options), signal);
  }

  async release({ prefix }: StorageResource): Promise<void> {
    const feed = this.#feeds.get(prefix);
    const link = this.#feedLinks.get(prefix);
    this.#feeds.delete(prefix);
    this.#feedLinks.delete(prefix);
    link?.abort(new Error('the resource was released'));
    link?.unlink();
    await feed?.done;
  }

  currentRevision(): Promise<number> {
    return this.#freshness.currentRevision();
  }

  sizeOf(resource: StorageResource): { readonly count: number; readonly averageBytes: number } | undefined {
    const feed = this.#feeds.get(resource.prefix);
    return feed?.cache.ready === true ? { count: feed.cache.size, averageBytes: feed.averageBytes } : undefined;
  }

  /** Counts cached resources locally and queries etcd for the rest, in calls of at most `operationsMax` operations. */
  async counts(resources: readonly StorageResource[]): Promise<readonly number[]> {
    const known = new Map<StorageResource, number>();
    const others: StorageResource[] = [];
    for (const resource of resources) {
      const size = this.sizeOf(resource);
      if (size === undefined) others.push(resource);
      else known.set(resource, size.count);
    }
    for (let from = 0; from < others.length; from += operationsMax) {
      const part = others.slice(from, from + operationsMax);
      const found = await this.#context.client.countKeys(
        part.map((resource) => `${prefixOf(this.#context, resource)}/`),
        { timeoutMs: healthTimeoutMs },
      );
      for (const [index, resource] of part.entries()) known.set(resource, found[index] ?? 0);
    }
    return resources.map((resource) => known.get(resource) ?? 0);
  }

  databaseBytes(): Promise<number> {
    return this.#context.client.databaseBytes({ timeoutMs: healthTimeoutMs });
  }

  async health(): Promise<string | undefined> {
    try {
      await this.#context.client.range({ key: '/registry/health' }, { timeoutMs: healthTimeoutMs });
      return undefined;
    } catch (err) {
      return err instanceof Error ? err.message : String(err);
    }
  }

  /** Compacts etcd now. Tests call this instead of waiting for the compactor. */
  async compact(revision: number): Promise<void> {
    await withStorageErrors(this.#context.client.compact(revision));
    this.#noteCompacted(revision);
  }

  #noteCompacted(revision: number): void {
    this.#compacted = Math.max(this.#compacted, revision);
  }

  #scheduleBookmarks(): void {
    const { clock, client } = this.#context;
    this.#bookmarkTimer = relaxed(clock).after(this.#options.bookmarkIntervalMs, () => {
      const wanting = [...this.#feeds.values()].filter((feed) => feed.cache.wantsBookmarks);
      if (wanting.length > 0) client.requestProgress();
      this.#bookmarkTimer = clock.after(progressPauseMs, () => {
        for (const feed of wanting) feed.cache.sendBookmarks();
        this.#scheduleBookmarks();
      });
    });
  }

  #scheduleAging(): void {
    this.#agingTimer = relaxed(this.#context.clock).after(agingIntervalMs, () => {
      for (const { cache } of this.#feeds.values()) cache.age();
      this.#scheduleAging();
    });
  }

  /** Ends every watch and all background work, then closes the connections. */
  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    this.#bookmarkTimer?.cancel();
    this.#agingTimer?.cancel();
    this.#stop.abort(new Error('the storage was closed'));
    await Promise.all([this.#compactor, ...[...this.#feeds.values()].map((feed) => feed.done)]);
    await this.#context.client.close();
  }
}

/**
 * Returns an iterator that is opened by the first `next`. Later calls delegate directly, because a generator would cost
 * two more promises per event and watcher.
 */
function openedLater<T>(open: () => Promise<AsyncIterator<T, undefined> | undefined>): AsyncIterator<T, undefined> {
  const end = { done: true, value: undefined } as const;
  let inner: AsyncIterator<T, undefined> | undefined;
  return {
    next: () => {
      if (inner !== undefined) return inner.next();
      return open().then((opened) => {
        inner = opened;
        return opened === undefined ? end : opened.next();
      });
    },
    return: () => inner?.return?.() ?? Promise.resolve(end),
  };
}
