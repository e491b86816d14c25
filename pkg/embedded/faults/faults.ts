import type { AdmissionAttributes, AdmissionPlugin } from '../../apiserver/contracts/admission-plugin.ts';
import { ApiError } from '../../apiserver/contracts/api-error.ts';
import type { Storage, StorageEvent, StorageResource, WatchOptions } from '../../apiserver/storage/storage.ts';

/** Which writes a fault is for; a member that is absent matches all. */
export interface WriteFilter {
  readonly operation?: 'CREATE' | 'UPDATE' | 'DELETE';
  /** The plural: pods, deployments. */
  readonly resource?: string;
  /** status, scale, ...; '' for the object itself. */
  readonly subresource?: string;
  readonly namespace?: string;
  readonly name?: string;
}

export interface Refusal extends WriteFilter {
  /** 409 conflict, 429 too many requests, 500 internal error, 503 unavailable. Default: 409. */
  readonly status?: 409 | 429 | 500 | 503;
  /** How many writes are refused. Default: 1. */
  readonly times?: number;
}

const answers = {
  409: ['Conflict', 'the object has been modified; please apply your changes to the latest version and try again'],
  429: ['TooManyRequests', 'too many requests, please try again later'],
  500: ['InternalError', 'an internal error occurred'],
  503: ['ServiceUnavailable', 'the server is currently unable to handle the request'],
} as const;

/** Made once: without a reason, each signal makes an error with a stack of its own. */
const watchEnded = new Error('the watch has ended');

/** Answers wrongly on demand, as a busy or a broken cluster does. */
export class Faults {
  readonly #refusals: { readonly refusal: Refusal; left: number }[] = [];
  readonly #held = new Map<string, { readonly released: Promise<void>; readonly release: () => void }>();
  readonly #watches = new Set<{ readonly resource: string; readonly end: () => void }>();
  #writes = 0;
  /** How many writes were let through, without those of Leases, which are heartbeats. */
  get writes(): number {
    return this.#writes;
  }
  /** Called before each write that is let through. Throws to refuse it. */
  onWrite: (attributes: AdmissionAttributes) => void = () => undefined;

  /** Refuses the next write that matches, or several. Reads and other writes are answered. */
  refuseWrites(refusal: Refusal): void {
    this.#refusals.push({ refusal, left: refusal.times ?? 1 });
  }

  /**
   * Holds back the events of a resource's watches: who relies on a watch sees old state, and its next write may conflict.
   * Returns the function that lets them go on.
   */
  holdWatches(resource: string): () => void {
    this.#held.get(resource)?.release();
    let release = (): void => undefined;
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    this.#held.set(resource, { released, release });
    return () => {
      this.#held.delete(resource);
      release();
    };
  }

  /** Ends the watches of a resource, or all, as a restarting server does: clients list or watch again. */
  dropWatches(resource?: string): void {
    for (const watch of this.#watches) if (resource === undefined || watch.resource === resource) watch.end();
  }

  /** Refuses writes behind the built-in admission plug-ins. */
  get plugin(): AdmissionPlugin {
    return {
      name: 'Faults',
      handles: (operation) => operation !== 'CONNECT',
      validate: (attributes) => {
        const found = this.#refusals.find(({ refusal, left }) => left > 0 && matches(refusal, attributes));
        if (found === undefined) {
          this.onWrite(attributes);
          if (attributes.resource !== 'leases') this.#writes++;
          return Promise.resolve();
        }
        found.left--;
        const status = found.refusal.status ?? 409;
        const [reason, message] = answers[status];
        return Promise.reject(new ApiError(status, reason, message));
      },
    };
  }

  /** The same store, with watches that obey. */
  over(storage: Storage): Storage {
    const watch = (resource: StorageResource, options: WatchOptions): AsyncIterable<StorageEvent> =>
      this.#watch(storage, resource, options);
    return new Proxy(storage, {
      get: (target, name) => {
        if (name === 'watch') return watch;
        const value: unknown = Reflect.get(target, name, target);
        return typeof value === 'function' ? (value.bind(target) as unknown) : value;
      },
    });
  }

  async *#watch(
    storage: Storage,
    resource: StorageResource,
    options: WatchOptions,
  ): AsyncGenerator<StorageEvent, void, undefined> {
    const stop = new AbortController();
    const end = (): void => stop.abort(watchEnded);
    options.signal.addEventListener('abort', end, { once: true });
    if (options.signal.aborted) end();
    const entry = { resource: resource.name.split('.')[0] ?? '', end };
    this.#watches.add(entry);
    const ended = new Promise<void>((resolve) => {
      stop.signal.addEventListener('abort', () => resolve(), { once: true });
    });
    try {
      for await (const event of storage.watch(resource, { ...options, signal: stop.signal })) {
        for (let held = this.#held.get(entry.resource); held !== undefined; held = this.#held.get(entry.resource)) {
          await Promise.race([held.released, ended]);
          if (stop.signal.aborted) return;
        }
        yield event;
      }
    } finally {
      this.#watches.delete(entry);
      options.signal.removeEventListener('abort', end);
      end();
    }
  }
}

function matches(filter: WriteFilter, attributes: AdmissionAttributes): boolean {
  return (['operation', 'resource', 'subresource', 'namespace', 'name'] as const).every(
    (member) => filter[member] === undefined || filter[member] === attributes[member],
  );
}
