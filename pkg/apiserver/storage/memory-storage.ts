import type { Clock, Timer } from '../../base/clock.ts';
import { deepFreeze, type JsonObject } from '../../base/json.ts';
import { frozenCopy } from './frozen-copy.ts';
import { sameContent, storeKey, withoutRevision } from './keys.ts';
import { cacheWatchOf, defaultCacheLimits, ResourceCache, type CacheLimits } from './resource-cache.ts';
import { StoredObject } from './stored-object.ts';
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
  type UpdateOptions,
} from './storage.ts';

export interface MemoryStorageOptions {
  /** Required only for objects with a time to live. */
  readonly clock?: Clock;
  readonly limits?: Partial<CacheLimits>;
  /** Revisions continue after this one, which clients of an earlier instance may have seen. Default: 1. */
  readonly after?: number | undefined;
}

/** The objects of a MemoryStorage at one moment, without those that have a time to live. Never changes. */
export type MemorySnapshot = ReadonlyMap<string, { readonly resource: StorageResource; readonly items: SnapshotItems }>;
type SnapshotItems = ReadonlyMap<string, { readonly key: ObjectKey; readonly object: JsonObject }>;

/** The history limit per resource. It replaces etcd's history, so it is larger than a cache's. */
export const memoryHistoryBytesMax = 64 * 1024 * 1024;

/**
 * Implements Storage in memory, for tests and the simulator: one revision counter for all resources, and history until
 * it is compacted. Stored objects are deep-frozen, so that code that mutates one fails at once.
 */
