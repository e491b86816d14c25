import type { AdmissionAttributes, AdmissionPlugin } from '../../../apiserver/contracts/admission-plugin.ts';
import type { InterceptedRequest } from '../../../apiserver/contracts/request-interceptor.ts';
import { apiErrorOf } from '../../../apiserver/contracts/status.ts';
import type { Storage } from '../../../apiserver/storage/storage.ts';
import { must } from '../../../base/assert.ts';
import type {
  ApiRequest,
  RequestListener,
  RequestResult,
  StoredWrite,
  WatchFilter,
  WriteAction,
  WriteFault,
  WriteFilter,
  WriteHook,
} from './fault-types.ts';
import { injectedError } from './injected-error.ts';
import { overrideStorage } from './override-storage.ts';
import { acceptsStale, staleStorage } from './stale-storage.ts';
import { WatchFaults } from './watch-faults.ts';
import { WriteTracker } from './write-tracker.ts';

const filterFields = ['user', 'operation', 'resource', 'subresource', 'namespace', 'name'] as const;

/** Injects API faults: failed writes, lost responses, delayed or expired watches, and stale reads. */
export class Faults {
  readonly #pending = new Set<{ readonly fault: WriteFault; left: number }>();
  readonly #hooks = new Set<WriteHook>();
  readonly #listeners = new Set<RequestListener>();
  /** The revision of stale reads, by user. */
  readonly #stale = new Map<string, number>();
  readonly #watches = new WatchFaults();
  #storage: Storage | undefined;
  /** The user of each client watch, by its signal, which is the only value that all storage layers pass on. */
  readonly #watchUsers = new WeakMap<AbortSignal, string>();
  #writes = 0;
  /** The number of admitted writes, excluding those of Leases. */
  get writes(): number {
    return this.#writes;
  }
  /** Called before each admitted write. If it throws, the write fails. */
  onWrite: (attributes: AdmissionAttributes) => void = () => undefined;
  /** Internal: ends the faults that other parts keep. */
  onClear: () => void = () => undefined;

  /** Makes the next matching write fail, or the next `times` of them. */
  failWrites(fault: WriteFault): void {
    if (fault.times !== 0) this.#pending.add({ fault, left: fault.times ?? 1 });
  }

  /** Lets a function choose the writes that fail. Returns a function that removes it. */
  interceptWrites(hook: WriteHook): () => void {
    this.#hooks.add(hook);
    return () => void this.#hooks.delete(hook);
  }

