import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { EtcdError } from '../../etcd/client/errors.ts';
import type { TxnOperation } from '../../etcd/client/requests.ts';
import type { KeyValue, TxnResult } from '../../etcd/client/responses.ts';
import type { KeyReader } from './key-reader.ts';
import { LeasePool } from './lease-pool.ts';
import { sameContent } from './keys.ts';
import { etcdKeyOf, readStored, type StoreContext } from './store-context.ts';
import { withStorageErrors, toStorageError } from './store-errors.ts';
import { StorageError, type ObjectKey, type StorageResource, type Stored } from './storage.ts';
import { StoredObject } from './stored-object.ts';
import { UnreadableValueError } from './unreadable.ts';

export interface StoreWriteOptions {
  readonly ttlSeconds?: number;
  readonly rewrites?: () => boolean;
}

/** The state that a write is based on: just read from etcd, or cached and possibly outdated. */
interface Base {
  readonly stored: Stored | undefined;
  readonly fresh: boolean;
  /** The stored value has an older encoding: an update that changes nothing rewrites it. */
  readonly stale: boolean;
}

type Change = (current: Stored | undefined) => JsonObject | Promise<JsonObject>;

/** Limit of retries of one write that keeps losing to other writers; upstream has none. */
const attemptsMax = 1000;

/**
 * Every write is one transaction that succeeds only if the key still has the revision that the write is based on. A
 * write starts from the cached object, which saves a read; if that was outdated, the transaction fails and returns the
 * current one. A write is never rejected because of an outdated object.
 *
 * When an etcd member fails during a write, the outcome is unknown. The transaction is then repeated under the same
 * condition, so it cannot take effect twice. If the repetition fails, the first attempt may have succeeded: a create
 * recognizes its object by the uid, an update by its content. In all other cases the write fails as unavailable, as
 * upstream does.
 */
export class EtcdWriter {
  readonly #context: StoreContext;
  readonly #reader: KeyReader;
  readonly #leases: LeasePool;
  readonly #cached: (resource: StorageResource, key: ObjectKey) => Stored | undefined;
  constructor(
    context: StoreContext,
    reader: KeyReader,
    cached: (resource: StorageResource, key: ObjectKey) => Stored | undefined,
  ) {
    this.#context = context;
    this.#reader = reader;
    this.#leases = new LeasePool(context.client, context.clock);
    this.#cached = cached;
  }

  async prolong(ttlSeconds: number): Promise<boolean> {
    return withStorageErrors(this.#leases.renew(ttlSeconds));
  }

  async create(
    resource: StorageResource,
    key: ObjectKey,
    object: JsonObject,
    options: StoreWriteOptions = {},
  ): Promise<Stored> {
    const result = await this.#put(resource, key, undefined, object, options);
    if (result.stored !== undefined) return result.stored;
    throw new StorageError('exists', `key exists: ${etcdKeyOf(this.#context, resource, key)}`);
  }

  async update(
    resource: StorageResource,
    key: ObjectKey,
    change: Change,
    options: StoreWriteOptions = {},
  ): Promise<Stored> {
    let base = this.#cachedBase(resource, key) ?? (await this.#read(resource, key));
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      let next: JsonObject;
      try {
        next = await change(base.stored);
      } catch (err) {
        if (base.fresh) throw err;
        base = await this.#read(resource, key);
        continue;
      }
      if (base.stored !== undefined && sameContent(next, base.stored.object) && options.rewrites?.() !== true) {
        if (!base.fresh) {
          const now = await this.#read(resource, key);
          if (now.stored?.revision === base.stored.revision && !now.stale) return now.stored;
          base = now;
          continue;
        }
        if (!base.stale) return base.stored;
      }
      const result = await this.#put(resource, key, base.stored, next, options);
      if (result.stored !== undefined) return result.stored;
      base = result.found;
    }
    throw new StorageError(
      'unavailable',
      `${etcdKeyOf(this.#context, resource, key)} changed ${attemptsMax} times while it was being updated`,
    );
  }

  async delete(
    resource: StorageResource,
    key: ObjectKey,
    check?: (current: Stored) => void | Promise<void>,
  ): Promise<Stored> {
    const etcdKey = etcdKeyOf(this.#context, resource, key);
    let base = this.#cachedBase(resource, key) ?? (await this.#read(resource, key));
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      const { stored } = base;
      if (stored === undefined) throw new StorageError('notFound', `key not found: ${etcdKey}`);
      try {
        await check?.(stored);
      } catch (err) {
        if (base.fresh) throw err;
        base = await this.#read(resource, key);
        continue;
      }
      const { result, ambiguousError } = await this.#commit(etcdKey, stored.revision, { kind: 'delete', key: etcdKey });
      if (result.succeeded) return new StoredObject(key, stored.object, result.revision);
      if (ambiguousError !== undefined) throw ambiguousError;
      base = await this.#asBase(resource, result.found[0]);
    }
    throw new StorageError('unavailable', `${etcdKey} changed ${attemptsMax} times while it was being deleted`);
  }

