import { setImmediate as turn } from 'node:timers/promises';
import { Backoff } from '../../base/backoff.ts';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { prefixEnd } from '../../base/bytes.ts';
import type { KeyEvent } from '../../etcd/client/responses.ts';
import type { DeliveryPace } from './delivery-pace.ts';
import { parseKeyText } from './keys.ts';
import { ResourceCache, type CacheLimits, type StoredChange } from './resource-cache.ts';
import { prefixOf, readStored, type StoreContext } from './store-context.ts';
import { StorageError, type StorageResource, type Stored } from './storage.ts';
import { toStorageError } from './store-errors.ts';

/**
 * Keys per request while loading. A page of the largest objects (1.5 MiB) stays below 1 GiB, one of typical objects (2
 * KiB) below 1 MiB.
 */
const loadPageKeys = 500;
/** Objects that are decoded per turn of the event loop: they may be large. */
const decodedPerTurn = 100;

/**
 * Keeps the cache of one resource up to date: loads it, then follows a watch. When etcd has compacted the history of
 * the watch, or a value cannot be decoded, it loads the resource again, which ends the watches on the cache.
 *
 *   loading --loaded--> following --compacted--> loading
 *      \\--failed--> (backoff) --> loading
 */
export class ResourceFeed {
  readonly resource: StorageResource;
  readonly cache: ResourceCache;
  readonly #context: StoreContext;
  readonly #signal: AbortSignal;
  #failure: StorageError | undefined;
  #averageBytes = 0;
  /** Called when a load fails because of an unreadable value. */
  readonly onCorrupt = new Set<() => void>();
  readonly done: Promise<void>;
  constructor(
    context: StoreContext,
    resource: StorageResource,
    limits: CacheLimits,
    pace: DeliveryPace,
    signal: AbortSignal,
  ) {
    this.#context = context;
    this.resource = resource;
    this.#signal = signal;
    this.cache = new ResourceCache(limits, pace);
    this.done = this.#run();
  }

  /** The error of the last attempt to load; undefined after a success. */
  get failure(): StorageError | undefined {
    return this.#failure;
  }

  /** Average size of a stored value, updated with every change. */
  get averageBytes(): number {
    return this.#averageBytes;
  }

  async #run(): Promise<void> {
    const { clock, logger } = this.#context;
    const backoff = new Backoff({ baseMs: 50, factor: 2, maxMs: 2_000, jitter: 0 });
    while (!this.#signal.aborted) {
      try {
        const revision = await this.#load();
        this.#failure = undefined;
        backoff.reset();
        await this.#follow(revision);
      } catch (err) {
        if (this.#signal.aborted) break;
        const mapped = toStorageError(err);
        if (!(mapped instanceof StorageError)) throw err;
        this.#failure = mapped;
        if (mapped.code === 'corrupt') for (const listener of this.onCorrupt) listener();
        logger.warn(
          { resource: this.resource.name, cause: errorMessage(err) },
          'loading a resource failed; will retry',
        );
        await sleep(clock, backoff.nextMs(), { signal: this.#signal }).catch(() => undefined);
      }
    }
    this.cache.cut();
  }

  /** Loads all objects at one revision and returns it. */
  async #load(): Promise<number> {
    const prefix = `${prefixOf(this.#context, this.resource)}/`;
    const rangeEnd = prefixEnd(Buffer.from(prefix));
    const items: Stored[] = [];
    let bytes = 0;
    let revision: number | undefined;
    for (let key = prefix; ;) {
      const page = await this.#context.client.range(
        { key, rangeEnd, limit: loadPageKeys, ...(revision === undefined ? {} : { revision }) },
        { signal: this.#signal },
      );
      revision ??= page.revision;
      await this.#context.codec.readyToRead?.(
        this.resource,
        page.items.map(({ value }) => value),
      );
      for (const [i, item] of page.items.entries()) {
        if (i > 0 && i % decodedPerTurn === 0) await turn();
        const stored = readStored(this.#context, this.resource, item);
        if (stored !== undefined) items.push(stored);
        bytes += item.value.length;
      }
      const last = page.items.at(-1);
      if (!page.more || last === undefined) break;
      key = `${last.key}\0`;
    }
    this.cache.reset(items, revision);
    this.#averageBytes = bytes / Math.max(1, items.length);
    return revision;
  }

  /** Resolves when the watch cannot continue and the resource must be loaded again. */
  #follow(revision: number): Promise<void> {
    const { client, codec, logger } = this.#context;
    const prefix = `${prefixOf(this.#context, this.resource)}/`;
    return new Promise((resolve) => {
      let ended = false;
      const end = (): void => {
        ended = true;
        watch.cancel();
        this.#signal.removeEventListener('abort', end);
        resolve();
      };
      // Events whose keys must be fetched first wait here, and later events wait behind them.
      let tail: Promise<void> | undefined;
      const inOrder = (wait: Promise<void> | undefined, act: () => void): void => {
        if (tail === undefined && wait === undefined) {
          act();
          return;
        }
        const mine: Promise<void> = Promise.all([tail, wait]).then(() => {
          if (tail === mine) tail = undefined;
          if (!ended) act();
        });
        tail = mine;
      };
      const watch = client.watch(
        { key: prefix, rangeEnd: prefixEnd(Buffer.from(prefix)), startRevision: revision + 1 },
        {
          onEvents: (events) =>
            inOrder(
              codec.readyToRead?.(
                this.resource,
                events.flatMap(({ value }) => value ?? []),
              ),
              () => {
                try {
                  this.cache.apply(this.#changes(events));
                } catch (err) {
                  if (!(err instanceof StorageError)) throw err;
                  logger.error(
                    { resource: this.resource.name, cause: errorMessage(err) },
                    'stored value cannot be decoded; reloading the resource',
                  );
                  end();
                }
              },
            ),
          onProgress: (reached) => inOrder(undefined, () => this.cache.progress(reached)),
          onCompacted: (compacted) => {
            logger.info(
              { resource: this.resource.name, compacted },
              'etcd compacted the history of the watch; reloading the resource',
            );
            end();
          },
        },
      );
      this.#signal.addEventListener('abort', end, { once: true });
      if (this.#signal.aborted) end();
    });
  }

  #changes(events: readonly KeyEvent[]): StoredChange[] {
    const prefixLength = prefixOf(this.#context, this.resource).length + 1;
    return events.flatMap((event): StoredChange[] => {
      const key = parseKeyText(this.resource, event.key.slice(prefixLength));
      if (key === undefined) return [];
      const object =
        event.value === undefined ? undefined : this.#context.codec.decode(this.resource, event.key, event.value);
      if (event.value !== undefined)
        this.#averageBytes += (event.value.length - this.#averageBytes) / Math.max(1, this.cache.size);
      return [{ key, object, revision: event.revision }];
    });
  }
}