  /** Reports every request and its result. Returns a function that removes the listener. */
  onRequest(listener: RequestListener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /**
   * Delays watch events, so that caches fall behind and writes may conflict. Takes a resource or a filter. Returns a
   * function that releases the events.
   */
  holdWatches(filter: string | WatchFilter): () => void {
    return this.#watches.hold(typeof filter === 'string' ? { resource: filter } : filter);
  }

  /** Closes watches without an error, as a restarting API server does. Takes a resource or a filter. */
  dropWatches(filter: string | WatchFilter = {}): void {
    this.#watches.drop(typeof filter === 'string' ? { resource: filter } : filter);
  }

  /** Closes watches with 410 Gone and discards their held events. Clients cannot resume them, and must list again. */
  async expireWatches(filter: WatchFilter = {}): Promise<void> {
    this.#watches.expire(filter, await must(this.#storage, 'the faults wrap a storage').currentRevision());
  }

  /**
   * Serves a user from an old revision, like an API server that is behind. Reads with resourceVersion=0 return that
   * revision, and watch events are held. Other reads and writes are unaffected. Returns a function that ends the fault.
   */
  serveStale({ user, revision }: { readonly user: string; readonly revision: number }): () => void {
    this.#stale.set(user, revision);
    const release = this.#watches.hold({ user });
    return () => {
      this.#stale.delete(user);
      release();
    };
  }

  /** Removes all pending faults and hooks, and releases held watches. The listeners of `onRequest` stay. */
  clear(): void {
    this.onClear();
    this.#pending.clear();
    this.#hooks.clear();
    this.#stale.clear();
    this.#watches.clear();
  }

  /** Internal: fails writes after the built-in admission plugins have run. */
  get plugin(): AdmissionPlugin {
    return {
      name: 'Faults',
      handles: (operation) => operation !== 'CONNECT',
      validate: async (attributes) => {
        const fault = this.#takeFault({ ...attributes, user: attributes.user.name }, false);
        if (fault !== undefined) throw injectedError(fault.status ?? 409);
        this.onWrite(attributes);
        if (attributes.resource !== 'leases') this.#writes++;
      },
    };
  }

  /** Internal: wraps the storage so that its watches are subject to faults. */
  over(storage: Storage): Storage {
    this.#storage = storage;
    return overrideStorage(storage, {
      watch: (resource, options) =>
        this.#watches.watch(storage, resource, options, this.#watchUsers.get(options.signal)),
    });
  }

  /** Internal: serves a request, applying the faults that depend on its user or follow its commit. */
  async intercept<T>(intercepted: InterceptedRequest<T>): Promise<T> {
    if (this.#listeners.size + this.#hooks.size + this.#pending.size === 0) {
      await intercepted.authorize();
      return intercepted.handle(this.#storageFor(intercepted));
    }
    const { verb, path, group, resource, subresource, namespace, name } = intercepted.info;
    const request: ApiRequest = {
      ...{ verb, path, group, resource, subresource, namespace, name },
      user: intercepted.user.name,
      acceptsStale: acceptsStale(intercepted.info),
    };
    let report: (result: RequestResult) => void = () => undefined;
    const result = new Promise<RequestResult>((resolve) => (report = resolve));
    for (const listener of this.#listeners) listener(request, result);
    const tracker = new WriteTracker(request, (write) => this.#actionFor(write));
    const { writes } = tracker;
    let authorized = false;
    try {
      await intercepted.authorize();
      authorized = true;
      const response = await intercepted.handle(tracker.wrap(this.#storageFor(intercepted)));
      if (tracker.action !== undefined) {
        tracker.action.onCommit?.();
        throw injectedError(tracker.action.status);
      }
      report({ authorized, writes, unchanged: tracker.sawNoOp && writes.length === 0 });
      return response;
    } catch (err) {
      const { status, message } = apiErrorOf(err);
      report({ authorized, writes, unchanged: false, error: { status, message } });
      throw err;
    }
  }

  #storageFor({ info, user, storage }: InterceptedRequest<unknown>): Storage {
    const watch: Storage['watch'] = (resource, options) => {
      this.#watchUsers.set(options.signal, user.name);
      return storage.watch(resource, options);
    };
    const own = info.verb === 'watch' ? overrideStorage(storage, { watch }) : storage;
    const revision = this.#stale.get(user.name);
    return revision !== undefined && acceptsStale(info) ? staleStorage(own, info, revision) : own;
  }

  #actionFor(write: StoredWrite): WriteAction | undefined {
    for (const hook of this.#hooks) {
      const action = hook(write);
      if (action !== undefined) return action;
    }
    // A graceful deletion is stored as an update.
    const operation = write.request.verb.startsWith('delete') ? 'DELETE' : write.operation;
    const fault = this.#takeFault({ ...write.request, operation, name: write.name }, true);
    return fault && { status: fault.status ?? 504, onCommit: () => undefined };
  }

  #takeFault(write: Readonly<Record<keyof WriteFilter, string>>, afterCommit: boolean): WriteFault | undefined {
    for (const pending of this.#pending) {
      const { fault } = pending;
      if ((fault.afterCommit ?? false) !== afterCommit) continue;
      if (!filterFields.every((field) => (fault[field] ?? write[field]) === write[field])) continue;
      if (--pending.left <= 0) this.#pending.delete(pending);
      return fault;
    }
    return undefined;
  }
}