  async deleteUnreadable(resource: StorageResource, key: ObjectKey, dryRun: boolean): Promise<boolean> {
    const etcdKey = etcdKeyOf(this.#context, resource, key);
    let item = await withStorageErrors(this.#reader.read(etcdKey));
    for (let attempt = 1; attempt <= attemptsMax; attempt++) {
      if (item === undefined || (await this.#isReadable(resource, item))) return false;
      if (dryRun) return true;
      const { result, ambiguousError } = await this.#commit(etcdKey, item.modRevision, {
        kind: 'delete',
        key: etcdKey,
      });
      if (result.succeeded) return true;
      if (ambiguousError !== undefined) throw ambiguousError;
      item = result.found[0];
    }
    throw new StorageError('unavailable', `${etcdKey} changed ${attemptsMax} times while it was being deleted`);
  }

  async #isReadable(resource: StorageResource, item: KeyValue): Promise<boolean> {
    try {
      await this.#asBase(resource, item);
      return true;
    } catch (err) {
      if (err instanceof UnreadableValueError) return false;
      throw err;
    }
  }

  /** Returns `stored` when the write succeeded; otherwise `found` is the current state. */
  async #put(
    resource: StorageResource,
    key: ObjectKey,
    expected: Stored | undefined,
    object: JsonObject,
    options: StoreWriteOptions,
  ): Promise<{ readonly stored?: Stored; readonly found: Base }> {
    const etcdKey = etcdKeyOf(this.#context, resource, key);
    const keysFetched = this.#context.codec.readyToWrite?.(resource);
    if (keysFetched !== undefined) await keysFetched;
    const value = this.#context.codec.encode(resource, etcdKey, object);
    const lease =
      options.ttlSeconds === undefined ? undefined : await withStorageErrors(this.#leases.lease(options.ttlSeconds));
    let outcome;
    try {
      outcome = await this.#commit(etcdKey, expected?.revision ?? 0, { kind: 'put', key: etcdKey, value, lease });
    } catch (err) {
      if (options.ttlSeconds !== undefined) this.#leases.forget(options.ttlSeconds);
      throw err;
    }
    const { result, ambiguousError } = outcome;
    if (result.succeeded) {
      // The write's watch event usually reaches the cache before the response does. Reuse that object to share its
      // JSON.
      const cached = this.#cached(resource, key);
      if (cached?.revision === result.revision) return { stored: cached, found: absent };
      // Decodes the written value instead of returning the argument: encoding drops undefined fields, and readers see
      // the decoded form.
      const item = { key: etcdKey, value, modRevision: result.revision, version: 0 };
      return { stored: this.#stored(resource, item) as Stored, found: absent };
    }
    const found = await this.#asBase(resource, result.found[0]);
    if (ambiguousError === undefined) return { found };
    const { stored } = found;
    if (
      stored !== undefined &&
      (expected === undefined ? isSame(object, stored.object) : sameContent(object, stored.object))
    )
      return { stored, found };
    throw ambiguousError;
  }

  /**
   * Runs the transaction and repeats it while its outcome is unknown. `ambiguousError` is set when an earlier attempt
   * may have succeeded.
   */
  async #commit(
    key: string,
    revision: number,
    success: TxnOperation,
  ): Promise<{ readonly result: TxnResult; readonly ambiguousError: unknown }> {
    let ambiguousError: EtcdError | undefined;
    const untilMs = this.#context.clock.monotonicMs() + commitTimeoutMs;
    for (;;) {
      try {
        const timeoutMs = Math.max(1, Math.min(attemptTimeoutMs, untilMs - this.#context.clock.monotonicMs()));
        const result = await this.#context.client.txn(
          {
            compare: [{ key, target: 'modRevision', equals: revision }],
            success: [success],
            failure: [{ kind: 'get', key }],
          },
          { timeoutMs },
        );
        return { result, ambiguousError: ambiguousError === undefined ? undefined : toStorageError(ambiguousError) };
      } catch (err) {
        if (
          !(err instanceof EtcdError) ||
          !err.ambiguous ||
          !err.transient ||
          this.#context.clock.monotonicMs() >= untilMs
        )
          return withStorageErrors(Promise.reject(err as Error));
        ambiguousError ??= err;
      }
    }
  }

  #cachedBase(resource: StorageResource, key: ObjectKey): Base | undefined {
    const stored = this.#cached(resource, key);
    return stored === undefined ? undefined : { stored, fresh: false, stale: false };
  }

  async #read(resource: StorageResource, key: ObjectKey): Promise<Base> {
    return this.#asBase(resource, await withStorageErrors(this.#reader.read(etcdKeyOf(this.#context, resource, key))));
  }

  async #asBase(resource: StorageResource, item: KeyValue | undefined): Promise<Base> {
    if (item === undefined) return absent;
    const { codec } = this.#context;
    await codec.readyToRead?.(resource, [item.value]);
    return {
      stored: this.#stored(resource, item),
      fresh: true,
      stale: codec.isStale?.(resource, item.key, item.value) ?? false,
    };
  }

  #stored(resource: StorageResource, item: KeyValue | undefined): Stored | undefined {
    return item === undefined ? undefined : readStored(this.#context, resource, item);
  }
}

const absent: Base = { stored: undefined, fresh: true, stale: false };
const commitTimeoutMs = 10_000;
/** After this time the client tries another member. */
const attemptTimeoutMs = 3_000;

/** Reports whether both are states of the same object. */
function isSame(object: JsonObject, found: JsonObject): boolean {
  return uidOf(object) !== undefined && uidOf(found) === uidOf(object);
}

function uidOf(object: JsonObject): string | undefined {
  const metadata = object['metadata'];
  const uid = isJsonObject(metadata) ? metadata['uid'] : undefined;
  return typeof uid === 'string' && uid !== '' ? uid : undefined;
}
