import { Backoff } from '../base/backoff.ts';
import { sleep, type Timer } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import { linkSignal, type LinkedSignal } from '../base/signals.ts';
import type { ApiClient, ClientDependencies, ListQuery } from './api-client.ts';
import { ClientError, hasCode } from './client-error.ts';
import type { ApiObject, Resource } from './resource.ts';
import type { WatchEvent } from './watch-stream.ts';

/** The target of a reflector. Methods are called one at a time, in the order of the server's history. */
export interface Store<T extends ApiObject> {
  /** Called for each object as it arrives, so that dropped fields are not held in memory during a long list. */
  trim(object: T): T;
  /** Replaces the whole content of the store. */
  replace(objects: readonly T[]): void;
  upsert(object: T): void;
  remove(object: T): void;
}

export type ReflectorOptions = Pick<ListQuery, 'namespace' | 'labelSelector' | 'fieldSelector'>;

const pageSize = 500;
const listDeadlineMs = 60_000;
/**
 * The server ends a watch after 20 to 40 minutes. A watch that is still open 30 seconds later is considered dead.
 * client-go uses a quarter of that, at which the controllers of an idle cluster would open a watch every two seconds.
 */
const watchSecondsMin = 1200;
const watchGraceMs = 30_000;
const backoffOptions = { baseMs: 100, factor: 2, maxMs: 5_000, jitter: 1 };
/**
 * Retry faster before the first list: the component cannot work without it, and the API server may still be starting.
 */
const startingBackoffOptions = { ...backoffOptions, maxMs: 500 };
/** After a watch that lasted this long, the failures before it no longer count. */
const healthyWatchMs = 5_000;

/**
 * Keeps a store equal to one collection of the server: lists it in pages, then watches from that version.
 *
 *   list --ok--> watch --closed or lost--> watch again from the last version seen
 *     ^                --410 Gone, or an error in the stream--> list
 *     +--failed: back-off
 *
 * No event is lost: a watch resumes from the last applied version. If the server no longer has that version, the
 * collection is listed again and its differences to the store are reported as events. Duplicate events and bookmarks
 * change nothing.
 *
 * With the client's `streamsLists`, the first watch also delivers the existing objects, which saves the list. If the
 * server does not support that, the reflector lists after all.
 */
export class Reflector<T extends ApiObject> {
  readonly #client: ApiClient;
  readonly #resource: Resource<T>;
  readonly #options: ReflectorOptions;
  readonly #store: Store<T>;
  readonly #deps: ClientDependencies;
  #resourceVersion = '';
  #isSynced = false;
  #streamsList: boolean;
  constructor(
    client: ApiClient,
    resource: Resource<T>,
    options: ReflectorOptions,
    store: Store<T>,
    deps: ClientDependencies,
  ) {
    this.#client = client;
    this.#resource = resource;
    this.#options = options;
    this.#store = store;
    this.#deps = deps;
    this.#streamsList = client.config.streamsLists === true;
  }

  /** The resourceVersion of the store's content. */
  get resourceVersion(): string {
    return this.#resourceVersion;
  }