export class MemoryStorage implements Storage {
  readonly #clock: Clock | undefined;
  readonly #limits: CacheLimits;
  readonly #caches = new Map<string, ResourceCache>();
  readonly #resources = new Map<string, StorageResource>();
  readonly #expiries = new Map<string, Timer>();
  /** Maps restored objects to their snapshot originals, so that `restore` need not compare them again. */
  readonly #restored = new WeakMap<JsonObject, JsonObject>();
  #revision: number;
  #compacted = 0;
  /** While it is set, every call fails with it. */
  #failure: string | undefined;
  constructor(options: MemoryStorageOptions = {}) {
    this.#clock = options.clock;
    this.#revision = options.after ?? 1;
    this.#limits = {
      ...defaultCacheLimits,
      historyEventsMax: 100_000,
      historyBytesMax: memoryHistoryBytesMax,
      historyGrowthMax: 1,
      ...options.limits,
    };
  }

  #cache(resource: StorageResource): ResourceCache {
    let cache = this.#caches.get(resource.prefix);
    if (cache === undefined) {
      cache = new ResourceCache(this.#limits);
      cache.reset([], 0);
      this.#caches.set(resource.prefix, cache);
      this.#resources.set(resource.prefix, resource);
    }
    cache.progress(this.#revision);
    return cache;
  }

  #checkAvailable(): void {
    if (this.#failure !== undefined) throw new StorageError('unavailable', this.#failure);
  }

  #notNewer(revision: number | undefined): void {
    if (revision !== undefined && revision > this.#revision)
      throw new StorageError('tooNew', `Too large resource version: ${revision}, current: ${this.#revision}`);
  }

  async get(
    resource: StorageResource,
    key: ObjectKey,
    options: { readonly match?: 'latest' | 'any' | 'notOlderThan'; readonly revision?: number } = {},
  ): Promise<Stored | undefined> {
    this.#checkAvailable();
    if (options.match === 'notOlderThan') this.#notNewer(options.revision);
    return this.#cache(resource).get(key);
  }

  async list(resource: StorageResource, options: ListOptions): Promise<ListResult> {
    this.#checkAvailable();
    if (options.match === 'notOlderThan' || options.match === 'exact') this.#notNewer(options.revision);
    const revision = options.match === 'exact' ? options.revision : undefined;
    const result =
      revision !== undefined && revision < this.#compacted ? undefined : this.#cache(resource).list(options, revision);
    if (result === undefined)
      throw new StorageError('compacted', 'etcdserver: mvcc: required revision has been compacted');
    return result;
  }

  async create(
    resource: StorageResource,
    key: ObjectKey,
    object: JsonObject,
    options: { readonly ttlSeconds?: number } = {},
  ): Promise<Stored> {
    const copied = frozenCopy(object);
    const copy = copied instanceof Promise ? await copied : copied;
    this.#checkAvailable();
    if (this.#cache(resource).get(key) !== undefined)
      throw new StorageError('exists', `key exists: ${storeKey(resource, key)}`);
    return this.#put(resource, key, copy, options.ttlSeconds);
  }

  async update(
    resource: StorageResource,
    key: ObjectKey,
    change: (current: Stored | undefined) => JsonObject | Promise<JsonObject>,
    options: UpdateOptions = {},
  ): Promise<Stored> {
    for (;;) {
      this.#checkAvailable();
      const current = this.#cache(resource).get(key);
      const next = await change(current);
      if (current !== undefined && sameContent(next, current.object) && options.rewrites?.() !== true) return current;
      const copied = frozenCopy(next, current?.object);
      const copy = copied instanceof Promise ? await copied : copied;
      if (this.#cache(resource).get(key)?.revision === current?.revision)
        return this.#put(resource, key, copy, options.ttlSeconds);
    }
  }

  /** There are no leases. */
  prolong(): Promise<boolean> {
    return Promise.resolve(false);
  }

  async delete(
    resource: StorageResource,
    key: ObjectKey,
    check?: (current: Stored) => void | Promise<void>,
  ): Promise<Stored> {
    for (;;) {
      this.#checkAvailable();
      const current = this.#cache(resource).get(key);
      if (current === undefined) throw new StorageError('notFound', `key not found: ${storeKey(resource, key)}`);
      await check?.(current);
      if (this.#cache(resource).get(key)?.revision === current.revision) return this.#remove(resource, key);
    }
  }

  async *watch(resource: StorageResource, options: WatchOptions): AsyncGenerator<StorageEvent, void, undefined> {
    this.#checkAvailable();
    if (options.initialEvents === true) this.#notNewer(options.fromRevision);
    yield* this.#cache(resource).watch(cacheWatchOf(options), options.signal);
  }

  async release({ prefix }: StorageResource): Promise<void> {
    // The cache is also the backing store here, so only end its watches.
    this.#caches.get(prefix)?.cut();
  }

  async currentRevision(): Promise<number> {
    this.#checkAvailable();
    return this.#revision;
  }

  async health(): Promise<string | undefined> {
    return this.#failure;
  }

  /** All objects, or those of some resources, such as "jobs.batch". */
  snapshot(only?: readonly string[]): MemorySnapshot {
    const resources = [...this.#resources].filter(([, { name }]) => only?.includes(name) ?? true);
    return new Map(
      resources.map(([prefix, resource]) => {
        const items = (this.#cache(resource).list({})?.items ?? [])
          .map(({ key, object }) => {
            const restored = this.#restored.get(object) ?? withoutRevision(object);
            return [storeKey(resource, key), { key, object: restored }] as const;
          })
          .filter(([text]) => !this.#expiries.has(text));
        return [prefix, { resource, items: new Map(items) }];
      }),
    );
  }

  /**
   * Brings the objects of the snapshot back, in new revisions: watchers see each difference as a change. Objects that are
   * not in it are deleted.
   */
  restore(snapshot: MemorySnapshot): void {
    for (const resource of new Set([
      ...this.#resources.values(),
      ...[...snapshot.values()].map((row) => row.resource),
    ])) {
      const wanted: SnapshotItems = snapshot.get(resource.prefix)?.items ?? new Map();
      const cache = this.#cache(resource);
      for (const { key } of cache.list({})?.items ?? [])
        if (!wanted.has(storeKey(resource, key))) this.#remove(resource, key);
      for (const { key, object } of wanted.values()) {
        const current = cache.get(key);
        if (
          current !== undefined &&
          (this.#restored.get(current.object) === object || sameContent(object, current.object))
        )
          continue;
        cache.apply([{ key, object: deepFreeze(object), revision: ++this.#revision }]);
        const stored = cache.get(key) as Stored;
        this.#restored.set(deepFreeze(stored.object), withoutRevision(object));
      }
    }
  }

  /** Yields the stored objects of some resources, including those with a time to live. */
  *entries(
    isWanted: (resource: StorageResource) => boolean,
  ): Generator<{ readonly resource: StorageResource; readonly stored: Stored }> {
    for (const resource of [...this.#resources.values()].filter(isWanted)) {
      for (const stored of this.#cache(resource).list({})?.items ?? []) yield { resource, stored };
    }
  }

  /** Stores an object, or deletes it if `object` is undefined, whatever the key holds now. */
  overwrite(resource: StorageResource, key: ObjectKey, object: JsonObject | undefined): void {
    if (object !== undefined) this.#put(resource, key, deepFreeze(object), undefined);
    else if (this.#cache(resource).get(key) !== undefined) this.#remove(resource, key);
  }

  async counts(resources: readonly StorageResource[]): Promise<readonly number[]> {
    this.#checkAvailable();
    return resources.map(({ prefix }) => this.#caches.get(prefix)?.size ?? 0);
  }

  /** Drops history below `revision`. Lists at and watches from earlier revisions fail as compacted. */
  compact(revision = this.#revision): void {
    this.#compacted = revision;
    for (const cache of this.#caches.values()) cache.trim(revision - 1);
  }

  /** Sends a bookmark to every watcher that requested bookmarks. */
  sendBookmarks(): void {
    for (const cache of this.#caches.values()) {
      cache.progress(this.#revision);
      cache.sendBookmarks();
    }
  }

  /** While `cause` is set, every call throws `unavailable` with this text; open watches get no events. */
  fail(cause: string | undefined): void {
    this.#failure = cause;
  }

  /** Cancels the TTL timers, which would keep the process alive. */
  close(): void {
    for (const timer of this.#expiries.values()) timer.cancel();
    this.#expiries.clear();
  }

  /** Ends every watch, as a broken connection to etcd would. */
  cutWatches(error?: Error): void {
    for (const cache of this.#caches.values()) cache.cut(error);
  }

  #put(resource: StorageResource, key: ObjectKey, object: JsonObject, ttlSeconds: number | undefined): Stored {
    const cache = this.#cache(resource);
    cache.apply([{ key, object, revision: ++this.#revision }]);
    this.#expire(resource, key, ttlSeconds);
    const stored = cache.get(key) as Stored;
    deepFreeze(stored.object);
    return stored;
  }

  #remove(resource: StorageResource, key: ObjectKey): Stored {
    const cache = this.#cache(resource);
    const last = cache.get(key) as Stored;
    const revision = ++this.#revision;
    cache.apply([{ key, object: undefined, revision }]);
    this.#expire(resource, key, undefined);
    return new StoredObject(key, last.object, revision);
  }

  #expire(resource: StorageResource, key: ObjectKey, ttlSeconds: number | undefined): void {
    const text = storeKey(resource, key);
    this.#expiries.get(text)?.cancel();
    this.#expiries.delete(text);
    if (ttlSeconds === undefined) return;
    if (this.#clock === undefined) throw new Error('a MemoryStorage without a clock cannot keep a time to live');
    this.#expiries.set(
      text,
      this.#clock.after(ttlSeconds * 1000, () => {
        if (this.#cache(resource).get(key) !== undefined) this.#remove(resource, key);
      }),
    );
  }
}
