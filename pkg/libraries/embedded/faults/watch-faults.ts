import {
  type Storage,
  StorageError,
  type StorageEvent,
  type StorageResource,
  type WatchOptions,
} from '../../../apiserver/storage/storage.ts';
import { aborted } from '../../../base/signals.ts';
import type { WatchFilter } from './fault-types.ts';

/** One shared reason, because `abort()` without one would capture a stack trace for every watch. */
const watchClosed = new Error('the watch was closed');

interface Watch {
  /** Undefined for the API server's internal watches. */
  readonly user: string | undefined;
  readonly resource: string;
  readonly stop: AbortController;
}

const matches = ({ user, resource }: WatchFilter, watch: Watch): boolean =>
  (user ?? watch.user) === watch.user && (resource ?? watch.resource) === watch.resource;

const expired = (): StorageError => new StorageError('compacted', 'too old resource version');

/** Holds, drops and expires storage watches. */
export class WatchFaults {
  readonly #watches = new Set<Watch>();
  readonly #holds = new Map<string, { readonly filter: WatchFilter; readonly released: AbortController }>();
  /** Watches that match cannot resume from before the revision. */
  readonly #expiries = new Map<string, { readonly filter: WatchFilter; readonly revision: number }>();

  hold(filter: WatchFilter): () => void {
    const key = JSON.stringify([filter.user, filter.resource]);
    const released = this.#holds.get(key)?.released ?? new AbortController();
    this.#holds.set(key, { filter, released });
    return () => {
      if (this.#holds.get(key)?.released === released) this.#holds.delete(key);
      released.abort(watchClosed);
    };
  }

  drop(filter: WatchFilter): void {
    for (const watch of this.#watches) if (matches(filter, watch)) watch.stop.abort(watchClosed);
  }

  expire(filter: WatchFilter, revision: number): void {
    this.#expiries.set(JSON.stringify([filter.user, filter.resource]), { filter, revision });
    for (const watch of this.#watches)
      if (watch.user !== undefined && matches(filter, watch)) watch.stop.abort(expired());
  }

  clear(): void {
    const holds = [...this.#holds.values()];
    this.#holds.clear();
    this.#expiries.clear();
    for (const { released } of holds) released.abort(watchClosed);
  }

  async *watch(
    storage: Storage,
    resource: StorageResource,
    options: WatchOptions,
    user?: string,
  ): AsyncGenerator<StorageEvent, void, undefined> {
    const stop = new AbortController();
    const watch = { user, resource: resource.name.split('.')[0] ?? '', stop };
    if (this.#isExpired(watch, options)) throw expired();
    const close = (): void => stop.abort(watchClosed);
    options.signal.addEventListener('abort', close, { once: true });
    if (options.signal.aborted) close();
    this.#watches.add(watch);
    try {
      for await (const event of storage.watch(resource, { ...options, signal: stop.signal })) {
        for (let hold = this.#holdOf(watch); hold !== undefined && !stop.signal.aborted; hold = this.#holdOf(watch))
          await Promise.race([aborted(hold), aborted(stop.signal)]);
        if (stop.signal.aborted) break;
        yield event;
      }
      if (stop.signal.reason instanceof StorageError) throw stop.signal.reason;
    } finally {
      this.#watches.delete(watch);
      options.signal.removeEventListener('abort', close);
      close();
    }
  }

  #holdOf(watch: Watch): AbortSignal | undefined {
    for (const { filter, released } of this.#holds.values()) if (matches(filter, watch)) return released.signal;
    return undefined;
  }

  #isExpired(watch: Watch, { fromRevision, initialEvents }: WatchOptions): boolean {
    if (watch.user === undefined || fromRevision === undefined || initialEvents === true) return false;
    return [...this.#expiries.values()].some(
      ({ filter, revision }) => fromRevision < revision && matches(filter, watch),
    );
  }
}