  /** Resolves when the signal aborts; errors are retried. */
  async run(signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(backoffOptions, this.#deps.random);
    const startingBackoff = new Backoff(startingBackoffOptions, this.#deps.random);
    while (!signal.aborted) {
      try {
        if (this.#resourceVersion === '' && !this.#streamsList) await this.#list(signal);
        const startedMs = this.#deps.clock.monotonicMs();
        const seen = await this.#watch(signal).finally(() => {
          if (this.#deps.clock.monotonicMs() - startedMs >= healthyWatchMs) backoff.reset();
        });
        // Avoid a tight loop if the server closes every watch immediately.
        if (seen > 0) backoff.reset();
        else await this.#pause(backoff, signal);
      } catch (err) {
        if (signal.aborted) return;
        const current = this.#isSynced ? backoff : startingBackoff;
        this.#noteFailure(err, current.failures + 1);
        if (!hasCode(err, 'unavailable', 'tooManyRequests')) this.#resourceVersion = '';
        // Only a server that was not reached gets another request for a stream.
        this.#streamsList &&= err instanceof ClientError && err.code === 'unavailable' && err.status === 0;
        await this.#pause(current, signal);
      }
    }
  }

  async #list(signal: AbortSignal): Promise<void> {
    for (let attempt = 0; ; attempt++) {
      try {
        const objects: T[] = [];
        let token: string | undefined;
        let resourceVersion: string;
        do {
          const page = await this.#client.list(
            this.#resource,
            { ...this.#options, limit: pageSize, continue: token },
            { signal, deadlineMs: listDeadlineMs },
          );
          for (const item of page.items) objects.push(this.#store.trim(item));
          resourceVersion = page.resourceVersion;
          token = page.continue;
        } while (token !== undefined);
        return this.#replace(objects, resourceVersion);
      } catch (err) {
        // A continue token may expire between pages: retry once immediately, then with back-off.
        if (!hasCode(err, 'gone') || attempt > 0) throw err;
      }
    }
  }

  #replace(objects: readonly T[], resourceVersion: string): void {
    this.#resourceVersion = resourceVersion;
    this.#isSynced = true;
    this.#streamsList = false;
    this.#store.replace(objects);
  }

  /** Consumes the events of the existing objects, and the bookmark that ends them. */
  async #receiveList(events: AsyncIterator<WatchEvent<T>>, link: LinkedSignal): Promise<void> {
    const unsupported = (): Error =>
      new ClientError('other', 'the watch did not complete its initial events', { status: 0, reason: '' });
    const objects: T[] = [];
    let deadline: Timer | undefined;
    // A large collection can take longer, so only a stream without progress is given up.
    const expectMoreThan = (count: number): void => {
      deadline = this.#deps.clock.after(listDeadlineMs, () => {
        if (objects.length > count) expectMoreThan(objects.length);
        else link.abort(unsupported());
      });
    };
    expectMoreThan(0);
    try {
      for (let next = await events.next(); next.done !== true; next = await events.next()) {
        const { type, object } = next.value;
        const { annotations, resourceVersion = '' } = object.metadata;
        if (type === 'ADDED') objects.push(this.#store.trim(object));
        else if (type !== 'BOOKMARK') break;
        else if (annotations?.['k8s.io/initial-events-end'] === 'true') return this.#replace(objects, resourceVersion);
      }
    } finally {
      deadline?.cancel();
    }
    throw unsupported();
  }

  /** Applies events until the watch ends. Returns their number. */
  async #watch(signal: AbortSignal): Promise<number> {
    const timeoutSeconds = Math.floor(watchSecondsMin * (1 + this.#deps.random.next()));
    const link = linkSignal(signal);
    const dead: Timer = this.#deps.clock.after(timeoutSeconds * 1000 + watchGraceMs, () =>
      link.abort(new ClientError('unavailable', 'the watch exceeded its timeout', { status: 0, reason: '' })),
    );
    let seen = 0;
    try {
      const query = {
        ...this.#options,
        ...(this.#streamsList && ({ sendInitialEvents: true, resourceVersionMatch: 'NotOlderThan' } as const)),
        resourceVersion: this.#resourceVersion,
        allowWatchBookmarks: true,
        timeoutSeconds,
      };
      const events = this.#client.watch(this.#resource, query, { signal: link.signal });
      if (this.#streamsList) await this.#receiveList(events, link);
      for await (const event of events) {
        seen++;
        this.#apply(event);
      }
      return seen;
    } finally {
      dead.cancel();
      link.unlink();
      link.abort();
    }
  }

  #apply(event: WatchEvent<T>): void {
    const { resourceVersion } = event.object.metadata;
    // Update this before the store, because its listeners read the version.
    if (resourceVersion !== undefined && resourceVersion !== '') this.#resourceVersion = resourceVersion;
    switch (event.type) {
      case 'ADDED':
      case 'MODIFIED':
        this.#store.upsert(this.#store.trim(event.object));
        break;
      case 'DELETED':
        this.#store.remove(this.#store.trim(event.object));
        break;
      case 'BOOKMARK':
        break;
    }
  }

  async #pause(backoff: Backoff, signal: AbortSignal): Promise<void> {
    await sleep(this.#deps.clock, backoff.nextMs(), { signal }).catch(() => undefined);
  }

  #noteFailure(err: unknown, failures: number): void {
    const fields = { resource: this.#resource.plural, failures, cause: errorMessage(err) };
    // Request errors are ClientErrors; anything else is a bug in the store or its listeners.
    if (!(err instanceof ClientError)) this.#deps.logger.error({ ...fields, err }, 'list or watch failed unexpectedly');
    // Log with decreasing frequency, because the message repeats while the API server is down.
    else if (failures < 8 || !Number.isInteger(Math.log2(failures)) || hasCode(err, 'gone'))
      this.#deps.logger.debug(fields, 'list or watch ended; retrying');
    else this.#deps.logger.warn(fields, 'list or watch keeps failing');
  }
}
