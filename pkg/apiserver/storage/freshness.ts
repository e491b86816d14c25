import { prefixEnd } from '../../base/bytes.ts';
import { sleep } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';
import type { ResourceFeed } from './resource-feed.ts';
import { prefixOf, type StoreContext } from './store-context.ts';
import { withStorageErrors } from './store-errors.ts';

/**
 * A key that need not exist: a linearizable read of it returns the current revision, and proves that a quorum responds.
 */
const probeKey = '/registry/health';
/** Interval between progress requests while a read waits. */
const progressIntervalMs = 50;

/**
 * Reports whether a cache contains everything that was written before the call, which makes reads from the cache
 * linearizable.
 *
 * The current revision comes from a linearizable read. If the cache is behind it, either events are still on their way,
 * or nothing of this resource has changed. Members that support progress requests confirm the revision on the watch.
 * For other members the newest key of the prefix and the number of keys are read: if no key is newer than the cache and
 * the numbers are equal, the cache equals the store.
 */
export class Freshness {
  readonly #context: StoreContext;
  /** The etcd read in flight. It may have started before a new caller's write, so new callers wait for `#next`. */
  #inFlight: Promise<number> | undefined;
  #next: Promise<number> | undefined;
  constructor(context: StoreContext) {
    this.#context = context;
  }

  /**
   * Returns the etcd revision at some moment after the call. Calls that arrive while a probe is running share the next
   * one.
   */
  currentRevision(): Promise<number> {
    if (this.#inFlight === undefined) return this.#probe();
    this.#next ??= this.#inFlight
      .then(
        () => undefined,
        () => undefined,
      )
      .then(() => {
        this.#next = undefined;
        return this.#probe();
      });
    return this.#next;
  }

  #probe(): Promise<number> {
    const probe = withStorageErrors(this.#context.client.range({ key: probeKey, countOnly: true })).then(
      ({ revision }) => revision,
    );
    this.#inFlight = probe;
    const clear = (): void => {
      if (this.#inFlight === probe) this.#inFlight = undefined;
    };
    probe.then(clear, clear);
    return probe;
  }

  /** Resolves to true once the cache contains everything written before the call, and to false after `timeoutMs`. */
  async latest(feed: ResourceFeed, timeoutMs: number, signal?: AbortSignal): Promise<boolean> {
    return this.reached(feed, await this.currentRevision(), timeoutMs, signal);
  }

  /** Resolves to true once the cache has reached `revision`. */
  async reached(feed: ResourceFeed, revision: number, timeoutMs: number, signal?: AbortSignal): Promise<boolean> {
    const { cache } = feed;
    if (cache.ready && cache.revision >= revision) return true;
    const { clock } = this.#context;
    const link = linkSignal(signal);
    const timer = clock.after(timeoutMs, () => link.abort(new Error('timed out')));
    let met = false;
    void cache.waitFor(revision, link.signal).then((reached) => {
      met ||= reached;
      link.abort();
    });
    try {
      while (!met && !link.signal.aborted) {
        if (await this.#query(feed, revision)) met = true;
        else await sleep(clock, progressIntervalMs, { signal: link.signal }).catch(() => undefined);
      }
      return met;
    } finally {
      link.abort();
      timer.cancel();
      link.unlink();
    }
  }

  /** Returns true when the cache is up to date although it has not reached `revision`. */
  async #query(feed: ResourceFeed, revision: number): Promise<boolean> {
    const { client } = this.#context;
    if (!feed.cache.ready) return false;
    if (client.progressOnRequest) {
      client.requestProgress();
      return false;
    }
    const prefix = `${prefixOf(this.#context, feed.resource)}/`;
    const newest = await withStorageErrors(
      client.range({ key: prefix, rangeEnd: prefixEnd(Buffer.from(prefix)), newestOnly: true }),
    );
    if (newest.revision < revision) return false;
    // The revision of the cache is not advanced: an object created and deleted in the meantime is in neither state, but
    // its events are still to come.
    const same = newest.count === feed.cache.size && (newest.items[0]?.modRevision ?? 0) <= feed.cache.revision;
    return feed.cache.ready && (same || feed.cache.revision >= newest.revision);
  }
}
