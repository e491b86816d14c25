import { CodedError } from '../../base/errors.ts';
import type { JsonObject } from '../../base/json.ts';

/** Describes where the objects of one resource are stored, and in which version. */
export interface StorageResource {
  /** The resource with its group, for messages: pods, deployments.apps. */
  readonly name: string;
  /** /registry/pods, without the trailing slash. */
  readonly prefix: string;
  readonly group: string;
  readonly kind: string;
  readonly namespaced: boolean;
  /** The apiVersion of every stored object. */
  readonly storageVersion: string;
  /** Present when objects are converted between store and API: see VersionedStorage. Other storages ignore it. */
  readonly translator?: VersionTranslator;
}

/** Converts objects between the stored version and one served version. Never modifies its arguments. */
export interface VersionTranslator {
  /** A synchronous conversion; present when reading needs no conversion webhook. */
  readonly immediate?: (stored: JsonObject) => JsonObject;
  fromStored(objects: readonly JsonObject[]): Promise<readonly JsonObject[]>;
  toStored(object: JsonObject): Promise<JsonObject>;
}

export interface ObjectKey {
  /** '' for cluster-scoped objects. */
  readonly namespace: string;
  readonly name: string;
}

/**
 * One object at one revision. `object` contains metadata.resourceVersion, is in the stored version, and is never
 * mutated.
 */
export interface Stored {
  readonly key: ObjectKey;
  readonly object: JsonObject;
  /** The mod_revision in etcd. */
  readonly revision: number;
  /** The JSON text of `object`; lists and watches copy these bytes. */
  readonly json: Buffer;
  /** The same text, for the response to a write and its watch events. They are no sign that it will be read again. */
  readonly briefJson?: Buffer;
  /** Length of `json` if it is already encoded; 0 or absent when not. */
  readonly jsonBytes?: number;
  /**
   * Exists as long as this is the newest state of the object: a key for WeakMaps that cache values derived from it.
   * Absent for an old state, for which nothing should be cached.
   */
  readonly life?: object | undefined;
}

export type StorageEvent =
  /** `previous` is the state before a change or deletion. `stored` of a deletion has the revision of the deletion. */
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED'; readonly stored: Stored; readonly previous?: Stored }
  /**
   * All events up to `revision` have been sent. `initialEventsEnd` marks the end of the initial events
   * (sendInitialEvents).
   */
  | { readonly type: 'BOOKMARK'; readonly revision: number; readonly initialEventsEnd: boolean };

export interface ListOptions {
  /** '' or absent: all namespaces. */
  readonly namespace?: string;
  /**
   * latest: linearizable; notOlderThan: the cache, once it has reached `revision`; any: the cache as it is; exact: the
   * state at `revision`.
   */
  readonly match: 'latest' | 'any' | 'notOlderThan' | 'exact';
  readonly revision?: number;
  readonly limit?: number;
  /** Continue after this key (from `next`). */
  readonly after?: ObjectKey;
  readonly filter?: (object: JsonObject) => boolean;
  /** Set when `filter` matches only the object with this name, so that the others need not be read. */
  readonly name?: string;
  /** Set when `filter` matches only objects with this value, for the same reason. */
  readonly field?: WatchedField | undefined;
  /** Reads from etcd, because the cache cannot load while any object of the resource is unreadable. */
  readonly bypassesCache?: boolean;
  readonly signal?: AbortSignal;
}

export interface ListResult {
  /** Ordered by the bytes of their keys. */
  readonly items: readonly Stored[];
  readonly revision: number;
  /** Present when keys are left. With a filter, the next page may be empty. */
  readonly next?: ObjectKey;
  /** Present only without a filter. */
  readonly remaining?: number;
}

/** One value of a field. Watchers of the same field share the same function. */
export interface WatchedField {
  readonly of: (stored: Stored) => string;
  readonly value: string;
}

export interface WatchOptions {
  readonly namespace?: string;
  /** Changes of objects that neither have this value nor had it before can be left out. */
  readonly field?: WatchedField | undefined;
  /** Send events after this revision; undefined: start with a synthetic ADDED event for each existing object. */
  readonly fromRevision?: number;
  /**
   * Send the existing objects at `fromRevision` or later (throws tooNew), then a BOOKMARK with initialEventsEnd, then
   * events.
   */
  readonly initialEvents?: boolean;
  readonly bookmarks?: boolean;
  /**
   * Called when the watch is registered: every later change gives an event. Receives a function that queues a bookmark
   * in addition to the periodic ones.
   */
  readonly onOpen?: ((sendBookmark: () => void) => void) | undefined;
  readonly signal: AbortSignal;
}

/**
 * `conflict` is a failed precondition on uid or resourceVersion. The HTTP status of each code is in
 * contracts/status.ts.
 */
export type StorageErrorCode =
  'exists' | 'notFound' | 'conflict' | 'compacted' | 'tooNew' | 'tooLarge' | 'unavailable' | 'corrupt';

export class StorageError extends CodedError<StorageErrorCode> {
  override readonly name = 'StorageError';
}

export interface UpdateOptions {
  readonly ttlSeconds?: number;
  /** Called if the result of `change` equals the stored object. True writes it nevertheless. */
  readonly rewrites?: () => boolean;
}

/**
 * The interface to persistent storage. Writes are linearizable and go to etcd; reads are cached where `match` allows
 * it. Callbacks may run several times (optimistic concurrency) and must have no side effects.
 */
export interface Storage {
  get(
    resource: StorageResource,
    key: ObjectKey,
    options?: {
      readonly match?: 'latest' | 'any' | 'notOlderThan';
      readonly revision?: number;
      readonly signal?: AbortSignal;
    },
  ): Promise<Stored | undefined>;
  list(resource: StorageResource, options: ListOptions): Promise<ListResult>;
  /** Throws `exists`. */
  create(
    resource: StorageResource,
    key: ObjectKey,
    object: JsonObject,
    options?: { readonly ttlSeconds?: number },
  ): Promise<Stored>;
  /**
   * Creates objects that share revisions, with few writes. Returns false if that failed, for example because one exists.
   * Any of them may then be stored. A watch that breaks within a revision resumes after it, so use this only for the
   * first objects of a resource.
   */
  createAll?(resource: StorageResource, items: readonly Pick<Stored, 'key' | 'object'>[]): Promise<boolean>;
  /**
   * Reads the object, calls `change`, and writes the result if the object has not changed meanwhile; otherwise starts
   * again. Nothing is written when `change` returns its argument, or an object that differs only in resourceVersion.
   * `change` throws to cancel. `current` is undefined when the key is absent; then the returned object is created.
   */
  update(
    resource: StorageResource,
    key: ObjectKey,
    change: (current: Stored | undefined) => JsonObject | Promise<JsonObject>,
    options?: UpdateOptions,
  ): Promise<Stored>;
  /**
   * Renews the TTL of the objects last written with this `ttlSeconds`, without a write. Returns false if they must be
   * rewritten instead.
   */
  prolong(ttlSeconds: number): Promise<boolean>;
  /**
   * Deletes the object unless `check` throws. Returns the last state, with the revision of the deletion. Throws
   * notFound.
   */
  delete(resource: StorageResource, key: ObjectKey, check?: (current: Stored) => void | Promise<void>): Promise<Stored>;
  /**
   * Deletes a value that cannot be decrypted or decoded. Returns false if the key is absent or readable. A storage that
   * does not encode objects has no such values.
   */
  deleteUnreadable?(resource: StorageResource, key: ObjectKey, dryRun: boolean): Promise<boolean>;
  /**
   * Streams all events in order, without gaps. Throws `compacted` before the first event if `fromRevision` is no longer
   * available, and later when the consumer is too slow.
   */
  watch(resource: StorageResource, options: WatchOptions): AsyncIterable<StorageEvent>;
  /** Drops the cache of a resource that is no longer served, and ends its watches. A later use loads it again. */
  release(resource: StorageResource): Promise<void>;
  /** Returns the current revision, from a linearizable read. */
  currentRevision(): Promise<number>;
  /** Returns the size of the cached resource, for cost estimates; undefined while it is not cached. */
  sizeOf?(resource: StorageResource): { readonly count: number; readonly averageBytes: number } | undefined;
  /** Returns how many objects of each resource are stored, in the same order; for metrics. */
  counts?(resources: readonly StorageResource[]): Promise<readonly number[]>;
  /** Returns the database size in bytes, for metrics. */
  databaseBytes?(): Promise<number>;
  /** Returns undefined if etcd responds, otherwise the error. */
  health(): Promise<string | undefined>;
}
